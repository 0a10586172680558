package io.kvorum.scheduler.state;

import io.fabric8.kubernetes.api.model.FCVolumeSource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.client.volume.DriverVolumeNames;
import io.kvorum.client.volume.FibreChannelNames;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.replication.ReplicatedVolume;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The iSCSI, Fibre Channel and replicated disks that the pods of each node use. Mounting a file system on two nodes corrupts it, and there is no
 * driver that restricts such a disk to one node. Not thread-safe.
 */
public final class NetworkDisks {
    /**
     * A pod's use of a disk.
     *
     * @param disk the name of the disk in a Node's status
     * @param isShared true for a ReadWriteMany volume. ReadOnlyMany is not enough: nodes may share such a disk only if they mount it read-only.
     */
    public record Use(String disk, boolean isWriting, boolean isShared) {
        /** Returns true if the two uses of a disk conflict. Even a node that only reads replays the file system's journal. */
        private boolean collidesWith(Use other) {
            return !other.isShared && (isWriting || other.isWriting);
        }
    }

    private record Mount(NodeInfo node, Use use) {}

    private final Map<String, Map<Mount, Integer>> byDisk = new HashMap<>();

    NetworkDisks() {}

    /** Returns the disks that the pod names itself, without a claim. */
    public static List<Use> of(Pod pod) {
        List<Use> uses = new ArrayList<>();
        for (Volume volume : pod.getSpec().getVolumes()) {
            if (volume.getIscsi() != null) {
                var disk = volume.getIscsi();
                uses.add(new Use(iscsi(disk.getIqn(), disk.getLun()), isWriting(disk.getReadOnly()), false));
            }
            addFibreChannel(volume.getFc(), false, uses);
        }
        return uses;
    }

    public static List<Use> of(PersistentVolume volume) {
        List<Use> uses = new ArrayList<>();
        boolean isShared = volume.getSpec().getAccessModes().contains("ReadWriteMany");
        if (volume.getSpec().getIscsi() != null) {
            var disk = volume.getSpec().getIscsi();
            uses.add(new Use(iscsi(disk.getIqn(), disk.getLun()), isWriting(disk.getReadOnly()), isShared));
        }
        addFibreChannel(volume.getSpec().getFc(), isShared, uses);
        if (VolumeAnnotations.of(volume, ReplicatedVolume.RECORD).isPresent()) {
            uses.add(new Use(volume.getMetadata().getName(), true, false));
        }
        return uses;
    }

    private static String iscsi(String target, @Nullable Integer lun) {
        return DriverVolumeNames.iscsi(target, String.valueOf(lun == null ? 0 : lun));
    }

    /** Adds one use for each name of the disk, because another volume may list only some of the names. */
    private static void addFibreChannel(@Nullable FCVolumeSource disk, boolean isShared, List<Use> uses) {
        if (disk != null) {
            for (String name : FibreChannelNames.of(disk)) {
                uses.add(new Use(DriverVolumeNames.fibreChannel(name), isWriting(disk.getReadOnly()), isShared));
            }
        }
    }

    private static boolean isWriting(@Nullable Boolean readOnly) {
        return !Boolean.TRUE.equals(readOnly);
    }

    /**
     * Adds the nodes that prevent this use of the disk on all other nodes: those with a pod whose use conflicts, and those that still
     * have the disk mounted for a terminated pod.
     */
    public void collectHolders(Use wanted, Nodes nodes, Set<NodeInfo> holders) {
        Set<NodeInfo> using = new HashSet<>();
        for (Mount mount : byDisk.getOrDefault(wanted.disk, Map.of()).keySet()) {
            using.add(mount.node);
            if (wanted.collidesWith(mount.use)) {
                holders.add(mount.node);
            }
        }
        for (NodeInfo node : nodes.inOrder()) {
            if (node.disksInUse().contains(wanted.disk) && !using.contains(node)) {
                holders.add(node);
            }
        }
    }

    void count(List<Use> uses, NodeInfo node, int sign) {
        for (Use use : uses) {
            Volumes.add(byDisk, use.disk, new Mount(node, use), sign);
        }
    }
}
