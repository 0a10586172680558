package io.kvorum.scheduler.placement;

import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.HostPort;
import io.kvorum.scheduler.state.NodeInfo;
import io.kvorum.scheduler.state.PodInfo;
import io.kvorum.scheduler.state.Resources;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * All filters, prepared for one pod, with upstream's messages. A filter that does not apply to the pod costs nothing per node.
 * Valid until the cluster state changes. Not thread-safe.
 */
final class Filters {
    /** One prepared filter. */
    @FunctionalInterface
    interface Filter {
        /** Returns the reasons why the node is rejected; empty if the node passes. */
        List<String> reasonsAgainst(NodeInfo node);
    }

    private static final String TOO_MANY_PODS = "Too many pods";
    private static final String INSUFFICIENT = "Insufficient ";
    private static final String NO_FREE_PORTS = "node(s) didn't have free ports for the requested pod ports";

    /** The reasons that the removal of pods can eliminate, besides insufficient resources. */
    private static final Set<String> CAUSED_BY_PODS = Set.of(
            TOO_MANY_PODS,
            NO_FREE_PORTS,
            VolumeFilters.CLAIM_IN_USE,
            VolumeFilters.DISK_IN_USE,
            VolumeFilters.LIMIT_EXCEEDED,
            TopologySpread.SKEWED,
            PodAffinities.ANTI_AFFINITY,
            PodAffinities.EXISTING_ANTI_AFFINITY);

    private final PodInfo pod;
    private final ClusterState cluster;
    private final NodeFilters nodeFilters;
    private final PodAffinities affinities;
    private final boolean hasPorts;
    private final Resources requests;
    private final String[] otherResources;
    private final Filter[] optional;

    Filters(PodInfo pod, ClusterState cluster) {
        this.pod = pod;
        this.cluster = cluster;
        this.nodeFilters = new NodeFilters(pod);
        this.affinities = new PodAffinities(pod, cluster);
        this.hasPorts = !pod.hostPorts().isEmpty();
        this.requests = pod.requests();
        this.otherResources = requests.others().keySet().toArray(new String[0]);
        List<Filter> filters = new ArrayList<>();
        VolumeFilters.addTo(filters, pod, cluster);
        TopologySpread.addTo(filters, pod, cluster);
        affinities.addTo(filters);
        if (!pod.pod().getSpec().getResourceClaims().isEmpty()) {
            filters.add(node -> ResourceClaimFilters.reasonsAgainst(pod, node, cluster));
        }
        this.optional = filters.toArray(new Filter[0]);
    }

    PodAffinities affinities() {
        return affinities;
    }

    /**
     * Returns the reasons why the node is rejected. The node must pass both as it is and with its nominated pods whose priority is at
     * least this pod's.
     */
    List<String> reasonsAgainst(NodeInfo node) {
        List<String> reasons = firstAgainst(node);
        return !reasons.isEmpty() || node.nominated().isEmpty() ? reasons : withNominated(node);
    }

    /** Returns false if the pod would be rejected for these reasons even on the empty node. */
    boolean mayPreemptionHelp(NodeInfo node, List<String> reasons) {
        for (String reason : reasons) {
            if (!(reason.startsWith(INSUFFICIENT) ? nodeFilters.mayEverFit(node) : CAUSED_BY_PODS.contains(reason))) {
                return false;
            }
        }
        return true;
    }

    private List<String> withNominated(NodeInfo node) {
        List<PodInfo> expected = node.nominated().stream()
                .filter(other ->
                        other.priority() >= pod.priority() && !other.uid().equals(pod.uid()))
                .toList();
        return expected.isEmpty()
                ? List.of()
                : cluster.with(expected, () -> new Filters(pod, cluster).firstAgainst(node));
    }

    /** Returns the reasons of the first filter that fails. */
    private List<String> firstAgainst(NodeInfo node) {
        List<String> reasons = nodeFilters.reasonsAgainst(node);
        if (!reasons.isEmpty()) {
            return reasons;
        }
        if (hasPorts && hasTakenPort(node)) {
            return List.of(NO_FREE_PORTS);
        }
        reasons = fit(node);
        for (int index = 0; index < optional.length && reasons.isEmpty(); index++) {
            reasons = optional[index].reasonsAgainst(node);
        }
        return reasons;
    }

    private boolean hasTakenPort(NodeInfo node) {
        for (HostPort port : pod.hostPorts()) {
            if (node.isTaken(port)) {
                return true;
            }
        }
        return false;
    }

    private List<String> fit(NodeInfo node) {
        Resources allocatable = node.allocatable();
        List<String> reasons = node.isAtPodLimit() ? List.of(TOO_MANY_PODS) : List.of();
        if (exceeds(requests.cpu(), allocatable.cpu() - node.requestedCpu())) {
            reasons = plus(reasons, INSUFFICIENT + Resources.CPU);
        }
        if (exceeds(requests.memory(), allocatable.memory() - node.requestedMemory())) {
            reasons = plus(reasons, INSUFFICIENT + Resources.MEMORY);
        }
        for (String name : otherResources) {
            if (exceeds(requests.of(name), allocatable.of(name) - node.requestedOther(name))) {
                reasons = plus(reasons, INSUFFICIENT + name);
            }
        }
        return reasons;
    }

    private static boolean exceeds(long wanted, long free) {
        return wanted > 0 && wanted > free;
    }

    private static List<String> plus(List<String> reasons, String reason) {
        if (reasons.isEmpty()) {
            return List.of(reason);
        }
        List<String> all = new ArrayList<>(reasons);
        all.add(reason);
        return all;
    }
}
