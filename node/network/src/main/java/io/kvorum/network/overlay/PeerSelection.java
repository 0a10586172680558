package io.kvorum.network.overlay;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.client.objects.PodCidrOwners;
import io.kvorum.model.IpNetwork;
import io.kvorum.network.ExcludedObjects;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Selects the nodes that get routes, and excludes those whose values would affect the routes to others. Used by one thread. */
final class PeerSelection {
    private static final List<IpNetwork> NOT_UNICAST = Stream.of(
                    "0.0.0.0/8", "127.0.0.0/8", "224.0.0.0/4", "255.255.255.255/32", "::/96", "fe80::/10", "ff00::/8")
            .map(IpNetwork::parse)
            .toList();
    private static final Pattern MULTICAST_OR_ZERO = Pattern.compile(".[13579bdf]:.*|[0:]+");

    private final OverlayConfig config;
    private final IpNetwork clusterCidr;
    private final ExcludedObjects excluded = new ExcludedObjects("Node");

    PeerSelection(OverlayConfig config) {
        this.config = config;
        this.clusterCidr = IpNetwork.parse(config.clusterCidr());
    }

    /** Returns the other nodes by pod CIDR. */
    SortedMap<String, Peer> select(List<Node> nodes) {
        var owners = new PodCidrOwners(nodes, clusterCidr);
        // The old and the new Node of a renamed host have the same MAC address at the same address.
        Map<String, String> destinations = new HashMap<>();
        SortedMap<String, Peer> peers = new TreeMap<>();
        excluded.filter(
                inOrder(nodes),
                node -> Peer.of(node, config.backend(), config.family()).ifPresent(peer -> {
                    require(
                            !owners.rejects(node),
                            "its pod CIDR is outside the cluster CIDR or overlaps that of another node");
                    require(isUsable(peer), "its public-ip is not the address of a host");
                    String hardware = config.backend() == OverlayConfig.Backend.VXLAN ? peer.identity() : "";
                    require(!MULTICAST_OR_ZERO.matcher(hardware).matches(), "its VtepMAC is not a unicast address");
                    require(
                            hardware.isEmpty()
                                    || destinations
                                            .computeIfAbsent(hardware, _ -> peer.address())
                                            .equals(peer.address()),
                            "another node has its VtepMAC");
                    if (!peer.node().equals(config.nodeName())) {
                        peers.put(peer.podCidr(), peer);
                    }
                }));
        return peers;
    }

    /** A MAC address that is derived from the node's own addresses precedes an older agent's copy of it. */
    private List<Node> inOrder(List<Node> nodes) {
        List<Node> first = new ArrayList<>();
        List<Node> last = new ArrayList<>();
        for (Node node : nodes.stream().sorted(NodeClaims.PRECEDENCE).toList()) {
            boolean isDerived = Peer.of(node, config.backend(), config.family())
                    .filter(peer -> peer.identity().equals(VxlanDevice.hardwareAddress(peer.address(), peer.podCidr())))
                    .isPresent();
            (isDerived || NodeClaims.isServer(node) ? first : last).add(node);
        }
        first.addAll(last);
        return first;
    }

    private boolean isUsable(Peer peer) {
        IpNetwork address = IpNetwork.address(peer.address()).orElseThrow();
        return NOT_UNICAST.stream().noneMatch(range -> range.contains(address))
                && !(config.backend() == OverlayConfig.Backend.WIREGUARD
                                ? clusterCidr
                                : IpNetwork.parse(peer.podCidr()))
                        .contains(address);
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
