package io.kvorum.scheduler.placement;

import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.NodeSelectors;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.NetworkDisks;
import io.kvorum.scheduler.state.NodeInfo;
import io.kvorum.scheduler.state.NodeTerms;
import io.kvorum.scheduler.state.PodInfo;
import io.kvorum.scheduler.state.Volumes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks that a pod's claims are ready and that a node can reach, mount and attach its volumes. Pure functions of the cluster state. */
final class VolumeFilters {
    static final String CLAIM_IN_USE =
            "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod";
    static final String DISK_IN_USE = "node(s) cannot mount a disk that is still in use by a pod on another node";
    static final String LIMIT_EXCEEDED = "node(s) exceed max volume count";

    private static final List<String> UNREACHABLE = List.of("node(s) didn't match PersistentVolume's node affinity");
    private static final List<String> NO_COPY = List.of("node(s) had no current copy of a replicated volume");
    private static final Optional<String> UNBOUND = Optional.of("pod has unbound immediate PersistentVolumeClaims");
    private static final int NODES_NAMED = 5;

    private VolumeFilters() {}

    /** Returns upstream's message for a claim that keeps the pod from all nodes. */
    static Optional<String> obstacle(PodInfo pod, ClusterState cluster) {
        if (pod.claims().isEmpty()) {
            return Optional.empty();
        }
        for (Volume volume : pod.pod().getSpec().getVolumes()) {
            Optional<String> obstacle = PodClaims.of(pod.pod(), volume)
                    .flatMap(key -> volume.getEphemeral() == null
                            ? obstacle(key, cluster.volumes())
                            : obstacleToEphemeral(pod.pod(), key, cluster.volumes()));
            if (obstacle.isPresent()) {
                return obstacle;
            }
        }
        return Optional.empty();
    }

    /** The claim of an earlier pod with the same name does not belong to this one. */
    private static Optional<String> obstacleToEphemeral(Pod pod, ObjectKey key, Volumes volumes) {
        PersistentVolumeClaim claim = volumes.claim(key);
        if (claim == null) {
            return Optional.of("waiting for ephemeral volume controller to create the persistentvolumeclaim \""
                    + key.name() + "\"");
        }
        return PodClaims.isUsedBy(pod, claim)
                ? obstacle(key, volumes)
                : Optional.of("PVC %s was not created for pod %s (pod is not owner)".formatted(key, ObjectKey.of(pod)));
    }

    private static Optional<String> obstacle(ObjectKey key, Volumes volumes) {
        PersistentVolumeClaim claim = volumes.claim(key);
        if (claim == null) {
            return about(key, "not found");
        }
        if (claim.getMetadata().getDeletionTimestamp() != null) {
            return about(key, "is being deleted");
        }
        if (VolumeMatch.hasVolume(claim) && isPending(claim)) {
            return UNBOUND;
        }
        if (VolumeMatch.hasVolume(claim) && volumes.namedBy(claim) == null) {
            return about(
                    key,
                    "bound to non-existent persistentvolume \""
                            + claim.getSpec().getVolumeName() + "\"");
        }
        return volumes.boundTo(claim) != null || volumes.awaited(claim) != null ? Optional.empty() : UNBOUND;
    }

    /** Returns true if the claim is still pending. A claim may name a volume that does not exist yet or does not match the claim. */
    private static boolean isPending(PersistentVolumeClaim claim) {
        return claim.getStatus() != null
                && "Pending".equals(claim.getStatus().getPhase())
                && VolumeAnnotations.of(claim, VolumeAnnotations.BIND_COMPLETED).isEmpty();
    }

    private static Optional<String> about(ObjectKey claim, String problem) {
        return Optional.of("persistentvolumeclaim \"" + claim.name() + "\" " + problem);
    }

    /**
     * Adds the pod's volume filters. Requires that there is no {@link #obstacle}: each claim exists, and is bound or waits for the pod's
     * node.
     */
    static void addTo(List<Filters.Filter> filters, PodInfo pod, ClusterState cluster) {
        List<NetworkDisks.Use> disks = NetworkDisks.of(pod.pod());
        if (pod.claims().isEmpty()) {
            addDisks(filters, disks, cluster);
            return;
        }
        Volumes volumes = cluster.volumes();
        List<PersistentVolumeClaim> claims = claims(pod, volumes);
        for (PersistentVolumeClaim claim : claims) {
            if (claim.getSpec().getAccessModes().contains("ReadWriteOncePod") && volumes.isInUse(ObjectKey.of(claim))) {
                filters.add(_ -> List.of(CLAIM_IN_USE));
            }
        }
        for (PersistentVolume volume : boundVolumes(pod, volumes)) {
            VolumeMatch.requiredNodes(volume)
                    .ifPresent(required ->
                            filters.add(node -> NodeTerms.matches(required, node) ? List.of() : UNREACHABLE));
            VolumeZones.addTo(filters, volume);
            ReplicatedVolume.of(
                            volume.getMetadata().getName(), volume.getMetadata().getAnnotations())
                    .ifPresent(replicated ->
                            filters.add(node -> replicated.isAvailableOn(node.name()) ? List.of() : NO_COPY));
            disks.addAll(NetworkDisks.of(volume));
        }
        DelayedBindingFilter.addTo(filters, claims, volumes);
        addDisks(filters, disks, cluster);
        addLimits(filters, claims, volumes);
    }

    private static void addDisks(List<Filters.Filter> filters, List<NetworkDisks.Use> disks, ClusterState cluster) {
        if (disks.isEmpty()) {
            return;
        }
        Set<NodeInfo> holders = new HashSet<>();
        for (NetworkDisks.Use use : disks) {
            if (!use.isShared()) {
                cluster.volumes().disks().collectHolders(use, cluster.nodes(), holders);
            }
        }
        if (!holders.isEmpty()) {
            filters.add(node -> holders.size() == 1 && holders.contains(node) ? List.of() : List.of(DISK_IN_USE));
        }
    }

    private static void addLimits(List<Filters.Filter> filters, List<PersistentVolumeClaim> claims, Volumes volumes) {
        Map<String, Set<ObjectKey>> byDriver = new HashMap<>();
        for (PersistentVolumeClaim claim : claims) {
            Volumes.Attachment attachment = volumes.attachment(claim);
            if (attachment != null && !volumes.limits(attachment.driver()).isEmpty()) {
                byDriver.computeIfAbsent(attachment.driver(), _ -> new HashSet<>())
                        .add(attachment.key());
            }
        }
        byDriver.forEach((driver, wanted) -> {
            Map<String, Integer> limits = volumes.limits(driver);
            filters.add(node -> {
                Integer limit = limits.get(node.name());
                return limit != null && exceeds(limit, volumes.attached(driver, node), wanted)
                        ? List.of(LIMIT_EXCEEDED)
                        : List.of();
            });
        });
    }

    private static boolean exceeds(int limit, Set<ObjectKey> attached, Set<ObjectKey> wanted) {
        if (attached.size() + wanted.size() <= limit) {
            return false;
        }
        int added = 0;
        for (ObjectKey key : wanted) {
            added += attached.contains(key) ? 0 : 1;
        }
        return added > 0 && attached.size() + added > limit;
    }

    /** Names the volumes that not every node can reach, and the nodes that can. */
    static List<String> whereabouts(PodInfo pod, ClusterState cluster) {
        List<String> places = new ArrayList<>();
        for (PersistentVolume volume : boundVolumes(pod, cluster.volumes())) {
            NodeSelector required = VolumeMatch.requiredNodes(volume).orElse(null);
            List<String> nodes = new ArrayList<>();
            for (NodeInfo node : cluster.nodes().inOrder()) {
                if (NodeTerms.matches(required, node)) {
                    nodes.add(node.name());
                }
            }
            if (required != null && nodes.size() < cluster.nodes().size()) {
                Collections.sort(nodes);
                places.add("PersistentVolume \"" + volume.getMetadata().getName() + "\" " + location(required, nodes));
            }
        }
        return places;
    }

    private static String location(NodeSelector required, List<String> nodes) {
        if (nodes.isEmpty()) {
            return "is not available on any node; it requires " + NodeSelectors.text(required);
        }
        String more = nodes.size() > NODES_NAMED ? " and " + (nodes.size() - NODES_NAMED) + " more" : "";
        return "is only on " + String.join(", ", nodes.subList(0, Math.min(nodes.size(), NODES_NAMED))) + more;
    }

    static List<PersistentVolume> boundVolumes(PodInfo pod, Volumes volumes) {
        List<PersistentVolume> bound = new ArrayList<>();
        for (PersistentVolumeClaim claim : claims(pod, volumes)) {
            PersistentVolume volume = volumes.boundTo(claim);
            if (volume != null) {
                bound.add(volume);
            }
        }
        return bound;
    }

    private static List<PersistentVolumeClaim> claims(PodInfo pod, Volumes volumes) {
        List<PersistentVolumeClaim> claims = new ArrayList<>();
        for (ObjectKey key : pod.claims()) {
            PersistentVolumeClaim claim = volumes.claim(key);
            if (claim != null) {
                claims.add(claim);
            }
        }
        return claims;
    }
}
