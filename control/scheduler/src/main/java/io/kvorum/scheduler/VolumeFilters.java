package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.client.NodeSelectors;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.PodClaims;
import io.kvorum.client.VolumeMatch;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Whether a pod's claims are ready for it, and which nodes can reach their volumes. Pure functions of the view. */
final class VolumeFilters {
    static final String CLAIM_IN_USE =
            "node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode";

    private static final int NODES_NAMED = 5;

    private VolumeFilters() {}

    /** What keeps the pod from every node, in upstream's words, until a claim changes. */
    static Optional<String> obstacle(PodView pod, ClusterView cluster) {
        for (Volume volume : pod.pod().getSpec().getVolumes()) {
            Optional<ObjectKey> key = PodClaims.of(pod.pod(), volume);
            if (key.isPresent()) {
                Optional<String> obstacle = volume.getEphemeral() == null
                        ? obstacle(key.get(), cluster.volumes())
                        : obstacleToEphemeral(pod.pod(), key.get(), cluster.volumes());
                if (obstacle.isPresent()) {
                    return obstacle;
                }
            }
        }
        return Optional.empty();
    }

    /** The claim of a pod of before with the same name is not this one's. */
    private static Optional<String> obstacleToEphemeral(Pod pod, ObjectKey key, VolumesView view) {
        PersistentVolumeClaim claim = view.claims().get(key);
        return claim != null && PodClaims.isUsedBy(pod, claim)
                ? obstacle(key, view)
                : Optional.of("waiting for ephemeral volume controller to create the persistentvolumeclaim \""
                        + key.name() + "\"");
    }

    private static Optional<String> obstacle(ObjectKey key, VolumesView view) {
        PersistentVolumeClaim claim = view.claims().get(key);
        String quoted = "persistentvolumeclaim \"" + key.name() + "\"";
        if (claim == null) {
            return Optional.of(quoted + " not found");
        }
        if (claim.getMetadata().getDeletionTimestamp() != null) {
            return Optional.of(quoted + " is being deleted");
        }
        String name = claim.getSpec().getVolumeName();
        if (name != null && !name.isEmpty() && !view.volumes().containsKey(name)) {
            return Optional.of(quoted + " bound to non-existent persistentvolume \"" + name + "\"");
        }
        return volumeOf(claim, view).isPresent() || view.awaited(claim).isPresent()
                ? Optional.empty()
                : Optional.of("pod has unbound immediate PersistentVolumeClaims");
    }

    /** Asked after {@link #obstacle}: each claim is there, and bound or waiting for the pod's node. */
    static List<String> reasonsAgainst(PodView pod, NodeView node, ClusterView cluster) {
        if (claims(pod, cluster).anyMatch(claim -> isTaken(claim, cluster))) {
            return List.of(CLAIM_IN_USE);
        }
        if (!volumes(pod, cluster).allMatch(volume -> VolumeMatch.isReachable(volume, node.node()))) {
            return List.of("node(s) didn't match PersistentVolume's node affinity");
        }
        return WaitingClaims.reasonsAgainst(node, claims(pod, cluster).toList(), cluster.volumes());
    }

    /** Names the volumes that not every node can reach, and the nodes that can: those are what the pod waits for. */
    static List<String> whereabouts(PodView pod, ClusterView cluster) {
        return volumes(pod, cluster)
                .filter(volume ->
                        !cluster.nodes().stream().allMatch(node -> VolumeMatch.isReachable(volume, node.node())))
                .map(volume -> whereabouts(volume, cluster))
                .toList();
    }

    private static String whereabouts(PersistentVolume volume, ClusterView cluster) {
        String name = "PersistentVolume \"" + volume.getMetadata().getName() + "\"";
        List<String> nodes = cluster.nodes().stream()
                .filter(node -> VolumeMatch.isReachable(volume, node.node()))
                .map(NodeView::name)
                .toList();
        if (nodes.isEmpty()) {
            return name + " is on no node of this cluster, it needs "
                    + VolumeMatch.requiredNodes(volume).map(NodeSelectors::text).orElse("");
        }
        String more = nodes.size() > NODES_NAMED ? " and " + (nodes.size() - NODES_NAMED) + " more" : "";
        return name + " is only on " + String.join(", ", nodes.subList(0, Math.min(nodes.size(), NODES_NAMED))) + more;
    }

    private static Stream<PersistentVolumeClaim> claims(PodView pod, ClusterView cluster) {
        return PodClaims.of(pod.pod()).stream()
                .map(cluster.volumes().claims()::get)
                .filter(Objects::nonNull);
    }

    static Stream<PersistentVolume> volumes(PodView pod, ClusterView cluster) {
        return claims(pod, cluster).flatMap(claim -> volumeOf(claim, cluster.volumes()).stream());
    }

    /** A claim is bound to the volume it names, unless that one is reserved for another claim. */
    private static Optional<PersistentVolume> volumeOf(PersistentVolumeClaim claim, VolumesView view) {
        String name = claim.getSpec().getVolumeName();
        return Optional.ofNullable(name == null ? null : view.volumes().get(name))
                .filter(volume -> VolumeMatch.isFor(volume, claim));
    }

    /** Whether a claim for one pod alone is in another pod's use, which ends when that pod has ended. */
    private static boolean isTaken(PersistentVolumeClaim claim, ClusterView cluster) {
        ObjectKey key = ObjectKey.of(claim);
        return claim.getSpec().getAccessModes().contains("ReadWriteOncePod")
                && cluster.nodes().stream()
                        .flatMap(node -> node.pods().stream())
                        .anyMatch(other -> PodClaims.of(other.pod()).contains(key));
    }
}
