package io.kvorum.kubelet.image;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.image.ImagePlan;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.AuthConfig;
import io.kvorum.cri.runtime.Image;
import io.kvorum.kubelet.desired.ClusterObjects;
import io.kvorum.model.task.Threads;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Pulls images according to each container's pull policy. Pulls run on separate threads, limited by {@link PullSlots}, so that a slow
 * registry never blocks a pod worker. Thread-safe.
 */
public final class ImagePulls {
    private static final Duration FIRST_BACKOFF = Duration.ofSeconds(10);
    private static final Duration LONGEST_BACKOFF = Duration.ofMinutes(5);
    /** The registry timeout if the image is already on the node. */
    private static final Duration TIMEOUT_WITH_SPARE = Duration.ofSeconds(10);

    private static final String ALWAYS = "Always";
    private static final String NEVER = "Never";
    private static final String PRESENT = "Container image \"%s\" already present on machine";

    private record Request(String podUid, String container, String image) {}

    /** The state of a pull; {@code failures} counts consecutive failures. */
    private sealed interface Pull {
        record Running(int failures) implements Pull {}

        record Done(ImagePullResult.Ready ready) implements Pull {}

        record Failed(String message, int failures, Instant retryAt, boolean told) implements Pull {}
    }

    private final CriClient cri;
    private final SpareImages spare;
    private final StandIns standIns;
    private final PullCredentials credentials;
    private final Sources sources;
    private final SiteImages site;
    private final Duration deadline;
    private final InstantSource clock;
    private final PullSlots slots;
    /** The image pulls, at most one per container on this node. An entry is removed when its result is read or its pod is removed. */
    private final Map<Request, Pull> pulls = new ConcurrentHashMap<>();

    /** The node's own registry credentials, independent of pods. */
    @FunctionalInterface
    public interface NodeCredentials {
        List<AuthConfig> of(String registry);

        /** Returns the credentials that the node's credential providers have for the image. May block. */
        default List<AuthConfig> provided(String image) {
            return List.of();
        }
    }

    /** Images that are in archives on this host but not imported yet. */
    @FunctionalInterface
    public interface SpareImages {
        /** @return false if the image does not exist */
        boolean bring(String image);

        /**
         * Imports a removed image again from the administrator's archives.
         *
         * @return false if no archive has the image
         */
        default boolean bringBack(String image) {
            return false;
        }

        /** Returns true if {@link #bring} would import the image. */
        default boolean has(String image) {
            return false;
        }

        /** Returns the name of the image's bundled stand-in, which {@link #bringBack} can import. */
        default Optional<String> standInFor(String image) {
            return Optional.empty();
        }
    }

    /** The places from which an image can come. */
    public record Sources(RegistryPulls registry, RegistryProbe probe, SpareImages spare, SiteImages site) {}

    /**
     * @param deadline of one pull
     * @param parallel the number of concurrent pulls
     */
    public record Limits(Duration deadline, int parallel) {}

    public ImagePulls(Sources sources, ClusterObjects secrets, Limits limits, InstantSource clock) {
        this.sources = sources;
        this.cri = sources.registry().cri();
        this.spare = sources.spare();
        this.site = sources.site();
        this.standIns = new StandIns(cri, spare);
        this.credentials = new PullCredentials(secrets::secret);
        this.deadline = limits.deadline();
        this.slots = new PullSlots(limits.parallel(), Duration.ofMinutes(5));
        this.clock = clock;
    }

    /** Starts to find out whether the registry responds, while the pod's sandbox is being created. */
    public void prepare(Container container) {
        if (!site.requiresRegistry()
                && ALWAYS.equals(container.getImagePullPolicy())
                && ImageName.isValid(container.getImage())) {
            sources.probe().prepare(container.getImage());
        }
    }

    /** Returns true while a pod waits for an image. Retries do not count, because they go on for as long as a registry is away. */
    public boolean isBusy() {
        return pulls.values().stream().anyMatch(new Pull.Running(0)::equals);
    }

    /**
     * Requests a container's image and starts a pull if necessary. Never blocks on a registry; {@code whenDone} is notified of the end
     * of the pull on the pull's thread.
     */
    public ImagePullResult require(Pod pod, Container container, PullListener whenDone) {
        String image = container.getImage();
        Request request = new Request(pod.getMetadata().getUid(), container.getName(), image);
        Pull standing = pulls.get(request);
        if (standing == null) {
            return begin(pod, container, request, whenDone, 0);
        }
        return switch (standing) {
            case Pull.Running _ -> new ImagePullResult.Underway();
            case Pull.Done done -> {
                pulls.remove(request);
                yield done.ready();
            }
            case Pull.Failed failed
            when clock.instant().isBefore(failed.retryAt()) -> answer(request, container, failed);
            case Pull.Failed failed -> begin(pod, container, request, whenDone, failed.failures());
        };
    }

    /** Notified when a pull starts and finishes. */
    public interface PullListener {
        void began(String message);

        void ended();
    }

    private ImagePullResult answer(Request request, Container container, Pull.Failed failed) {
        if (policyOf(container).equals(NEVER)) {
            return new ImagePullResult.Missing(
                    "ErrImageNeverPull",
                    "Container image \"%s\" is not present with pull policy of Never".formatted(request.image()),
                    failed.retryAt());
        }
        if (!failed.told()) {
            pulls.put(request, new Pull.Failed(failed.message(), failed.failures(), failed.retryAt(), true));
            return new ImagePullResult.Missing(
                    "ErrImagePull", failed.message(), clock.instant().plusSeconds(2));
        }
        return new ImagePullResult.Missing(
                "ImagePullBackOff",
                "Back-off pulling image \"%s\": ErrImagePull: %s".formatted(request.image(), failed.message()),
                failed.retryAt());
    }

    private ImagePullResult begin(Pod pod, Container container, Request request, PullListener whenDone, int failures) {
        if (!ImageName.isValid(request.image())) {
            return new ImagePullResult.Missing(
                    "InvalidImageName",
                    "Failed to apply default image tag \"%1$s\": couldn't parse image name \"%1$s\": %2$s"
                            .formatted(request.image(), ImageName.problem(request.image())),
                    clock.instant().plus(FIRST_BACKOFF));
        }
        String image = request.image();
        Optional<Image> named = cri.imageStatus(image);
        Optional<Image> present = named.filter(there -> mayUse(pod, image, there));
        String policy = policyOf(container);
        boolean isRefreshed = policy.equals(ALWAYS) || (!policy.equals(NEVER) && isUpgradeImage(image));
        boolean mayBeOutdated = present.filter(ImagePulls::isImported)
                .filter(there -> site.mayHaveLaterImport(pod, image, there.getId()))
                .isPresent();
        Optional<String> ready = isRefreshed || mayBeOutdated
                ? Optional.empty()
                : present.map(_ -> image)
                        .or(() -> site.find(pod, image)
                                .filter(SiteImages.Copy::isSettled)
                                .map(SiteImages.Copy::reference));
        if (ready.isPresent()) {
            return ImagePullResult.Ready.of(PRESENT.formatted(image), ready.get());
        }
        if (named.isEmpty() && (policy.equals(NEVER) || standIns.isPullPaused(image))) {
            Optional<ImagePullResult.Ready> standIn =
                    standIn(image, policy.equals(NEVER) ? "the pull policy is Never" : "a recent pull timed out");
            if (standIn.isPresent()) {
                return standIn.get();
            }
        }
        pulls.put(request, new Pull.Running(failures));
        if (isRefreshed || (!policy.equals(NEVER) && present.isEmpty())) {
            whenDone.began("Pulling image \"" + image + "\"");
        }
        var attempt = new Attempt(pod, container, request, present, failures);
        Threads.start("pull-" + image, () -> {
            Pull result = null;
            try {
                result = attempt.run();
            } finally {
                pulls.replace(
                        request,
                        result != null ? result : failed(image, "internal error", failures, PullFailure.OTHER));
                whenDone.ended();
            }
        });
        return new ImagePullResult.Underway();
    }

    /** Any pod can give this bundled image any tag, so a tag that is present may still have an outdated script. */
    private static boolean isUpgradeImage(String image) {
        return image.matches("(docker\\.io/)?rancher/k3s-upgrade:[^@]+");
    }

    private static boolean isImported(Image image) {
        return image.getRepoDigestsCount() == 0;
    }

    private boolean mayUse(Pod pod, String name, Image image) {
        return sources.registry()
                .records()
                .allows(image.getId(), pod.getMetadata().getNamespace(), () -> credentials.of(pod, name));
    }

    private static String text(Duration time) {
        long millis = time.toMillis();
        return millis < 1000
                ? millis + "ms"
                : BigDecimal.valueOf(millis, 3).stripTrailingZeros().toPlainString() + "s";
    }

    /** One attempt to provide a container's image. It runs on its own thread. */
    private final class Attempt {
        private final Pod pod;
        private final Request request;
        private final String image;
        private final String policy;
        /** The node's image of that name, if the pod may use it. */
        private final Optional<Image> present;

        private final int failures;
        private final Instant start = clock.instant();
        private Optional<SiteImages.Copy> copy = Optional.empty();

        Attempt(Pod pod, Container container, Request request, Optional<Image> present, int failures) {
            this.pod = pod;
            this.request = request;
            this.image = request.image();
            this.policy = policyOf(container);
            this.present = present;
            this.failures = failures;
        }

        Pull run() {
            try {
                return provide();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return failed(image, "interrupted", failures, PullFailure.OTHER);
            } catch (RuntimeException failure) {
                return failed(image, String.valueOf(failure.getMessage()), failures, PullFailure.OTHER);
            }
        }

        private Pull provide() throws InterruptedException {
            // Use the bundled image even with the pull policy Always, because the registry has K3s's own image under
            // this name.
            if (!policy.equals(NEVER) && spare.bring(image)) {
                return done("Image \"%s\" was imported from the images bundled with Kvorum");
            }
            if (present.isEmpty() && mayCopy()) {
                copy = site.obtain(pod, image);
            } else if (isImportedHere() && mayCopy()) {
                copy = site.laterImport(pod, image);
                if (copy.isEmpty() && !isAlways()) {
                    return done(PRESENT);
                }
            }
            if (copy.isPresent()
                    && (policy.equals(NEVER) || (!isAlways() && copy.get().isSettled()))) {
                return new Pull.Done(ImagePullResult.Ready.of(
                        "Container image \"%s\" was copied from another node".formatted(image),
                        copy.get().reference()));
            }
            if (policy.equals(NEVER)) {
                return new Pull.Failed("", 0, clock.instant().plus(FIRST_BACKOFF), false);
            }
            boolean hasSubstitute = mayCopy() && (present.isPresent() || copy.isPresent());
            if (hasSubstitute && sources.probe().isAway(image, isAlways() && site.isRollout(pod, image))) {
                Optional<Pull> substitute = substitute("it does not respond");
                if (substitute.isPresent()) {
                    return substitute.get();
                }
            }
            return pull();
        }

        private boolean isImportedHere() {
            return present.filter(ImagePulls::isImported).isPresent();
        }

        private boolean isAlways() {
            return policy.equals(ALWAYS);
        }

        private boolean mayCopy() {
            return !isAlways() || !site.requiresRegistry();
        }

        private Pull pull() throws InterruptedException {
            String namespace = pod.getMetadata().getNamespace();
            BooleanSupplier isNeeded = () -> pulls.containsKey(request);
            PullSlots.Slot slot = slots.acquire(namespace, isNeeded);
            long startNanos = System.nanoTime();
            Instant pullStart = clock.instant();
            try (slot) {
                List<AuthConfig> ofPod = credentials.of(pod, image);
                Duration timeout = isImportedHere() ? TIMEOUT_WITH_SPARE : deadline;
                site.inTurn(
                        ImagePlan.Key.of(pod, image),
                        () -> isNeeded.getAsBoolean()
                                && slot.cancellationReason().isEmpty(),
                        () -> slot.run(() -> sources.registry().pull(ofPod, namespace, image, timeout)));
            } catch (CriException failure) {
                // A tenant can cause other failures, such as a rejected password, and those must not affect other pods.
                if (failure.reason().contains("timeout")) {
                    standIns.recordTimeout(image, Duration.ofNanos(System.nanoTime() - startNanos));
                }
                return afterFailure(slot.cancellationReason().orElse(failure.reason()), PullFailure.of(failure));
            }
            Instant end = clock.instant();
            return new Pull.Done(ImagePullResult.Ready.of(
                    "Successfully pulled image \"%s\" in %s (%s including waiting). Image size: %d bytes."
                            .formatted(
                                    image,
                                    text(Duration.between(pullStart, end)),
                                    text(Duration.between(start, end)),
                                    cri.imageStatus(image).map(Image::getSize).orElse(0L)),
                    image));
        }

        private Pull afterFailure(String reason, PullFailure kind) throws InterruptedException {
            // No registry knows an imported image, so its refusal means nothing.
            if (isImportedHere() && copy.isEmpty()) {
                return done("The registry of image \"%s\" is unavailable; using the image imported on this node");
            }
            // Import from the archives only as a fallback: a user who removed the image may want the registry's
            // version.
            if (cri.imageStatus(image).isEmpty() && spare.bringBack(image)) {
                return done("Image \"%s\" could not be pulled and was imported again from this node's image archives");
            }
            boolean isOfImport = copy.filter(SiteImages.Copy::isImported).isPresent();
            Optional<Pull> substitute =
                    mayCopy() && (kind != PullFailure.OTHER || isOfImport) ? substitute(reason) : Optional.empty();
            return substitute
                    .or(() -> cri.imageStatus(image).isPresent()
                            ? Optional.empty()
                            : standIn(image, "the pull failed: " + reason).map(Pull.Done::new))
                    .orElseGet(() -> failed(image, reason, failures, kind));
        }

        /** Prefers the version that the workload last ran to the one that this node last pulled. */
        private Optional<Pull> substitute(String reason) throws InterruptedException {
            Optional<SiteImages.Copy> best = copy.isPresent() || isImportedHere() ? copy : site.obtain(pod, image);
            if (best.isEmpty() && present.isEmpty()) {
                return Optional.empty();
            }
            String reference = best.map(SiteImages.Copy::reference).orElse(image);
            boolean isImported = best.map(SiteImages.Copy::isImported).orElseGet(this::isImportedHere);
            String how = isImported
                    ? "The registry of image \"%s\" is unavailable; using the image imported on %s node"
                            .formatted(image, best.isPresent() ? "another" : "this")
                    : "The registry of image \"%s\" is unreachable; using %s, which the site already has. Cause: %s"
                            .formatted(
                                    image,
                                    best.isPresent()
                                            ? reference
                                            : present.orElseThrow().getRepoDigests(0),
                                    reason);
            return Optional.of(new Pull.Done(new ImagePullResult.Ready(how, reference, !isImported)));
        }

        private Pull done(String format) {
            return new Pull.Done(ImagePullResult.Ready.of(format.replace("%s", image), image));
        }
    }

    private Optional<ImagePullResult.Ready> standIn(String image, String reason) {
        return standIns.use(image, reason).map(how -> ImagePullResult.Ready.of(how, standIns.reference(image)));
    }

    /** The back-off spares a registry, so it does not grow while no request reaches one. */
    private Pull failed(String image, String why, int earlier, PullFailure kind) {
        int failures = kind == PullFailure.UNREACHABLE ? 0 : earlier;
        Duration backoff = FIRST_BACKOFF.multipliedBy(1L << Math.min(failures, 10));
        Duration bounded = backoff.compareTo(LONGEST_BACKOFF) > 0 ? LONGEST_BACKOFF : backoff;
        return new Pull.Failed(
                why.startsWith("failed to pull")
                        ? why
                        : "failed to pull and unpack image \"%s\": %s".formatted(image, why),
                failures + 1,
                clock.instant().plus(bounded),
                false);
    }

    static String policyOf(Container container) {
        if (container.getImagePullPolicy() != null
                && !container.getImagePullPolicy().isEmpty()) {
            return container.getImagePullPolicy();
        }
        String name = container.getImage().substring(container.getImage().lastIndexOf('/') + 1);
        return name.endsWith(":latest") || (!name.contains(":") && !name.contains("@")) ? ALWAYS : "IfNotPresent";
    }

    public void forget(String podUid) {
        pulls.keySet().removeIf(request -> request.podUid().equals(podUid));
    }
}
