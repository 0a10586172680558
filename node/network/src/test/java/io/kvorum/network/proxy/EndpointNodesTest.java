package io.kvorum.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EndpointNodesTest {
    private static final EndpointNodes NODES = new EndpointNodes(
            "h1", List.of(node("h1", "10.0.0.1"), node("h2", "10.0.0.2"), node("h3", "fd00::3"), node("h4", "new")));

    private static Node node(String name, String address) {
        return new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewStatus()
                .addNewAddress(name, "Hostname")
                .addNewAddress(address, "InternalIP")
                .withNewDaemonEndpoints()
                .withNewKubeletEndpoint(10250)
                .endDaemonEndpoints()
                .endStatus()
                .build();
    }

    private static Endpoint endpoint(String address) {
        return new EndpointBuilder().withAddresses(address).build();
    }

    private static EndpointSlice on(String... nodes) {
        return new EndpointSliceBuilder()
                .withEndpoints(List.of(nodes).stream()
                        .map(node -> new EndpointBuilder(endpoint("10.42.0.5"))
                                .withNodeName(node)
                                .build())
                        .toList())
                .build();
    }

    @Test
    void otherNodesWithEndpointsAreProbedAtTheirKubeletPorts() {
        assertThat(NODES.others(List.of(on("h1", "h2"), on("h4", "gone"))))
                .containsOnlyKeys("h2")
                .containsValue(new InetSocketAddress(InetAddress.ofLiteral("10.0.0.2"), 10250));
        assertThat(NODES.others(List.of(on("h3"))))
                .containsValue(new InetSocketAddress(InetAddress.ofLiteral("fd00::3"), 10250));
    }

    @Test
    void aKubeletPortOutOfRangeIsReplacedByTheDefault() {
        Node node = node("h2", "10.0.0.2");
        node.getStatus().getDaemonEndpoints().getKubeletEndpoint().setPort(70_000);

        assertThat(EndpointNodes.kubelet(node).map(InetSocketAddress::getPort)).contains(10250);
    }

    @Test
    void anInternalIpWithoutAnAddressIsIgnored() {
        Node node = node("h2", "10.0.0.2");
        node.getStatus().getAddresses().getLast().setAddress(null);

        assertThat(EndpointNodes.kubelet(node)).isEmpty();
    }

    /** The endpoints of the Service kubernetes have no node name. */
    @Test
    void anEndpointIsMatchedByAddressOnlyToAServer() {
        Node server = node("h2", "10.0.0.2");
        server.getMetadata().setLabels(Map.of("node-role.kubernetes.io/control-plane", "true"));
        var nodes = new EndpointNodes("h1", List.of(server, node("h3", "10.0.0.2"), node("h4", "10.9.9.9")));

        assertThat(nodes.of(endpoint("10.0.0.2"))).contains("h2");
        assertThat(nodes.of(endpoint("10.9.9.9"))).isEmpty();
    }
}
