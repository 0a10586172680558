package io.kvorum.network.overlay;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.network.PodChains;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Renders the overlay's chains in the table of {@link io.kvorum.network.PodForwarding}. Pure. */
final class OverlayRules {
    /** Further source addresses of a node, such as that of a router that translates its address. */
    private static final String SOURCES = "kvorum.io/vxlan-sources";

    private static final int MAX_ANNOTATED = 32;

    /** The VNI is in bytes 4 to 6 after the UDP header. */
    private static final String PACKETS = "udp dport %d @th,96,24 %d".formatted(VxlanDevice.PORT, VxlanDevice.NETWORK);

    private OverlayRules() {}

    static List<String> sources(Node node, IpFamily family) {
        Stream<String> annotated = Stream.of(FlannelAnnotations.publicAddress(family), SOURCES)
                .flatMap(key -> Stream.of(FlannelAnnotations.value(node, key).split(",", MAX_ANNOTATED)));
        return Stream.concat(annotated, NodeClaims.addresses(node).stream())
                .flatMap(text -> IpNetwork.address(text.strip()).stream())
                .map(IpNetwork::addressText)
                .filter(family::includes)
                .toList();
    }

    /** With WireGuard, drops the packets for pods that would leave unencrypted, as they would while the device is missing. */
    static String guard(OverlayConfig config) {
        String script = PodChains.replace(
                "encryption",
                "filter hook postrouting priority filter",
                "ip daddr %s oifname != { lo, cni0, %s } counter drop"
                        .formatted(config.clusterCidr(), WireGuardDevice.name(config.family())));
        return config.backend() == OverlayConfig.Backend.WIREGUARD ? script : PodChains.remove("encryption");
    }

    static String script(OverlayConfig config, Uplink uplink, List<Node> nodes) {
        SortedSet<String> sources = new TreeSet<>(List.of(config.nodeAddress()));
        nodes.forEach(node -> sources.addAll(sources(node, config.family())));
        String ofNodes = "{ " + String.join(", ", sources) + " }";
        var script = new StringBuilder();
        if (config.backend() == OverlayConfig.Backend.VXLAN) {
            script.append(PodChains.replace(
                    "vxlan-input",
                    "filter hook input priority filter - 10",
                    PACKETS + " ip saddr != " + ofNodes + " counter drop"));
            // Masquerading would give a pod's packet this node's address. Pods may have their own overlay among
            // themselves.
            script.append(PodChains.replace(
                    "vxlan-forward",
                    "filter hook forward priority filter - 10",
                    "iifname cni0 %s ip daddr != %s counter drop".formatted(PACKETS, config.clusterCidr())));
            // The host's NAT rules must not give this node's packets a source that other nodes do not know.
            script.append(PodChains.replace(
                    "vxlan-source",
                    "nat hook postrouting priority srcnat - 2",
                    "%1$s ip saddr %2$s snat to %2$s".formatted(PACKETS, uplink.address())));
        }
        if (config.family() == IpFamily.IPV6) {
            // Without masquerading, a node would respond through the tunnel, where WireGuard rejects its address.
            script.append(PodChains.replace(
                    "to-nodes",
                    "nat hook postrouting priority srcnat + 1",
                    "ip saddr %1$s ip daddr != %1$s ip daddr %2$s masquerade"
                            .formatted(config.clusterCidr(), ofNodes)));
        }
        return script.toString();
    }
}
