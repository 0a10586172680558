package io.kvorum.client.objects;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The valid pod CIDRs: those in the cluster CIDR that overlap none of a {@linkplain NodeClaims#PRECEDENCE preceding} Node. Immutable. */
public final class PodCidrOwners {
    private record Owner(String node, IpNetwork cidr) {}

    private final NavigableMap<BigInteger, Owner> byFirstAddress = new TreeMap<>();
    private final IpFamily family;

    public PodCidrOwners(List<Node> nodes, IpNetwork clusterCidr) {
        this.family = clusterCidr.family();
        for (Node node : nodes.stream().sorted(NodeClaims.PRECEDENCE).toList()) {
            NodeClaims.podCidr(node, family)
                    .filter(cidr -> clusterCidr.contains(cidr) && isFree(cidr))
                    .ifPresent(cidr -> byFirstAddress.put(
                            cidr.address(), new Owner(node.getMetadata().getName(), cidr)));
        }
    }

    private boolean isFree(IpNetwork cidr) {
        Map.Entry<BigInteger, Owner> next = byFirstAddress.ceilingEntry(cidr.address());
        return of(cidr).isEmpty()
                && (next == null || !cidr.contains(next.getValue().cidr()));
    }

    /** Returns the name of the node whose valid pod CIDR contains the address or network. */
    public Optional<String> of(IpNetwork address) {
        return Optional.ofNullable(byFirstAddress.floorEntry(address.address()))
                .map(Map.Entry::getValue)
                .filter(owner -> owner.cidr().contains(address))
                .map(Owner::node);
    }

    /** Returns true if the Node has a pod CIDR that is not valid. */
    public boolean rejects(Node node) {
        return NodeClaims.podCidr(node, family)
                .filter(cidr -> !of(cidr).equals(Optional.of(node.getMetadata().getName())))
                .isPresent();
    }
}
