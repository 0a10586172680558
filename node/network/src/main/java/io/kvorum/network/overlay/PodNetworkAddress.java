package io.kvorum.network.overlay;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.model.IpNetwork;
import java.net.InetAddress;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the address that a node's host has in the built-in pod network. Pure. */
public final class PodNetworkAddress {
    private PodNetworkAddress() {}

    /** Returns an address in the primary family; empty for another CNI plugin. */
    public static Optional<InetAddress> of(Node node) {
        return NodeClaims.podCidrs(node).stream()
                .limit(1)
                .filter(cidr -> cidr.prefix() < cidr.bits())
                .flatMap(cidr -> Stream.of(OverlayConfig.Backend.values())
                        .filter(backend -> Peer.of(node, backend, cidr.family()).isPresent())
                        .map(backend -> address(cidr, backend)))
                .map(InetAddress::ofLiteral)
                .findFirst();
    }

    /** Prefers the tunnel device to the bridge. In IPv6, its address is also the bridge's anycast address, which accepts no connection. */
    private static String address(IpNetwork podCidr, OverlayConfig.Backend backend) {
        return podCidr.addressAt(backend != OverlayConfig.Backend.HOST_GATEWAY && podCidr.isIpv4() ? 0 : 1);
    }
}
