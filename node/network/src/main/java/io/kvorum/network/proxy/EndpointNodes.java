package io.kvorum.network.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.network.RuleValues;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The nodes that host Service endpoints, and the addresses for checking their reachability. Pure. */
final class EndpointNodes {
    private static final int USUAL_KUBELET_PORT = 10250;

    private final String ownNode;
    private final SortedMap<String, InetSocketAddress> kubelets = new TreeMap<>();
    private final Map<String, String> serversByAddress = new HashMap<>();

    EndpointNodes(String ownNode, List<Node> nodes) {
        this.ownNode = ownNode;
        for (Node node : nodes) {
            kubelet(node).ifPresent(kubelet -> {
                String name = node.getMetadata().getName();
                kubelets.put(name, kubelet);
                if (NodeClaims.isServer(node)) {
                    NodeClaims.addresses(node).forEach(address -> serversByAddress.put(address, name));
                }
            });
        }
    }

    /** The kubelet's address; empty until the Node reports it. */
    static Optional<InetSocketAddress> kubelet(@Nullable Node node) {
        Optional<NodeStatus> status = Optional.ofNullable(node).map(Node::getStatus);
        int port = status.map(NodeStatus::getDaemonEndpoints)
                .map(daemons -> daemons.getKubeletEndpoint())
                .map(kubelet -> kubelet.getPort())
                .filter(RuleValues::isPort)
                .orElse(USUAL_KUBELET_PORT);
        return NodeClaims.addresses(node, "InternalIP").stream()
                .findFirst()
                .map(address -> new InetSocketAddress(InetAddress.ofLiteral(address), port));
    }

    /** The name and the addresses by which endpoints may refer to a node. Empty until it has an address. */
    static List<String> references(@Nullable Node node) {
        return node == null
                ? List.of()
                : kubelet(node)
                        .map(_ -> Stream.concat(
                                        Stream.of(node.getMetadata().getName()), NodeClaims.addresses(node).stream())
                                .distinct()
                                .toList())
                        .orElse(List.of());
    }

    /** The names or addresses by which the endpoints of a slice refer to their nodes. */
    static List<String> references(EndpointSlice slice) {
        return Stream.ofNullable(slice.getEndpoints())
                .flatMap(List::stream)
                .flatMap(endpoint -> endpoint.getNodeName() == null
                        ? endpoint.getAddresses().stream()
                        : Stream.of(endpoint.getNodeName()))
                .distinct()
                .toList();
    }

    Map<String, String> serversByAddress() {
        return Map.copyOf(serversByAddress);
    }

    /** API server endpoints have no node name, so they are matched by address. An agent could report any address. */
    Optional<String> of(Endpoint endpoint) {
        return Optional.ofNullable(endpoint.getNodeName())
                .or(() -> endpoint.getAddresses().stream()
                        .map(serversByAddress::get)
                        .flatMap(Stream::ofNullable)
                        .findFirst());
    }

    boolean isLocal(Endpoint endpoint) {
        return of(endpoint).filter(ownNode::equals).isPresent();
    }

    /** The other nodes that host Service endpoints, with the address to probe. */
    SortedMap<String, InetSocketAddress> others(List<EndpointSlice> slices) {
        Set<String> names = new HashSet<>();
        for (EndpointSlice slice : slices) {
            for (Endpoint endpoint : Objects.requireNonNullElse(slice.getEndpoints(), List.<Endpoint>of())) {
                of(endpoint).ifPresent(names::add);
            }
        }
        SortedMap<String, InetSocketAddress> others = new TreeMap<>(kubelets);
        others.keySet().retainAll(names);
        others.remove(ownNode);
        return others;
    }
}
