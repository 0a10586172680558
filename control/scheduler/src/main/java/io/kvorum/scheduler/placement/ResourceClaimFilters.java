package io.kvorum.scheduler.placement;

import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.NodeSelectors;
import io.kvorum.client.objects.PodResourceClaims;
import io.kvorum.scheduler.devices.AllocationFailed;
import io.kvorum.scheduler.devices.Allocator;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.NodeInfo;
import io.kvorum.scheduler.state.PodInfo;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Checks that a pod's resource claims exist, and on which nodes they have or can get their devices. Pure functions. */
public final class ResourceClaimFilters {
    public static final String ELSEWHERE = "resourceclaim not available on the node";
    private static final String ADMIN_LABEL = "resource.kubernetes.io/admin-access";

    private ResourceClaimFilters() {}

    /** Returns upstream's reason why no node can run the pod until a claim or the pod changes. */
    static Optional<String> obstacle(PodInfo pod, ClusterState cluster) {
        return pod.pod().getSpec().getResourceClaims().stream()
                .flatMap(reference -> obstacle(pod.pod(), reference, cluster).stream())
                .findFirst();
    }

    private static Optional<String> obstacle(Pod pod, PodResourceClaim reference, ClusterState cluster) {
        if (PodResourceClaims.isUnneeded(pod, reference)) {
            return Optional.empty();
        }
        Optional<ObjectKey> key = PodResourceClaims.keyOf(pod, reference);
        if (key.isEmpty()) {
            return Optional.of("pod \"" + ObjectKey.of(pod) + "\": ResourceClaim not created yet");
        }
        String name = key.get().name();
        ResourceClaim claim = cluster.devices().claims().get(key.get());
        if (claim == null) {
            return Optional.of("resourceclaim.resource.k8s.io \"" + name + "\" not found");
        }
        if (claim.getMetadata().getDeletionTimestamp() != null) {
            return Optional.of("resourceclaim \"" + name + "\" is being deleted");
        }
        if (cluster.devices().promised().contains(key.get())) {
            return Optional.of("resourceclaim \"" + name + "\" is in the process of being allocated");
        }
        return wantsAdmin(claim) && !mayAdmin(pod, cluster)
                ? Optional.of(
                        "resourceclaim \"%s\" requests admin access, which requires the label %s=true on namespace %s"
                                .formatted(name, ADMIN_LABEL, pod.getMetadata().getNamespace()))
                : Optional.empty();
    }

    /**
     * Returns true if the claim requests admin access. Admin access includes devices that are in use, so a namespace label must permit
     * it.
     */
    private static boolean wantsAdmin(ResourceClaim claim) {
        return claim.getSpec() != null
                && claim.getSpec().getDevices() != null
                && claim.getSpec().getDevices().getRequests().stream()
                        .anyMatch(request -> request.getExactly() != null
                                && Boolean.TRUE.equals(request.getExactly().getAdminAccess()));
    }

    private static boolean mayAdmin(Pod pod, ClusterState cluster) {
        return "true"
                .equals(cluster.namespaceLabels(pod.getMetadata().getNamespace())
                        .get(ADMIN_LABEL));
    }

    /**
     * Returns the reasons why the pod's resource claims exclude the node. Call it after {@link #obstacle}, which ensures that each claim
     * exists.
     */
    static List<String> reasonsAgainst(PodInfo pod, NodeInfo node, ClusterState cluster) {
        List<ResourceClaim> claims = claims(pod.pod(), cluster);
        if (claims.isEmpty()) {
            return List.of();
        }
        boolean isElsewhere =
                claims.stream().filter(PodResourceClaims::isAllocated).anyMatch(claim -> !isAvailable(claim, node));
        if (isElsewhere) {
            return List.of(ELSEWHERE);
        }
        try {
            return allocate(pod, node, cluster).isPresent() ? List.of() : List.of("cannot allocate all claims");
        } catch (AllocationFailed failure) {
            return List.of(String.valueOf(failure.getMessage()));
        }
    }

    /** Returns the allocations of the pod's unallocated claims on this node; empty if there are too few devices. */
    static Optional<Map<ObjectKey, AllocationResult>> allocate(PodInfo pod, NodeInfo node, ClusterState cluster) {
        List<ResourceClaim> waiting = claims(pod.pod(), cluster).stream()
                .filter(claim -> !PodResourceClaims.isAllocated(claim))
                .toList();
        return waiting.isEmpty()
                ? Optional.of(Map.of())
                : Allocator.allocate(
                        waiting,
                        node.node(),
                        cluster.devices().offers(),
                        cluster.devices().claims().values());
    }

    private static List<ResourceClaim> claims(Pod pod, ClusterState cluster) {
        return PodResourceClaims.of(pod).stream()
                .distinct()
                .map(key -> cluster.devices().claims().get(key))
                .filter(Objects::nonNull)
                .toList();
    }

    private static boolean isAvailable(ResourceClaim claim, NodeInfo node) {
        NodeSelector nodes = claim.getStatus().getAllocation().getNodeSelector();
        return nodes == null || NodeSelectors.matches(nodes, node.node());
    }
}
