package io.kvorum.kubelet.csi;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretReference;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.csi.CsiNodeClient.Ability;
import io.kvorum.kubelet.csi.CsiNodeClient.Subject;
import io.kvorum.kubelet.csi.CsiPaths.InPod;
import io.kvorum.kubelet.desired.ClaimedVolume;
import io.kvorum.kubelet.desired.ClusterObjects;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.linux.Mounts;
import io.kvorum.kubelet.plugin.PluginFailed;
import io.kvorum.model.task.FailureLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stages and publishes CSI volumes for pods, and releases them. The state is on disk, so that the kubelet can also release them after a
 * restart. Thread-safe, with one thread per pod at a time.
 */
public final class CsiMounter {
    private static final Logger LOG = LoggerFactory.getLogger(CsiMounter.class);
    private static final String REASON = "FailedMount";
    private static final Duration LONGEST_TURN = Duration.ofMinutes(2);

    /**
     * A published volume.
     *
     * @param isForGroup true if the kubelet still has to apply the pod's fsGroup
     */
    public record MountedVolume(Path path, boolean isForGroup) {}

    /** The volume, driver and pod of a CSI call. */
    private record Job(
            Pod pod,
            CsiVolume volume,
            CsiNodeClient driver,
            CsiDriverSettings settings,
            Set<Ability> abilities,
            Subject subject) {
        InPod inPod() {
            return CsiMounter.inPod(pod, volume);
        }
    }

    private final ClusterObjects objects;
    private final CsiDrivers drivers;
    private final Mounts mounts;
    private final CsiPaths directories;
    private final Attachments attachments;
    private final Duration timeout;
    private final VolumeLock turns = new VolumeLock(LONGEST_TURN);
    private final CsiUnmounter returns;
    private final FailureLog republishFailures = new FailureLog(LOG);
    private final FailureLog expandFailures = new FailureLog(LOG);

    /** @param timeout the time that a pod waits for a driver or an attachment before it reports an error */
    public CsiMounter(NodePaths paths, ClusterObjects objects, CsiDrivers drivers, Mounts mounts, Duration timeout) {
        this.objects = objects;
        this.drivers = drivers;
        this.mounts = mounts;
        this.directories = new CsiPaths(paths);
        this.attachments = new Attachments(objects);
        this.timeout = timeout;
        this.returns = new CsiUnmounter(directories, drivers, turns, mounts);
    }

    /** Mounts the volume of a claim. */
    public MountedVolume mount(Pod pod, ClaimedVolume claimed, boolean readOnly) throws IOException {
        Job job = job(pod, CsiVolume.of(claimed.volume(), readOnly), timeout);
        MountedVolume place = mount(job);
        expand(job, claimed);
        return place;
    }

    /** Mounts an inline ephemeral volume. */
    public MountedVolume mountInline(Pod pod, Volume volume) throws IOException {
        return mount(job(pod, CsiVolume.inline(pod, volume), timeout));
    }

    /** Returns the path of a mounted volume. Republishes it if the driver requires that, and expands it if it has grown. */
    public Path refresh(Pod pod, ClaimedVolume claimed, boolean readOnly) {
        CsiVolume volume = CsiVolume.of(claimed.volume(), readOnly);
        refresh(pod, volume, Optional.of(claimed));
        return directories.target(inPod(pod, volume));
    }

    public Path refreshInline(Pod pod, Volume volume) {
        CsiVolume inline = CsiVolume.inline(pod, volume);
        refresh(pod, inline, Optional.empty());
        return directories.target(inPod(pod, inline));
    }

    private static InPod inPod(Pod pod, CsiVolume volume) {
        return new InPod(pod.getMetadata().getUid(), volume.name(), volume.isDevice());
    }

    private Job job(Pod pod, CsiVolume volume, Duration longest) {
        CsiNodeClient driver = waiting(() -> drivers.await(volume.driver(), longest))
                .orElseThrow(() -> new SetupFailed(
                        REASON,
                        "driver %s is not registered on this node; check that its pod is running on this node"
                                .formatted(volume.driver())));
        CsiDriverSettings settings = CsiDriverSettings.of(objects.storageDriver(volume.driver()));
        if (volume.isInline() && !settings.takesInline()) {
            throw new SetupFailed(
                    REASON,
                    "driver %s does not support inline volumes: its CSIDriver lacks the mode Ephemeral"
                            .formatted(volume.driver()));
        }
        Map<String, String> attachment = volume.isInline() || !settings.mustAttach()
                ? Map.of()
                : waiting(() -> attachments.await(volume, pod.getSpec().getNodeName(), longest));
        Set<Ability> abilities = calling(driver::abilities);
        Optional<Long> group = abilities.contains(Ability.MOUNT_FOR_GROUP) ? groupOf(pod) : Optional.empty();
        Subject subject = new Subject(
                volume.handle(), CsiNodeClient.access(volume, abilities, group), attachment, volume.attributes());
        return new Job(pod, volume, driver, settings, abilities, subject);
    }

    @FunctionalInterface
    private interface Wait<T> {
        T end() throws InterruptedException;
    }

    private static <T> T waiting(Wait<T> wait) {
        try {
            return wait.end();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new SetupFailed(REASON, "the kubelet is stopping");
        }
    }

    private static <T> T calling(Supplier<T> call) {
        try {
            return call.get();
        } catch (PluginFailed failure) {
            throw new SetupFailed(REASON, String.valueOf(failure.getMessage()));
        }
    }

    private static Optional<Long> groupOf(Pod pod) {
        return Optional.ofNullable(pod.getSpec().getSecurityContext())
                .flatMap(context -> Optional.ofNullable(context.getFsGroup()));
    }

    private MountedVolume mount(Job job) throws IOException {
        CsiVolume volume = job.volume();
        Path target = directories.target(job.inPod());
        VolumeRecord record = record(job);
        turns.take(record, () -> {
            // From here on the volume must be released later, even if the driver returns an error.
            record.write(directories.of(job.inPod()));
            if (!mounts.isMounted(target)) {
                stage(job);
                publish(job);
            }
        });
        boolean isForGroup = !job.abilities().contains(Ability.MOUNT_FOR_GROUP)
                && job.settings().isForGroup(volume);
        return new MountedVolume(target, isForGroup);
    }

    private static VolumeRecord record(Job job) {
        CsiVolume volume = job.volume();
        String node = job.pod().getSpec().getNodeName();
        boolean isAttached = !volume.isInline() && job.settings().mustAttach();
        return new VolumeRecord(
                volume.driver(),
                volume.handle(),
                volume.name(),
                node,
                isAttached ? volume.attachmentName(node) : "",
                volume.isInline());
    }

    private Optional<Path> staging(Job job) {
        return job.volume().isInline() || !job.abilities().contains(Ability.STAGE)
                ? Optional.empty()
                : Optional.of(directories.staging(
                        job.inPod(), job.volume().driver(), job.volume().handle()));
    }

    private void stage(Job job) throws IOException {
        Optional<Path> staging = staging(job);
        if (staging.isPresent()) {
            Files.createDirectories(staging.get());
            // After a migration back to K3s, K3s's kubelet expects a record in the volume's node-level directory.
            record(job)
                    .write(directories.ofNode(
                            job.inPod(), job.volume().driver(), job.volume().handle()));
            job.driver()
                    .stage(
                            job.subject(),
                            staging.get(),
                            secret(job.volume().secrets().stage()));
        }
    }

    private void publish(Job job) throws IOException {
        Path target = directories.target(job.inPod());
        Files.createDirectories(target.resolveSibling("."));
        Map<String, String> tokens = job.settings().tokens(job.pod(), objects);
        Map<String, String> secrets =
                new TreeMap<>(secret(job.volume().secrets().publish()));
        Subject subject = job.subject()
                .with(job.settings().podFacts(job.pod(), job.volume().isInline()));
        if (job.settings().wantsTokensAsSecrets()) {
            secrets.putAll(tokens);
        } else {
            subject = subject.with(tokens);
        }
        job.driver().publish(subject, staging(job), target, job.volume().readOnly(), secrets);
    }

    private Map<String, String> secret(Optional<SecretReference> reference) {
        if (reference.isEmpty()) {
            return Map.of();
        }
        String namespace = reference.get().getNamespace();
        String name = reference.get().getName();
        Secret secret = objects.secret(namespace, name)
                .orElseThrow(() -> new SetupFailed(
                        REASON, "secret \"%s/%s\" with the driver's credentials not found".formatted(namespace, name)));
        Map<String, String> plain = new TreeMap<>();
        Optional.ofNullable(secret.getData())
                .orElse(Map.of())
                .forEach((key, value) ->
                        plain.put(key, new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8)));
        return plain;
    }

    /**
     * Republishes the volume if its driver requires that, and expands the volume if it has grown. A running pod keeps its volume even if
     * the driver returns an error.
     */
    private void refresh(Pod pod, CsiVolume volume, Optional<ClaimedVolume> claimed) {
        CsiDriverSettings settings = CsiDriverSettings.of(objects.storageDriver(volume.driver()));
        boolean grew = claimed.filter(each -> growth(each).isPresent()).isPresent();
        if (!settings.wantsRepublishing() && !grew) {
            return;
        }
        try {
            Job job = job(pod, volume, Duration.ZERO);
            if (settings.wantsRepublishing()) {
                turns.take(record(job), () -> publish(job));
            }
            if (claimed.isPresent()) {
                expand(job, claimed.get());
            }
            republishFailures
                    .succeeded(job.inPod())
                    .addKeyValue("pod", pod.getMetadata().getName())
                    .addKeyValue("volume", volume.name())
                    .log("republishing a CSI volume no longer fails");
        } catch (SetupFailed | IOException failure) {
            republishFailures
                    .failed(inPod(pod, volume))
                    .addKeyValue("pod", pod.getMetadata().getName())
                    .addKeyValue("volume", volume.name())
                    .addKeyValue("why", failure.getMessage())
                    .log("failed to republish a CSI volume, retrying");
        }
    }

    /** The volume's new size, if its file system still has to be expanded. */
    private static Optional<Quantity> growth(ClaimedVolume claimed) {
        PersistentVolumeClaim claim = claimed.claim();
        Quantity known = claim.getStatus() == null || claim.getStatus().getCapacity() == null
                ? null
                : claim.getStatus().getCapacity().get("storage");
        return known == null
                ? Optional.empty()
                : Optional.ofNullable(claimed.volume().getSpec().getCapacity())
                        .flatMap(capacity -> Optional.ofNullable(capacity.get("storage")))
                        .filter(now -> now.getNumericalAmount().compareTo(known.getNumericalAmount()) > 0);
    }

    /**
     * Expands the file system of a volume that has grown. A failure does not block the pod: the expansion is retried while the pod runs.
     */
    private void expand(Job job, ClaimedVolume claimed) throws IOException {
        Optional<Quantity> capacity = growth(claimed);
        if (capacity.isEmpty() || !job.abilities().contains(Ability.EXPAND)) {
            return;
        }
        long bytes = capacity.get().getNumericalAmount().longValue();
        try {
            turns.take(
                    record(job),
                    () -> job.driver()
                            .expand(
                                    job.subject(),
                                    directories.target(job.inPod()),
                                    staging(job),
                                    bytes,
                                    secret(job.volume().secrets().expand())));
            objects.tellCapacity(claimed.claim(), capacity.get());
            expandFailures
                    .succeeded(job.inPod())
                    .addKeyValue("volume", job.volume().name())
                    .log("expanded a CSI volume after earlier failures");
        } catch (SetupFailed failure) {
            expandFailures
                    .failed(job.inPod())
                    .addKeyValue("volume", job.volume().name())
                    .addKeyValue("why", failure.getMessage())
                    .log("failed to expand a CSI volume, retrying");
        }
    }

    /** Releases all volumes of a pod whose containers have been removed. Idempotent. */
    public void release(String podUid) throws IOException {
        returns.release(podUid);
    }
}
