package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.FCVolumeSource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.kvorum.client.DriverVolumeNames;
import io.kvorum.client.FibreChannelNames;
import io.kvorum.client.NodeState;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a disk that iSCSI or Fibre Channel brings to the node that has it: a file system that two nodes mount is lost, and no
 * driver attaches such a disk to one of them alone. Pure functions of the view.
 */
final class NetworkDisks {
    static final String IN_USE = "node(s) must not mount a disk that a pod on another node still has";

    /**
     * A disk as a pod has it.
     *
     * @param disk as a Node's status names it
     */
    private record Use(String disk, boolean isWriting) {
        static Use of(String target, @Nullable Integer lun, @Nullable Boolean readOnly) {
            String disk = DriverVolumeNames.iscsi(target, String.valueOf(lun == null ? 0 : lun));
            return new Use(disk, !Boolean.TRUE.equals(readOnly));
        }

        /** One for each name of the disk: another volume may name it by some of them. */
        static Stream<Use> ofFibreChannel(FCVolumeSource disk) {
            return FibreChannelNames.of(disk).stream()
                    .map(name ->
                            new Use(DriverVolumeNames.fibreChannel(name), !Boolean.TRUE.equals(disk.getReadOnly())));
        }

        /** Also a node that only reads writes what is left in the journal. */
        boolean collidesWith(Use other) {
            return disk.equals(other.disk) && (isWriting || other.isWriting);
        }
    }

    private NetworkDisks() {}

    static List<String> reasonsAgainst(PodView pod, NodeView node, ClusterView cluster) {
        List<Use> wanted = uses(pod, cluster, NetworkDisks::isForOneNode).toList();
        boolean isElsewhere = !wanted.isEmpty()
                && cluster.nodes().stream()
                        .filter(other -> !other.name().equals(node.name()))
                        .anyMatch(other -> wanted.stream()
                                .anyMatch(use -> isTaken(use, other, cluster) || isLeft(use, other, cluster)));
        return isElsewhere ? List.of(IN_USE) : List.of();
    }

    /** Its mode may also be ReadOnlyMany: nodes may share it for that only if they mount it so, which the disk itself says. */
    private static boolean isForOneNode(PersistentVolume volume) {
        return !volume.getSpec().getAccessModes().contains("ReadWriteMany");
    }

    private static boolean isTaken(Use wanted, NodeView node, ClusterView cluster) {
        return node.pods().stream()
                .flatMap(pod -> uses(pod, cluster, NetworkDisks::isForOneNode))
                .anyMatch(wanted::collidesWith);
    }

    /** Whether the node has still to let go of the disk, whose pod has ended. What a node says that is not ready may be old. */
    private static boolean isLeft(Use wanted, NodeView node, ClusterView cluster) {
        return NodeState.isReady(node.node())
                && NodeView.volumesInUse(node.node()).contains(wanted.disk())
                && node.pods().stream()
                        .flatMap(pod -> uses(pod, cluster, _ -> true))
                        .noneMatch(use -> use.disk().equals(wanted.disk()));
    }

    /** @param which of the volumes of claims count */
    private static Stream<Use> uses(PodView pod, ClusterView cluster, Predicate<PersistentVolume> which) {
        return Stream.concat(
                pod.pod().getSpec().getVolumes().stream()
                        .flatMap(volume -> Stream.concat(
                                Optional.ofNullable(volume.getIscsi()).stream()
                                        .map(disk -> Use.of(disk.getIqn(), disk.getLun(), disk.getReadOnly())),
                                Optional.ofNullable(volume.getFc()).stream().flatMap(Use::ofFibreChannel))),
                VolumeFilters.volumes(pod, cluster)
                        .filter(which)
                        .map(PersistentVolume::getSpec)
                        .flatMap(volume -> Stream.concat(
                                Optional.ofNullable(volume.getIscsi()).stream()
                                        .map(disk -> Use.of(disk.getIqn(), disk.getLun(), disk.getReadOnly())),
                                Optional.ofNullable(volume.getFc()).stream().flatMap(Use::ofFibreChannel))));
    }
}
