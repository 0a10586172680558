package io.kvorum.kubelet.volume;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.objects.NodeSelectors;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.kubelet.csi.CsiMounter;
import io.kvorum.kubelet.desired.ClaimedVolume;
import io.kvorum.kubelet.desired.ClusterObjects;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.fibrechannel.FibreChannelDisk;
import io.kvorum.kubelet.fibrechannel.FibreChannelVolumes;
import io.kvorum.kubelet.iscsi.IscsiDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Sets up the persistent volumes of claims: local, network and CSI volumes. Thread-safe. */
final class ClaimedVolumes {
    private static final String REASON = "FailedMount";
    private static final Duration REPLICATED_TIMEOUT = Duration.ofSeconds(15);

    private final ClusterObjects objects;
    private final CsiMounter ofDrivers;
    private final NfsMounts shares;
    private final IscsiMounts disks;
    private final FibreChannelVolumes ofFibreChannel;

    ClaimedVolumes(
            ClusterObjects objects,
            CsiMounter ofDrivers,
            NfsMounts shares,
            IscsiMounts disks,
            FibreChannelVolumes ofFibreChannel) {
        this.objects = objects;
        this.shares = shares;
        this.disks = disks;
        this.ofFibreChannel = ofFibreChannel;
        this.ofDrivers = ofDrivers;
    }

    /**
     * Returns the path of a claim's volume, with the pod's fsGroup applied according to its policy.
     *
     * @param bound receives the claim's persistent volume before it is mounted
     */
    Path setUp(Pod pod, ClaimUse use, Consumer<PersistentVolume> bound) throws IOException {
        String claimName = use.claim();
        ClaimedVolume claimed = claimed(pod, claimName);
        PersistentVolume volume = claimed.volume();
        bound.accept(volume);
        if (claimed.claim().getMetadata().getDeletionTimestamp() != null) {
            throw new SetupFailed(REASON, "persistentvolumeclaim \"" + claimName + "\" is being deleted");
        }
        requireThisNode(pod, volume);
        requireMode(volume, use);
        if (volume.getSpec().getCsi() != null) {
            return handOver(pod, ofDrivers.mount(pod, claimed, use.readOnly()));
        }
        if (volume.getSpec().getNfs() != null) {
            return share(pod, volume);
        }
        if (VolumeMatch.isBlockDevice(volume)) {
            return device(pod, volume, use);
        }
        if (volume.getSpec().getIscsi() != null) {
            boolean readOnly = Boolean.TRUE.equals(volume.getSpec().getIscsi().getReadOnly());
            return handOver(pod, new CsiMounter.MountedVolume(disk(pod, volume), !readOnly && !use.readOnly()));
        }
        if (volume.getSpec().getFc() != null) {
            FibreChannelDisk disk = fibreChannelDisk(volume);
            Path place = mount(pod, volume, disk);
            return handOver(
                    pod, new CsiMounter.MountedVolume(place, !disk.fileSystem().readOnly() && !use.readOnly()));
        }
        Path place = placeOf(volume);
        ReplicatedMounts.await(place, REPLICATED_TIMEOUT);
        if (isMadeBefore(volume)) {
            HostPaths.requireDisk(place);
            requireDirectory(volume, place);
        }
        boolean found = Files.exists(place);
        if (volume.getSpec().getHostPath() != null) {
            HostPaths.of(volume.getSpec().getHostPath());
        }
        // fsGroup does not apply to existing host paths.
        Optional<Long> group =
                groupOf(pod).filter(_ -> !found || volume.getSpec().getLocal() != null);
        if (group.isPresent() && !use.readOnly()) {
            handOver(pod, place, group.get());
        }
        return place;
    }

    /** Mounts an NFS volume, and mounts it again if it was unmounted. Otherwise a container would write to the local disk. */
    private Path share(Pod pod, PersistentVolume volume) throws IOException {
        return shares.mount(
                pod,
                volume.getMetadata().getName(),
                volume.getSpec().getNfs(),
                volume.getSpec().getMountOptions());
    }

    private Path disk(Pod pod, PersistentVolume volume) throws IOException {
        return disks.mount(
                pod,
                volume.getMetadata().getName(),
                IscsiDisk.of(
                        volume.getSpec().getIscsi(),
                        volume.getSpec().getMountOptions(),
                        pod.getMetadata().getNamespace()));
    }

    private Path mount(Pod pod, PersistentVolume volume, FibreChannelDisk disk) throws IOException {
        return ofFibreChannel.mount(
                pod.getMetadata().getUid(), volume.getMetadata().getName(), disk);
    }

    private static FibreChannelDisk fibreChannelDisk(PersistentVolume volume) {
        return FibreChannelDisk.of(volume.getSpec().getFc(), volume.getSpec().getMountOptions());
    }

    private static void requireMode(PersistentVolume volume, ClaimUse use) {
        boolean isDevice = VolumeMatch.isBlockDevice(volume);
        if (isDevice && use.asDirectory()) {
            throw rejected(volume, "is a block device; list it in volumeDevices, not in volumeMounts");
        }
        if (!isDevice && use.asDevice()) {
            throw rejected(volume, "is not a block device; list it in volumeMounts, not in volumeDevices");
        }
    }

    private Path device(Pod pod, PersistentVolume volume, ClaimUse use) throws IOException {
        if (volume.getSpec().getFc() != null) {
            FibreChannelDisk disk = fibreChannelDisk(volume);
            if (disk.fileSystem().readOnly() && !use.readOnly()) {
                throw rejected(
                        volume,
                        "is a read-only block device; also set readOnly where the pod references persistentvolumeclaim \"%s\""
                                .formatted(use.claim()));
            }
            return ofFibreChannel.device(pod.getMetadata().getUid(), disk);
        }
        Path place = placeOf(volume);
        if (volume.getSpec().getLocal() == null || !HostPaths.isBlockDevice(place)) {
            throw rejected(
                    volume,
                    "requires the block device %s, which does not exist on this node; attach it, or correct local.path"
                            .formatted(place));
        }
        return place.toRealPath();
    }

    /** Returns true if the volume's directory is created before the PersistentVolume, so that a missing directory means missing data. */
    private static boolean isMadeBefore(PersistentVolume volume) {
        return volume.getSpec().getLocal() != null
                || VolumeAnnotations.of(volume, VolumeAnnotations.PROVISIONED_BY)
                        .isPresent();
    }

    /** A read-only disk cannot be relabelled, and an NFS share or an administrator's host path has other users. */
    static boolean isRelabelled(PersistentVolume volume, ClaimUse use) {
        boolean isDirectory =
                volume.getSpec().getHostPath() != null || volume.getSpec().getLocal() != null;
        return isDirectory ? isMadeBefore(volume) : volume.getSpec().getNfs() == null && !use.readOnly();
    }

    /**
     * Throws unless the claim was created for this pod's ephemeral volume. Any other claim of this name contains another workload's
     * data.
     */
    void requireMadeFor(Pod pod, String claimName) {
        if (!PodClaims.isMadeFor(pod, claimed(pod, claimName).claim())) {
            throw new SetupFailed(
                    REASON,
                    "persistentvolumeclaim \"" + claimName + "\" was not created for this pod; rename one of them");
        }
    }

    /** The path of a volume that was set up earlier. */
    Path find(Pod pod, ClaimUse use, Consumer<PersistentVolume> bound) throws IOException {
        ClaimedVolume claimed = claimed(pod, use.claim());
        PersistentVolume volume = claimed.volume();
        bound.accept(volume);
        if (volume.getSpec().getCsi() != null) {
            return ofDrivers.refresh(pod, claimed, use.readOnly());
        }
        if (volume.getSpec().getNfs() != null) {
            return share(pod, volume);
        }
        if (VolumeMatch.isBlockDevice(volume)) {
            return device(pod, volume, use);
        }
        if (volume.getSpec().getFc() != null) {
            return mount(pod, volume, fibreChannelDisk(volume));
        }
        if (volume.getSpec().getIscsi() != null) {
            return disk(pod, volume);
        }
        ReplicatedMounts.await(placeOf(volume), Duration.ZERO);
        return placeOf(volume);
    }

    private ClaimedVolume claimed(Pod pod, String claimName) {
        String namespace = pod.getMetadata().getNamespace();
        ClaimedVolume claimed = objects.claim(namespace, claimName)
                .orElseThrow(
                        () -> new SetupFailed(
                                REASON,
                                "persistentvolumeclaim \"" + claimName
                                        + "\" is not bound to a volume; if it waits for its first consumer, replace the pod's nodeName with a nodeSelector"));
        if (!VolumeMatch.isFor(claimed.volume(), claimed.claim())) {
            ObjectReference owner = claimed.volume().getSpec().getClaimRef();
            throw rejected(
                    claimed.volume(),
                    "belongs to persistentvolumeclaim \"%s/%s\"%s"
                            .formatted(
                                    owner.getNamespace(),
                                    owner.getName(),
                                    claimName.equals(owner.getName()) ? ", an earlier claim that was deleted" : ""));
        }
        return claimed;
    }

    private void requireThisNode(Pod pod, PersistentVolume volume) {
        Optional<NodeSelector> required = VolumeMatch.requiredNodes(volume);
        if (required.isEmpty()) {
            return;
        }
        String name = pod.getSpec().getNodeName();
        Node node = objects.node(name)
                .orElseThrow(() -> new SetupFailed(REASON, "node \"" + name + "\" is not registered yet"));
        if (!VolumeMatch.isReachable(volume, node)) {
            throw rejected(
                    volume,
                    "requires a node where %s, but this is node \"%s\"; run the pod on a matching node"
                            .formatted(NodeSelectors.text(required.get()), name));
        }
    }

    private static Path placeOf(PersistentVolume volume) {
        if (volume.getSpec().getHostPath() != null) {
            return Path.of(volume.getSpec().getHostPath().getPath());
        }
        if (volume.getSpec().getLocal() != null) {
            return Path.of(volume.getSpec().getLocal().getPath());
        }
        throw rejected(
                volume,
                "is not a local, hostPath, nfs or fc volume, or an iscsi disk with a file system; use a CSI "
                        + "driver for this storage");
    }

    /**
     * Throws if the volume's directory is missing. The directory is never created here, because a database would start empty in it while
     * its data is elsewhere.
     */
    private static void requireDirectory(PersistentVolume volume, Path place) {
        if (!Files.isDirectory(place)) {
            throw rejected(
                            volume,
                            ("requires the directory %s, which does not exist on this node; restore the data, or create the "
                                            + "directory for a new volume. Copy the data under another name and then rename it, "
                                            + "so that the pod cannot start on a partial copy")
                                    .formatted(place))
                    .withMissingDirectory(place);
        }
    }

    /** Applies the pod's fsGroup to the volume, unless its driver does. */
    static Path handOver(Pod pod, CsiMounter.MountedVolume place) throws IOException {
        Optional<Long> group = groupOf(pod).filter(_ -> place.isForGroup());
        if (group.isPresent()) {
            handOver(pod, place.path(), group.get());
        }
        return place.path();
    }

    private static void handOver(Pod pod, Path place, long group) throws IOException {
        GroupOwnership ownership = new GroupOwnership(group);
        boolean onMismatch =
                "OnRootMismatch".equals(pod.getSpec().getSecurityContext().getFsGroupChangePolicy());
        if (!onMismatch || !ownership.holds(place)) {
            ownership.give(place);
        }
    }

    static Optional<Long> groupOf(Pod pod) {
        return Optional.ofNullable(pod.getSpec().getSecurityContext())
                .flatMap(context -> Optional.ofNullable(context.getFsGroup()));
    }

    private static SetupFailed rejected(PersistentVolume volume, String why) {
        return new SetupFailed(
                REASON,
                "persistentvolume \"%s\" %s".formatted(volume.getMetadata().getName(), why));
    }
}
