package io.kvorum.client.failover;

import io.fabric8.kubernetes.api.model.HostPathVolumeSource;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.failover.StayReason.Kind;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the volumes that tie one pod to its node. Ephemeral volumes do not, because every pod gets new ones. Thread-safe.
 *
 * @param matchesOtherNode tests a volume's node affinity
 */
record PodStorage(Pod pod, FailoverRules.Lookup objects, Predicate<NodeSelector> matchesOtherNode) {
    private static final String REPLICATED = "kvorum.io/replicated";
    private static final String LOCAL_PATH = "rancher.io/local-path";
    /** Every host has these, and they hold no application's data. Other devices are hardware of one host. */
    private static final Pattern OF_EVERY_HOST = Pattern.compile(
            ".*[.]sock(et)?"
                    + "|/etc/(localtime|timezone|hosts|machine-id|resolv[.]conf)"
                    + "|/dev/(null|zero|u?random|kmsg|log|fuse|kvm|net/tun)"
                    + "|/(proc|sys|dev/shm|(var/)?run(?!/media|/mnt)|(usr/)?lib/modules|usr/share/zoneinfo|var/lib/kubelet)(/.*)?");

    /** Returns the reasons in the order of their precedence. */
    List<StayReason> reasons() {
        return pod.getSpec().getVolumes().stream()
                .flatMap(volume ->
                        (volume.getPersistentVolumeClaim() == null ? ofInline(volume) : ofClaim(volume)).stream())
                .sorted(Comparator.comparing(StayReason::kind))
                .toList();
    }

    boolean hasReplicatedVolume() {
        return PodClaims.of(pod).stream()
                .flatMap(key -> objects.find(PersistentVolumeClaim.class, key).flatMap(this::volumeOf).stream())
                .anyMatch(volume -> isProvisionedBy(REPLICATED, volume));
    }

    /** An inline NFS volume has no access mode, and counts as ReadWriteMany. */
    private Optional<StayReason> ofInline(Volume volume) {
        if (volume.getHostPath() != null) {
            return ofHostPath(volume.getHostPath(), volume);
        }
        boolean isWritableDisk =
                (volume.getIscsi() != null && !isTrue(volume.getIscsi().getReadOnly()))
                        || (volume.getFc() != null && !isTrue(volume.getFc().getReadOnly()));
        return isWritableDisk ? unfenced("volume " + volume.getName()) : Optional.empty();
    }

    /** A read-only mount does not restrict a device. */
    private Optional<StayReason> ofHostPath(HostPathVolumeSource source, Volume volume) {
        String path = source.getPath().replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
        if ("Socket".equals(source.getType()) || OF_EVERY_HOST.matcher(path).matches()) {
            return Optional.empty();
        }
        if (path.startsWith("/dev/")
                || "CharDevice".equals(source.getType())
                || "BlockDevice".equals(source.getType())) {
            return Optional.of(new StayReason(Kind.HOST_PATH, "it uses the host's device " + path));
        }
        return isWritten(volume)
                ? Optional.of(new StayReason(Kind.HOST_PATH, "it writes to the hostPath " + path))
                : Optional.empty();
    }

    private Optional<StayReason> ofClaim(Volume volume) {
        return PodClaims.of(pod, volume)
                .flatMap(key -> objects.find(PersistentVolumeClaim.class, key))
                .flatMap(claim -> volumeOf(claim).flatMap(bound -> ofBound(volume, claim, bound)));
    }

    private Optional<StayReason> ofBound(Volume volume, PersistentVolumeClaim claim, PersistentVolume bound) {
        PersistentVolumeSpec spec = bound.getSpec();
        String name = "claim " + claim.getMetadata().getName();
        if (VolumeMatch.requiredNodes(bound).filter(matchesOtherNode.negate()).isPresent()) {
            return Optional.of(new StayReason(Kind.LOCAL_VOLUME, "no other node can use the volume of its " + name));
        }
        if (isProvisionedBy(REPLICATED, bound)) {
            return Optional.empty();
        }
        // A local-path volume that other nodes can use is on a shared file system.
        if ((spec.getHostPath() != null || spec.getLocal() != null) && !isProvisionedBy(LOCAL_PATH, bound)) {
            return ofHostPath(
                    spec.getHostPath() != null
                            ? spec.getHostPath()
                            : new HostPathVolumeSource(spec.getLocal().getPath(), ""),
                    volume);
        }
        if (spec.getCsi() != null
                && VolumeMatch.isForOneNode(bound)
                && isAttached(spec.getCsi().getDriver())) {
            return Optional.of(new StayReason(
                    Kind.ATTACHED_VOLUME, "the volume of its %s is attached to the node".formatted(name)));
        }
        // The kubelet mounts a disk's file system, which then writes its journal even if no container does.
        if (spec.getIscsi() != null || spec.getFc() != null) {
            boolean isReadOnly = isTrue(volume.getPersistentVolumeClaim().getReadOnly());
            return isReadOnly ? Optional.empty() : unfenced(name);
        }
        List<String> modes = claim.getSpec().getAccessModes();
        boolean isShared = modes.contains("ReadWriteMany") || modes.equals(List.of("ReadOnlyMany"));
        return !isShared && isWritten(volume) ? unfenced(name) : Optional.empty();
    }

    private static Optional<StayReason> unfenced(String name) {
        return Optional.of(new StayReason(
                Kind.UNFENCED_VOLUME, "nothing prevents two nodes from writing to its %s".formatted(name)));
    }

    private Optional<PersistentVolume> volumeOf(PersistentVolumeClaim claim) {
        return VolumeMatch.hasVolume(claim)
                ? objects.find(
                        PersistentVolume.class,
                        ObjectKey.ofCluster(claim.getSpec().getVolumeName()))
                : Optional.empty();
    }

    private boolean isAttached(String driver) {
        return objects.find(CSIDriver.class, ObjectKey.ofCluster(driver))
                .map(found -> found.getSpec().getAttachRequired())
                .orElse(true);
    }

    private boolean isWritten(Volume volume) {
        if (volume.getPersistentVolumeClaim() != null
                && isTrue(volume.getPersistentVolumeClaim().getReadOnly())) {
            return false;
        }
        return Stream.concat(pod.getSpec().getInitContainers().stream(), pod.getSpec().getContainers().stream())
                .anyMatch(container -> container.getVolumeDevices().stream()
                                .anyMatch(device -> device.getName().equals(volume.getName()))
                        || container.getVolumeMounts().stream()
                                .anyMatch(mount ->
                                        mount.getName().equals(volume.getName()) && !isTrue(mount.getReadOnly())));
    }

    private static boolean isProvisionedBy(String provisioner, PersistentVolume volume) {
        return VolumeAnnotations.of(volume, VolumeAnnotations.PROVISIONED_BY)
                .filter(provisioner::equals)
                .isPresent();
    }

    private static boolean isTrue(@Nullable Boolean value) {
        return Boolean.TRUE.equals(value);
    }
}
