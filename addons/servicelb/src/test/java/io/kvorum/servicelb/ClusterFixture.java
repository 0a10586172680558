package io.kvorum.servicelb;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.util.List;
import java.util.Set;

/** Test fixtures: the nodes, Services and pods of a small cluster. */
final class ClusterFixture {
    static final AddressPool POOL = AddressPool.of(List.of("10.0.0.200-10.0.0.201"));
    static final LoadBalancerSettings OFFER = offer(POOL);

    private ClusterFixture() {}

    static LoadBalancerSettings offer(AddressPool pool) {
        return new LoadBalancerSettings(Set.of(6443), pool, List.of(), true);
    }

    static Namespace namespace() {
        return new NamespaceBuilder()
                .withNewMetadata()
                .withName("shop")
                .endMetadata()
                .build();
    }

    static Node node(String name, String address) {
        return new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .addToAnnotations("kvorum.io/listening-ports", "")
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus("True")
                .endCondition()
                .addNewAddress(address, "InternalIP")
                .endStatus()
                .build();
    }

    static Node labelled(Node node, String label, String value) {
        return new NodeBuilder(node)
                .editMetadata()
                .addToLabels("svccontroller.k3s.cattle.io/" + label, value)
                .endMetadata()
                .build();
    }

    static Service service(String name, int port) {
        return new ServiceBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName(name)
                .withCreationTimestamp("2026-01-01T00:00:00Z")
                .endMetadata()
                .withNewSpec()
                .withType("LoadBalancer")
                .addNewPort()
                .withPort(port)
                .endPort()
                .endSpec()
                .build();
    }

    static Pod podWithHostPort(String name, String node, int port) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withNodeName(node)
                .addNewContainer()
                .withName("web")
                .addNewPort()
                .withContainerPort(port)
                .withHostPort(port)
                .endPort()
                .endContainer()
                .endSpec()
                .build();
    }

    static EndpointSlice endpoints(String service, String node) {
        return new EndpointSliceBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName(service + "-1")
                .addToLabels("kubernetes.io/service-name", service)
                .endMetadata()
                .withAddressType("IPv4")
                .addNewEndpoint()
                .withAddresses("10.42.0.5")
                .withNodeName(node)
                .withNewConditions()
                .withReady(true)
                .endConditions()
                .endEndpoint()
                .build();
    }

    static Node server(String name, String address) {
        return node(name, address)
                .edit()
                .editMetadata()
                .addToLabels("node-role.kubernetes.io/control-plane", "true")
                .endMetadata()
                .build();
    }

    static Service withExternalIp(String name, String address, int port) {
        return service(name, port)
                .edit()
                .editSpec()
                .withType("ClusterIP")
                .withExternalIPs(address)
                .endSpec()
                .build();
    }
}
