package io.kvorum.network.overlay;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.model.IpNetwork;
import io.kvorum.network.PodForwarding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Renders the rules that drop the pod network's VXLAN packets from addresses that belong to no Node. Pure. */
final class VxlanFilter {
    /** Further source addresses of a node, such as that of a router that translates its address. */
    private static final String SOURCES = "kvorum.io/vxlan-sources";

    private static final int MAX_ANNOTATED = 32;

    /** The VNI is in bytes 4 to 6 after the UDP header. */
    private static final String PACKETS = "udp dport %d @th,96,24 %d".formatted(VxlanDevice.PORT, VxlanDevice.NETWORK);

    private VxlanFilter() {}

    static List<String> sources(@Nullable Node node) {
        Map<String, String> annotations = Optional.ofNullable(node)
                .map(each -> each.getMetadata().getAnnotations())
                .orElse(Map.of());
        Stream<String> annotated = Stream.of(FlannelAnnotations.PUBLIC_ADDRESS, SOURCES)
                .flatMap(key -> Stream.of(annotations.getOrDefault(key, "").split(",", MAX_ANNOTATED)));
        return Stream.concat(annotated, NodeClaims.addresses(node).stream())
                .flatMap(text -> IpNetwork.address(text.strip()).stream())
                .filter(IpNetwork::isIpv4)
                .map(IpNetwork::addressText)
                .toList();
    }

    /** The second chain keeps the host's NAT rules from giving this node's packets a source that other nodes do not know. */
    static String script(String nodeAddress, List<Node> nodes) {
        SortedSet<String> sources = new TreeSet<>(List.of(nodeAddress));
        nodes.forEach(node -> sources.addAll(sources(node)));
        return """
                add chain ip %1$s vxlan-input { type filter hook input priority filter - 10; policy accept; }
                flush chain ip %1$s vxlan-input
                add rule ip %1$s vxlan-input %2$s ip saddr != { %3$s } counter drop
                add chain ip %1$s vxlan-source { type nat hook postrouting priority srcnat - 2; policy accept; }
                flush chain ip %1$s vxlan-source
                add rule ip %1$s vxlan-source %2$s ip saddr %4$s snat to %4$s
                """.formatted(PodForwarding.TABLE, PACKETS, String.join(", ", sources), nodeAddress);
    }
}
