package io.kvorum.servicelb;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class PortAssignmentTest {
    private static final Node TILL = ClusterFixture.node("till", "10.0.0.9");
    private static final Node STORE = ClusterFixture.node("store", "10.0.0.10");

    private static PortAssignment on(List<Node> nodes, EndpointSlice... slices) {
        return new PortAssignment(nodes, List.of(slices), List.of(), ClusterFixture.offer(AddressPool.NONE));
    }

    private static Map<String, String> served(PortAssignment assignment, Service... services) {
        Map<String, String> text = new TreeMap<>();
        assignment
                .serve(List.of(services))
                .forEach((service, outcome) -> text.put(
                        service.getMetadata().getName(),
                        outcome.obstacle().orElseGet(() -> String.join(" ", outcome.addresses()))));
        return text;
    }

    @Test
    void everyReadyNodeContributesItsAddress() {
        Node away = new NodeBuilder(ClusterFixture.node("away", "10.0.0.11"))
                .editStatus()
                .editFirstCondition()
                .withStatus("Unknown")
                .endCondition()
                .endStatus()
                .build();

        assertThat(served(on(List.of(STORE, TILL, away)), ClusterFixture.service("web", 80)))
                .containsEntry("web", "10.0.0.9 10.0.0.10");
    }

    private static PortAssignment withVirtualAddress(EndpointSlice... slices) {
        var offer = new LoadBalancerSettings(Set.of(6443), AddressPool.NONE, List.of("10.0.0.100"), false);
        return new PortAssignment(List.of(server(TILL), server(STORE)), List.of(slices), List.of(), offer);
    }

    private static Node server(Node node) {
        return new NodeBuilder(node)
                .editMetadata()
                .addToLabels("node-role.kubernetes.io/control-plane", "true")
                .endMetadata()
                .build();
    }

    @Test
    void servicesAreAlsoExposedOnTheVirtualIpOfTheControlPlane() {
        assertThat(served(withVirtualAddress(), ClusterFixture.service("web", 80)))
                .containsEntry("web", "10.0.0.9 10.0.0.10 10.0.0.100");
    }

    @Test
    void aLocalServiceGetsTheVirtualIpOnceAllServersHaveItsPods() {
        Service local = new ServiceBuilder(ClusterFixture.service("web", 80))
                .editSpec()
                .withExternalTrafficPolicy("Local")
                .endSpec()
                .build();
        EndpointSlice till = ClusterFixture.endpoints("web", "till");
        assertThat(served(withVirtualAddress(till), local)).containsEntry("web", "10.0.0.9");
        assertThat(served(withVirtualAddress(till, ClusterFixture.endpoints("web", "store")), local))
                .containsEntry("web", "10.0.0.9 10.0.0.10 10.0.0.100");

        Service reached = new ServiceBuilder(local)
                .withNewStatus()
                .withNewLoadBalancer()
                .addNewIngress()
                .withIp("10.0.0.100")
                .endIngress()
                .endLoadBalancer()
                .endStatus()
                .build();
        assertThat(served(withVirtualAddress(till), reached)).containsEntry("web", "10.0.0.9 10.0.0.100");
    }

    @Test
    void aNodesExternalAddressIsPreferred() {
        Node outside = new NodeBuilder(TILL)
                .editStatus()
                .addNewAddress("192.0.2.7", "ExternalIP")
                .endStatus()
                .build();

        assertThat(served(on(List.of(outside)), ClusterFixture.service("web", 80)))
                .containsEntry("web", "192.0.2.7");
    }

    @Test
    void theOlderServiceWinsAPortUnlessTheOtherAlreadyHasIt() {
        Service older = ClusterFixture.service("older", 80);
        Service younger = new ServiceBuilder(ClusterFixture.service("younger", 80))
                .editMetadata()
                .withCreationTimestamp("2026-01-02T00:00:00Z")
                .endMetadata()
                .build();

        assertThat(served(on(List.of(TILL)), younger, older))
                .containsEntry("older", "10.0.0.9")
                .containsEntry("younger", "no load balancer: Service shop/older uses port 80/TCP of node till");

        Service holding = new ServiceBuilder(younger)
                .withNewStatus()
                .withNewLoadBalancer()
                .addNewIngress()
                .withIp("10.0.0.9")
                .endIngress()
                .endLoadBalancer()
                .endStatus()
                .build();
        assertThat(served(on(List.of(TILL)), holding, older)).containsEntry("younger", "10.0.0.9");
    }

    @Test
    void aPodKeepsItsHostPort() {
        PortAssignment assignment = on(List.of(TILL, STORE));
        HostPorts.of(List.of(ClusterFixture.podWithHostPort("proxy", "till", 80)))
                .forEach(assignment::take);

        assertThat(served(assignment, ClusterFixture.service("web", 80))).containsEntry("web", "10.0.0.10");
    }

    @Test
    void aWebServerOnTheHostKeepsItsPort() {
        Node busy = new NodeBuilder(TILL)
                .editMetadata()
                .addToAnnotations("kvorum.io/listening-ports", "TCP/22,TCP/80,UDP/123")
                .endMetadata()
                .build();
        PortAssignment assignment = on(List.of(busy));
        HostPorts.ofNodes(List.of(busy)).forEach(assignment::take);

        assertThat(served(assignment, ClusterFixture.service("web", 80), ClusterFixture.service("time", 123)))
                .containsEntry("web", "no load balancer: a process on the node uses port 80/TCP of node till")
                .containsEntry("time", "10.0.0.9");
    }

    @Test
    void aNodeThatHasNotReportedItsPortsKeepsAllOfThem() {
        Node before = new NodeBuilder(TILL)
                .editMetadata()
                .withAnnotations(Map.of())
                .endMetadata()
                .build();

        assertThat(served(on(List.of(before, STORE)), ClusterFixture.service("web", 80)))
                .containsEntry("web", "10.0.0.10");
    }

    @Test
    void nodePortsAndExternalIpPortsStayWithTheirServices() {
        Service byNodePort = new ServiceBuilder(ClusterFixture.service("shop", 8080))
                .editSpec()
                .withType("NodePort")
                .editFirstPort()
                .withNodePort(80)
                .endPort()
                .endSpec()
                .build();
        Service byAddress = new ServiceBuilder(ClusterFixture.service("scales", 443))
                .editSpec()
                .withType("ClusterIP")
                .withExternalIPs("10.0.0.10")
                .endSpec()
                .build();
        PortAssignment assignment = on(List.of(TILL, STORE));
        HostPorts.ofServices(List.of(byNodePort, byAddress), List.of(TILL, STORE))
                .forEach(assignment::take);

        assertThat(served(assignment, ClusterFixture.service("web", 80), ClusterFixture.service("secure", 443)))
                .containsEntry(
                        "web",
                        "no load balancer: Service shop/shop uses port 80/TCP of node store;"
                                + " Service shop/shop uses port 80/TCP of node till")
                .containsEntry("secure", "10.0.0.9");
    }

    @Test
    void aServiceMayHaveItsOwnPortAsItsNodePort() {
        Service web = new ServiceBuilder(ClusterFixture.service("web", 80))
                .editSpec()
                .editFirstPort()
                .withNodePort(80)
                .endPort()
                .endSpec()
                .build();
        PortAssignment assignment = on(List.of(TILL));
        HostPorts.ofServices(List.of(web), List.of(TILL)).forEach(assignment::take);

        assertThat(served(assignment, web)).containsEntry("web", "10.0.0.9");
    }

    @Test
    void noServiceGetsTheApiServersPort() {
        assertThat(served(on(List.of(TILL)), ClusterFixture.service("web", 6443)))
                .containsEntry(
                        "web", "port 6443/TCP is reserved for access to the nodes; use another port for the Service");
    }

    @Test
    void labelsRestrictServicesToSelectedNodesAndPools() {
        Node first = ClusterFixture.labelled(ClusterFixture.labelled(TILL, "enablelb", "true"), "lbpool", "pool1");
        Node second = ClusterFixture.labelled(ClusterFixture.labelled(STORE, "enablelb", "true"), "lbpool", "pool2");
        Service pooled = new ServiceBuilder(ClusterFixture.service("pooled", 443))
                .editMetadata()
                .addToLabels("svccontroller.k3s.cattle.io/lbpool", "pool2")
                .endMetadata()
                .build();

        assertThat(served(
                        on(List.of(first, second, ClusterFixture.node("plain", "10.0.0.12"))),
                        pooled,
                        ClusterFixture.service("web", 80)))
                .containsEntry("pooled", "10.0.0.10")
                .containsEntry("web", "10.0.0.9 10.0.0.10");
    }

    @Test
    void aTaintExcludesANodeUnlessItOnlyMarksServers() {
        Node server = tainted(TILL, "node-role.kubernetes.io/control-plane");
        Node special = tainted(STORE, "example.com/camera");

        assertThat(served(on(List.of(server, special)), ClusterFixture.service("web", 80)))
                .containsEntry("web", "10.0.0.9");
    }

    private static Node tainted(Node node, String key) {
        return new NodeBuilder(node)
                .editSpec()
                .addNewTaint()
                .withKey(key)
                .withEffect("NoSchedule")
                .endTaint()
                .endSpec()
                .build();
    }

    @Test
    void aLocalServiceKeepsItsPortWhileItsPodsRestart() {
        Service local = new ServiceBuilder(ClusterFixture.service("proxy", 80))
                .editSpec()
                .withExternalTrafficPolicy("Local")
                .endSpec()
                .build();
        Service younger = new ServiceBuilder(ClusterFixture.service("web", 80))
                .editMetadata()
                .withCreationTimestamp("2026-01-02T00:00:00Z")
                .endMetadata()
                .build();

        assertThat(served(on(List.of(TILL)), local, younger))
                .containsEntry("proxy", "no load balancer: no node is eligible for the Service or runs its pods")
                .containsEntry("web", "no load balancer: Service shop/proxy uses port 80/TCP of node till");
    }

    @ParameterizedTest
    @CsvSource({"kube-system, 10.0.0.9 10.0.0.10", "shop, 10.0.0.10"})
    void aSystemServiceThatPrefersLocalPodsIsExposedOnAllNodes(String namespace, String addresses) {
        Service local = new ServiceBuilder(ClusterFixture.service("web", 80))
                .editMetadata()
                .withNamespace(namespace)
                .addToAnnotations("kvorum.io/prefer-local", "true")
                .endMetadata()
                .editSpec()
                .withExternalTrafficPolicy("Local")
                .endSpec()
                .build();
        EndpointSlice endpoints = ClusterFixture.endpoints("web", "store");
        endpoints.getMetadata().setNamespace(namespace);

        assertThat(served(on(List.of(TILL, STORE), endpoints), local)).containsEntry("web", addresses);
    }

    @Test
    void localServiceIsExposedOnTheNodesOfItsPods() {
        Service local = new ServiceBuilder(ClusterFixture.service("web", 80))
                .editSpec()
                .withExternalTrafficPolicy("Local")
                .endSpec()
                .build();

        assertThat(served(on(List.of(TILL, STORE), ClusterFixture.endpoints("web", "store")), local))
                .containsEntry("web", "10.0.0.10");
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "web.example", "10.0.0.1/healthz", "10.0.0.256", "127.0.0.1", "0.0.0.0"})
    void anUnusableNodeAddressIsNotPublished(String address) {
        assertThat(served(on(List.of(TILL, ClusterFixture.node("agent", address))), ClusterFixture.service("web", 80)))
                .containsEntry("web", "10.0.0.9");
    }

    @Test
    void traefikWithoutAddressesPrecedesOlderServicesAndExternalIps() {
        Service traefik = ClusterFixture.service("traefik", 80);
        traefik.getMetadata().setNamespace("kube-system");
        traefik.getMetadata().setCreationTimestamp("2026-02-01T00:00:00Z");
        PortAssignment assignment = on(List.of(TILL, STORE));
        HostPorts.ofServices(
                        List.of(traefik, ClusterFixture.withExternalIp("scales", "10.0.0.9", 80)), List.of(TILL, STORE))
                .forEach(assignment::take);

        assertThat(served(assignment, ClusterFixture.service("web", 80), traefik))
                .containsEntry("traefik", "10.0.0.9 10.0.0.10");
    }

    @Test
    void aNodeNamedAfterTheVirtualIpDoesNotTakeItsPorts() {
        PortAssignment assignment = withVirtualAddress();
        assignment.take(new HostPorts.Taken("10.0.0.100", NodePort.of("TCP", 80), "a process on the node"));

        assertThat(served(assignment, ClusterFixture.service("web", 80)))
                .containsEntry("web", "10.0.0.9 10.0.0.10 10.0.0.100");
    }

    @Test
    void theLabelOfK3sHidesHostPortsOnlyInKubeSystem() {
        Pod pod = ClusterFixture.podWithHostPort("svclb-web", "till", 80);
        pod.getMetadata().setLabels(Map.of("svccontroller.k3s.cattle.io/svcname", "web"));
        assertThat(HostPorts.of(List.of(pod))).hasSize(1);

        pod.getMetadata().setNamespace("kube-system");
        assertThat(HostPorts.of(List.of(pod))).isEmpty();
    }
}
