package io.kvorum.client.objects;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the addresses and pod CIDRs that Nodes claim, and decides between conflicting claims. Pure functions. */
public final class NodeClaims {
    /** Servers first, and then the oldest Node. A node can change neither its role nor its creation time. */
    public static final Comparator<Node> PRECEDENCE = Comparator.comparing((Node node) -> !isServer(node))
            .thenComparing(node -> Objects.requireNonNullElse(node.getMetadata().getCreationTimestamp(), ""))
            .thenComparing(node -> node.getMetadata().getName());

    private static final String SERVER = "node-role.kubernetes.io/control-plane";
    private static final int MAX_ADDRESSES_PER_TYPE = 32;

    private NodeClaims() {}

    public static boolean isServer(Node node) {
        Map<String, String> labels = node.getMetadata().getLabels();
        return labels != null && (labels.containsKey(SERVER) || labels.containsKey("node-role.kubernetes.io/etcd"));
    }

    /** Returns the external and then the internal IP addresses. */
    public static List<String> addresses(@Nullable Node node) {
        return Stream.of("ExternalIP", "InternalIP")
                .flatMap(type -> addresses(node, type).stream())
                .distinct()
                .toList();
    }

    /** Returns the IP addresses of one type in canonical form, without malformed values. */
    public static List<String> addresses(@Nullable Node node, String type) {
        return Optional.ofNullable(node).map(Node::getStatus).map(NodeStatus::getAddresses).orElse(List.of()).stream()
                .filter(entry -> entry != null && type.equals(entry.getType()) && entry.getAddress() != null)
                .limit(MAX_ADDRESSES_PER_TYPE)
                .flatMap(entry -> IpNetwork.address(entry.getAddress()).stream())
                .map(IpNetwork::addressText)
                .toList();
    }

    /** Returns the pod CIDRs without host bits, the primary one first. */
    public static List<IpNetwork> podCidrs(@Nullable Node node) {
        return Stream.ofNullable(node)
                .flatMap(each -> Stream.ofNullable(each.getSpec()))
                .flatMap(spec -> Stream.concat(
                        Stream.ofNullable(spec.getPodCIDR()),
                        Stream.ofNullable(spec.getPodCIDRs()).flatMap(List::stream)))
                .distinct()
                .flatMap(text -> IpNetwork.cidr(text).stream())
                .map(cidr -> cidr.subnet(0, cidr.prefix()))
                .toList();
    }

    public static Optional<IpNetwork> podCidr(@Nullable Node node, IpFamily family) {
        return podCidrs(node).stream().filter(cidr -> cidr.family() == family).findFirst();
    }
}
