package io.kvorum.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.client.objects.PodCidrOwners;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Allocates to each node the lowest free pod CIDR of each cluster CIDR. Thread-safe. */
public final class PodCidrs {
    private final List<IpNetwork> ranges;
    private final List<SubnetPool> pools;

    /** The pod CIDRs of each node: those seen on the Node, or those allocated to it and perhaps not written yet. */
    private final Map<String, List<String>> byNode = new HashMap<>();

    public PodCidrs(List<String> clusterCidrs, int maskIpv4, int maskIpv6) {
        this.ranges = clusterCidrs.stream().map(IpNetwork::parse).toList();
        this.pools = ranges.stream()
                .map(range -> new SubnetPool(range, range.isIpv4() ? maskIpv4 : maskIpv6))
                .toList();
    }

    /** Records the CIDRs that a node has. An allocation that they are a part of is kept. */
    public synchronized void occupy(String node, List<String> cidrs) {
        if (!byNode.getOrDefault(node, List.of()).containsAll(cidrs)) {
            release(node);
            byNode.put(node, List.copyOf(cidrs));
            forEach(cidrs, SubnetPool::occupy);
        }
    }

    /**
     * Allocates the node's pod CIDRs, and returns the same CIDRs until the node is released. Returns an empty list if a cluster CIDR is
     * exhausted.
     */
    public synchronized List<String> allocate(String node) {
        if (!byNode.containsKey(node)) {
            List<String> free = pools.stream()
                    .flatMap(pool -> pool.firstFree().stream())
                    .map(IpNetwork::toString)
                    .toList();
            if (free.size() == pools.size()) {
                occupy(node, free);
            }
        }
        return byNode.getOrDefault(node, List.of());
    }

    /** Like {@link #allocate}, but also uses the invalid pod CIDRs of these nodes, to which no node has a route. */
    synchronized List<String> reclaimAndAllocate(String node, List<Node> nodes) {
        List<PodCidrOwners> owners =
                ranges.stream().map(range -> new PodCidrOwners(nodes, range)).toList();
        nodes.stream()
                .filter(other -> owners.getFirst().rejects(other)
                        && owners.stream()
                                .allMatch(each -> each.rejects(other)
                                        || NodeClaims.podCidrs(other).size() == 1))
                .forEach(other -> release(other.getMetadata().getName()));
        return allocate(node);
    }

    /** Returns a single-stack node's CIDR and a new one of the cluster's second family; empty if the node needs none or none is free. */
    synchronized List<String> addFamily(String node, List<String> present) {
        if (pools.size() < 2 || present.size() != 1 || ranges.getLast().family().includes(present.getFirst())) {
            return List.of();
        }
        if (byNode.getOrDefault(node, present).size() == 1) {
            pools.getLast().firstFree().ifPresent(free -> occupy(node, List.of(present.getFirst(), free.toString())));
        }
        List<String> all = byNode.getOrDefault(node, present);
        return all.size() == 2 ? all : List.of();
    }

    /** Keeps nodes out of the IPv6 Service range, which many configurations have inside the cluster CIDR. */
    public synchronized PodCidrs without(List<String> serviceCidrs) {
        forEach(IpFamily.IPV6.filter(serviceCidrs), SubnetPool::occupy);
        return this;
    }

    public synchronized void release(String node) {
        List<String> cidrs = byNode.remove(node);
        if (cidrs != null) {
            forEach(cidrs, SubnetPool::release);
        }
    }

    private void forEach(List<String> cidrs, BiConsumer<SubnetPool, IpNetwork> action) {
        for (String cidr : cidrs) {
            IpNetwork.cidr(cidr).ifPresent(network -> pools.forEach(pool -> action.accept(pool, network)));
        }
    }
}
