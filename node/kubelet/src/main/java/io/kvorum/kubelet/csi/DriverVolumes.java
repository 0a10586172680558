package io.kvorum.kubelet.csi;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretReference;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.csi.DriverFolders.InPod;
import io.kvorum.kubelet.csi.StorageDriver.Ability;
import io.kvorum.kubelet.csi.StorageDriver.Subject;
import io.kvorum.kubelet.desired.ClaimedVolume;
import io.kvorum.kubelet.desired.ClusterObjects;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.linux.Mounts;
import io.kvorum.kubelet.plugin.PluginFailed;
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
 * Brings volumes of storage drivers to pods and gives them back. What a pod has is on disk, so that a later life of this agent
 * can give it back, too. Any thread, but one pod on one thread at a time.
 */
public final class DriverVolumes {
    private static final Logger LOG = LoggerFactory.getLogger(DriverVolumes.class);
    private static final String REASON = "FailedMount";
    private static final Duration LONGEST_TURN = Duration.ofMinutes(2);

    /** @param isForGroup whether its files have still to be given to the pod's group */
    public record Place(Path path, boolean isForGroup) {}

    /** A volume, its driver and its pod, as the calls need them. */
    private record Job(
            Pod pod,
            DriverVolume volume,
            StorageDriver driver,
            DriverSettings settings,
            Set<Ability> abilities,
            Subject subject) {
        InPod inPod() {
            return DriverVolumes.inPod(pod, volume);
        }
    }

    private final ClusterObjects objects;
    private final StorageDrivers drivers;
    private final Mounts mounts;
    private final DriverFolders folders;
    private final Attachments attachments;
    private final Duration patience;
    private final VolumeTurns turns = new VolumeTurns(LONGEST_TURN);
    private final VolumeReturns returns;

    /** @param patience how long a pod waits for a driver, and for a volume to be attached, before it says so */
    public DriverVolumes(
            NodePaths paths, ClusterObjects objects, StorageDrivers drivers, Mounts mounts, Duration patience) {
        this.objects = objects;
        this.drivers = drivers;
        this.mounts = mounts;
        this.folders = new DriverFolders(paths);
        this.attachments = new Attachments(objects);
        this.patience = patience;
        this.returns = new VolumeReturns(folders, drivers, turns, mounts);
    }

    /** Brings the volume that a claim has. */
    public Place mount(Pod pod, ClaimedVolume claimed, boolean readOnly) throws IOException {
        Job job = job(pod, DriverVolume.of(claimed.volume(), readOnly), patience);
        Place place = mount(job);
        expand(job, claimed);
        return place;
    }

    /** Brings a volume that lives and dies with the pod. */
    public Place mountInline(Pod pod, Volume volume) throws IOException {
        return mount(job(pod, DriverVolume.inline(pod, volume), patience));
    }

    /** Where the volume is that the pod got; a driver that wants to hear of it again does, and a volume that grew is grown. */
    public Path refresh(Pod pod, ClaimedVolume claimed, boolean readOnly) {
        DriverVolume volume = DriverVolume.of(claimed.volume(), readOnly);
        refresh(pod, volume, Optional.of(claimed));
        return folders.target(inPod(pod, volume));
    }

    public Path refreshInline(Pod pod, Volume volume) {
        DriverVolume inline = DriverVolume.inline(pod, volume);
        refresh(pod, inline, Optional.empty());
        return folders.target(inPod(pod, inline));
    }

    private static InPod inPod(Pod pod, DriverVolume volume) {
        return new InPod(pod.getMetadata().getUid(), volume.name(), volume.isDevice());
    }

    private Job job(Pod pod, DriverVolume volume, Duration longest) {
        StorageDriver driver = waiting(() -> drivers.await(volume.driver(), longest))
                .orElseThrow(() -> new SetupFailed(
                        REASON,
                        "driver %s is not registered on this node; check that its pod is running on this node"
                                .formatted(volume.driver())));
        DriverSettings settings = DriverSettings.of(objects.storageDriver(volume.driver()));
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
                volume.handle(), StorageDriver.access(volume, abilities, group), attachment, volume.attributes());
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

    private Place mount(Job job) throws IOException {
        DriverVolume volume = job.volume();
        Path target = folders.target(job.inPod());
        VolumeRecord record = record(job);
        turns.take(record, () -> {
            // From here on the driver may have something to give back, whatever it answers.
            record.write(folders.of(job.inPod()));
            if (!mounts.isMounted(target)) {
                stage(job);
                publish(job);
            }
        });
        boolean isForGroup = !job.abilities().contains(Ability.MOUNT_FOR_GROUP)
                && job.settings().isForGroup(volume);
        return new Place(target, isForGroup);
    }

    private static VolumeRecord record(Job job) {
        DriverVolume volume = job.volume();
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
                : Optional.of(folders.staging(
                        job.inPod(), job.volume().driver(), job.volume().handle()));
    }

    private void stage(Job job) throws IOException {
        Optional<Path> staging = staging(job);
        if (staging.isPresent()) {
            Files.createDirectories(staging.get());
            // K3s's own kubelet looks for it there, should it come back.
            record(job)
                    .write(folders.ofNode(
                            job.inPod(), job.volume().driver(), job.volume().handle()));
            job.driver()
                    .stage(
                            job.subject(),
                            staging.get(),
                            secret(job.volume().secrets().stage()));
        }
    }

    private void publish(Job job) throws IOException {
        Path target = folders.target(job.inPod());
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

    /** A pod that runs goes on with what it has, whatever the driver says now. */
    private void refresh(Pod pod, DriverVolume volume, Optional<ClaimedVolume> claimed) {
        DriverSettings settings = DriverSettings.of(objects.storageDriver(volume.driver()));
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
        } catch (SetupFailed | IOException failure) {
            LOG.atWarn()
                    .addKeyValue("pod", pod.getMetadata().getName())
                    .addKeyValue("volume", volume.name())
                    .addKeyValue("why", failure.getMessage())
                    .log("failed to republish a CSI volume, retrying");
        }
    }

    /** How large the volume is, if its file system does not know that yet. */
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

    /** A pod does not wait for it; it is tried again while the pod runs. */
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
                                    folders.target(job.inPod()),
                                    staging(job),
                                    bytes,
                                    secret(job.volume().secrets().expand())));
            objects.tellCapacity(claimed.claim(), capacity.get());
        } catch (SetupFailed failure) {
            LOG.atWarn()
                    .addKeyValue("volume", job.volume().name())
                    .addKeyValue("why", failure.getMessage())
                    .log("failed to expand a CSI volume, retrying");
        }
    }

    /** Gives back all volumes of a pod whose containers are gone; safe to repeat. */
    public void release(String podUid) throws IOException {
        returns.release(podUid);
    }
}
