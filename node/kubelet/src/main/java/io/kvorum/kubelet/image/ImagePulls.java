package io.kvorum.kubelet.image;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.AuthConfig;
import io.kvorum.cri.runtime.Image;
import io.kvorum.kubelet.desired.ClusterObjects;
import io.kvorum.model.task.Threads;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Pulls images according to each container's pull policy. Pulls run on separate threads, limited by {@link PullSlots}, so that a slow
 * registry never blocks a pod worker. Thread-safe.
 */
public final class ImagePulls {
    private static final Duration FIRST_BACKOFF = Duration.ofSeconds(10);
    private static final Duration LONGEST_BACKOFF = Duration.ofMinutes(5);
    /** The registry timeout if the image is already on the node. */
    private static final Duration TIMEOUT_WITH_SPARE = Duration.ofSeconds(10);

    private record Request(String podUid, String container, String image) {}

    /** The state of a pull; {@code failures} counts consecutive failures. */
    private sealed interface Pull {
        record Running(int failures) implements Pull {}

        record Done(String how) implements Pull {}

        record Failed(String message, int failures, Instant retryAt, boolean told) implements Pull {}
    }

    private final CriClient cri;
    private final SpareImages spare;
    private final StandIns standIns;
    private final PullCredentials credentials;
    private final NodeCredentials ownCredentials;
    private final PullRecords records;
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

        /** Returns the name of the image's bundled stand-in, which {@link #bringBack} can import. */
        default Optional<String> standInFor(String image) {
            return Optional.empty();
        }
    }

    /**
     * The sources of registry credentials.
     *
     * @param records the directory that records who may use images that were pulled with a pod's credentials
     */
    public record Access(ClusterObjects secrets, NodeCredentials ofNode, Path records) {}

    /**
     * @param deadline of one pull
     * @param parallel the number of concurrent pulls
     */
    public record Limits(Duration deadline, int parallel) {}

    public ImagePulls(CriClient cri, SpareImages spare, Access access, Limits limits, InstantSource clock) {
        this.cri = cri;
        this.spare = spare;
        this.standIns = new StandIns(cri, spare);
        this.credentials = new PullCredentials(access.secrets()::secret);
        this.ownCredentials = access.ofNode();
        this.records = new PullRecords(
                access.records(), image -> cri.imageStatus(image).map(Image::getId));
        this.deadline = limits.deadline();
        this.slots = new PullSlots(limits.parallel(), Duration.ofMinutes(5));
        this.clock = clock;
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
                yield new ImagePullResult.Ready(done.how());
            }
            case Pull.Failed failed when clock.instant().isBefore(failed.retryAt()) -> answer(request, failed);
            case Pull.Failed failed -> begin(pod, container, request, whenDone, failed.failures());
        };
    }

    /** Returns the name to pass to the runtime for an image that {@link #require} has reported as ready. */
    public String reference(String image) {
        return standIns.reference(image);
    }

    /** Notified when a pull starts and finishes. */
    public interface PullListener {
        void began(String message);

        void ended();
    }

    private ImagePullResult answer(Request request, Pull.Failed failed) {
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
        Optional<Image> present = cri.imageStatus(request.image());
        String policy = policyOf(container);
        boolean isRefreshed = policy.equals("Always") || (!policy.equals("Never") && isUpgradeImage(request.image()));
        if (present.isPresent() && !isRefreshed && mayUse(pod, request.image(), present.get())) {
            return new ImagePullResult.Ready(
                    "Container image \"%s\" already present on machine".formatted(request.image()));
        }
        if (present.isEmpty() && (policy.equals("Never") || standIns.isPullPaused(request.image()))) {
            Optional<String> standIn = standIns.use(
                    request.image(), policy.equals("Never") ? "the pull policy is Never" : "a recent pull timed out");
            if (standIn.isPresent()) {
                return new ImagePullResult.Ready(standIn.get());
            }
        }
        if (policy.equals("Never")) {
            return new ImagePullResult.Missing(
                    "ErrImageNeverPull",
                    "Container image \"%s\" is not present with pull policy of Never".formatted(request.image()),
                    clock.instant().plus(FIRST_BACKOFF));
        }
        pulls.put(request, new Pull.Running(failures));
        whenDone.began("Pulling image \"" + request.image() + "\"");
        Threads.start("pull-" + request.image(), () -> {
            Pull result = null;
            try {
                result = pull(pod, request, present, failures);
            } finally {
                pulls.replace(request, result != null ? result : failed(request.image(), "internal error", failures));
                whenDone.ended();
            }
        });
        return new ImagePullResult.Underway();
    }

    /** Any pod can give this bundled image any tag, so a tag that is present may still have an outdated script. */
    private static boolean isUpgradeImage(String image) {
        return image.matches("(docker\\.io/)?rancher/k3s-upgrade:[^@]+");
    }

    private boolean mayUse(Pod pod, String name, Image image) {
        return records.allows(image.getId(), pod.getMetadata().getNamespace(), () -> credentials.of(pod, name));
    }

    private Pull pull(Pod pod, Request request, Optional<Image> present, int failures) {
        Instant start = clock.instant();
        String image = request.image();
        boolean imported =
                present.filter(there -> there.getRepoDigestsCount() == 0).isPresent();
        PullSlots.Slot slot;
        try {
            slot = slots.acquire(pod.getMetadata().getNamespace(), () -> pulls.containsKey(request));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return failed(image, "interrupted", failures);
        }
        long startNanos = System.nanoTime();
        try {
            Instant pullStart = clock.instant();
            // Use the bundled image even with the pull policy Always, because the registry has K3s's own image under
            // this name.
            if (spare.bring(image)) {
                return new Pull.Done("Image \"%s\" was imported from the images bundled with Kvorum".formatted(image));
            }
            Duration timeout = imported ? TIMEOUT_WITH_SPARE : deadline;
            pullAndRecord(pod, image, present, auth -> slot.run(() -> cri.pullImage(image, auth, timeout)));
            Instant end = clock.instant();
            return new Pull.Done("Successfully pulled image \"%s\" in %s (%s including waiting). Image size: %d bytes."
                    .formatted(
                            image,
                            text(Duration.between(pullStart, end)),
                            text(Duration.between(start, end)),
                            cri.imageStatus(image).map(Image::getSize).orElse(0L)));
        } catch (CriException failure) {
            if (imported) {
                // An image imported for an air-gapped node must be usable without a registry.
                return new Pull.Done(
                        "The registry of image \"%s\" is unavailable; using the image imported on this node"
                                .formatted(image));
            }
            // Import from the archives only as a fallback: a user who removed the image may want the registry's
            // version.
            if (present.isEmpty() && spare.bringBack(image)) {
                return new Pull.Done(
                        "Image \"%s\" could not be pulled and was imported again from this node's image archives"
                                .formatted(image));
            }
            // A tenant can cause other failures, such as a rejected password, and those must not affect other pods.
            if (failure.reason().contains("timeout")) {
                standIns.recordTimeout(image, Duration.ofNanos(System.nanoTime() - startNanos));
            }
            String reason = slot.cancellationReason().orElse(failure.reason());
            Optional<String> standIn =
                    present.isEmpty() ? standIns.use(image, "the pull failed: " + reason) : Optional.empty();
            return standIn.<Pull>map(Pull.Done::new).orElseGet(() -> failed(image, reason, failures));
        } catch (RuntimeException failure) {
            return failed(image, String.valueOf(failure.getMessage()), failures);
        } finally {
            slot.close();
        }
    }

    private static String text(Duration time) {
        long millis = time.toMillis();
        return millis < 1000
                ? millis + "ms"
                : BigDecimal.valueOf(millis, 3).stripTrailingZeros().toPlainString() + "s";
    }

    private void pullAndRecord(Pod pod, String image, Optional<Image> present, Consumer<Optional<AuthConfig>> puller) {
        List<AuthConfig> ofPod = credentials.of(pod, image);
        if (ofPod.isEmpty()) {
            bring(nodeAttempts(image), puller);
            cri.imageStatus(image).ifPresent(pulled -> records.pulledByNode(pulled.getId()));
            return;
        }
        String namespace = pod.getMetadata().getNamespace();
        // The same image may be on the node under another name.
        Set<String> before = cri.listImages().stream().map(Image::getId).collect(Collectors.toSet());
        if (present.isEmpty()) {
            records.begin(image, namespace);
        }
        try {
            Stream<AuthConfig> attempts = Stream.concat(ofPod.stream(), ownCredentials.provided(image).stream());
            AuthConfig used = bring(attempts.map(Optional::of).toList(), puller).orElseThrow();
            cri.imageStatus(image)
                    .map(Image::getId)
                    .ifPresent(id -> records.pulledWith(used, id, namespace, before.contains(id)));
        } finally {
            records.end(image, namespace);
        }
    }

    /**
     * Returns the credentials to try for a pod that has none of its own. One attempt has no credentials, so that the runtime uses those of
     * its own configuration.
     */
    private List<Optional<AuthConfig>> nodeAttempts(String image) {
        List<Optional<AuthConfig>> attempts = new ArrayList<>();
        ownCredentials.provided(image).forEach(each -> attempts.add(Optional.of(each)));
        attempts.add(Optional.empty());
        ownCredentials.of(CredentialScope.ofImage(image).registry()).forEach(each -> attempts.add(Optional.of(each)));
        return attempts;
    }

    /** Tries the credentials in order, as long as the registry is reachable and rejects them. */
    private static Optional<AuthConfig> bring(
            List<Optional<AuthConfig>> attempts, Consumer<Optional<AuthConfig>> puller) {
        for (Optional<AuthConfig> attempt : attempts.subList(0, attempts.size() - 1)) {
            try {
                puller.accept(attempt);
                return attempt;
            } catch (CriException rejected) {
                if (rejected.kind() != CriException.Kind.FAILED && rejected.kind() != CriException.Kind.NOT_FOUND) {
                    throw rejected;
                }
            }
        }
        puller.accept(attempts.getLast());
        return attempts.getLast();
    }

    private Pull failed(String image, String why, int failures) {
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
        return name.endsWith(":latest") || (!name.contains(":") && !name.contains("@")) ? "Always" : "IfNotPresent";
    }

    public void forget(String podUid) {
        pulls.keySet().removeIf(request -> request.podUid().equals(podUid));
    }
}
