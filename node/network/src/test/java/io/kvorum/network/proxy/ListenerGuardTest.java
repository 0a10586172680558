package io.kvorum.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.LoadBalancerIngressBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.AgentAddresses;
import io.kvorum.client.objects.LoadBalancerPorts;
import io.kvorum.replication.NodeStorage;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of the node 10.0.0.9, with the server 10.0.0.1:7443, the virtual IP 10.0.0.100 and the load balancer 192.0.2.1:443. */
class ListenerGuardTest {
    private static final ProxyConfig CONFIG = new ProxyConfig(
            "till",
            "10.0.0.9",
            List.of(),
            "10.42.0.0/16",
            "10.43.0.0/16",
            new ControlPlaneAccess(List.of(), List.of("10.0.0.100"), List.of()),
            Optional::empty,
            true,
            ProxyOptions.NONE);

    private final Map<String, Node> nodes = new HashMap<>();
    private final List<Service> services = new ArrayList<>();
    private final List<EndpointSlice> slices = new ArrayList<>();

    private static EndpointSlice apiServers(String namespace) {
        return new EndpointSliceBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .addToLabels("kubernetes.io/service-name", "web")
                .endMetadata()
                .withAddressType("IPv4")
                .addNewEndpoint()
                .withAddresses("10.0.0.1")
                .endEndpoint()
                .addNewPort()
                .withPort(7443)
                .endPort()
                .build();
    }

    private void node(String address, String balancerPorts) {
        nodes.put(
                address,
                new NodeBuilder()
                        .withNewMetadata()
                        .addToAnnotations(LoadBalancerPorts.ANNOTATION, balancerPorts)
                        .endMetadata()
                        .build());
    }

    private Service service(String namespace, int port, String... balancers) {
        Service service = new ServiceBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName("web")
                .endMetadata()
                .withNewSpec()
                .withClusterIP("10.96.0." + (services.size() + 1))
                .addNewPort()
                .withPort(port)
                .endPort()
                .endSpec()
                .withNewStatus()
                .withNewLoadBalancer()
                .withIngress(Stream.of(balancers)
                        .map(address ->
                                new LoadBalancerIngressBuilder().withIp(address).build())
                        .toList())
                .endLoadBalancer()
                .endStatus()
                .build();
        services.add(service);
        return service;
    }

    private ListenerGuard guard() {
        return new ListenerGuard(
                CONFIG,
                Optional.of(apiServers("default")),
                ResolvedEndpoints.resolve(InetSocketAddress.createUnresolved("192.0.2.1", 443)),
                nodes.get("10.0.0.9"),
                address -> Stream.ofNullable(nodes.get(address)).toList());
    }

    private List<ServicePortRules> rules(ListenerGuard guard) {
        return guard.filter(
                services, new ServiceTable(CONFIG, Optional.empty(), _ -> true).rules(services, slices, _ -> {}));
    }

    private ServicePortRules.Outside outside(Service service) {
        return rules(guard()).stream()
                .filter(rule -> rule.service().equals(ObjectKey.of(service)))
                .findFirst()
                .orElseThrow()
                .outside();
    }

    @ParameterizedTest
    @CsvSource({"TCP,7443", "TCP,6444", "TCP,9345", "TCP,2379", "TCP,2380", "TCP,10250", "UDP,8472"})
    void noFieldCoversAControlPlanePort(String protocol, int port) {
        node("10.0.0.2", "");
        Service service = service("shop", port, "10.0.0.1", "10.0.0.2", "10.0.0.9", "10.0.0.100", "10.0.0.200");
        service.getSpec().setExternalIPs(List.of("10.0.0.1", "10.0.0.9", "10.0.0.77"));
        service.getSpec().getPorts().getFirst().setProtocol(protocol);
        service.getSpec().getPorts().getFirst().setNodePort(port);

        assertThat(outside(service))
                .isEqualTo(new ServicePortRules.Outside(
                        Optional.empty(), List.of(), List.of("10.0.0.200"), List.of(), false));
    }

    @Test
    void replicationPortsAreReservedOnlyInAClusterWithReplicatedVolumes() {
        node("10.0.0.9", "");
        Service service = service("shop", 17_999, "10.0.0.9");
        assertThat(outside(service).balancerAddresses()).containsExactly("10.0.0.9");

        nodes.get("10.0.0.9").getMetadata().getAnnotations().put(NodeStorage.CHECKSUM, "any");

        assertThat(outside(service).balancerAddresses()).isEmpty();
    }

    @Test
    void aHealthCheckDoesNotListenOnAControlPlanePort() {
        var check = new HealthCheck("shop", "web", 0);

        assertThat(guard().filter(new TreeMap<>(Map.of(7443, check, 30000, check))))
                .containsOnlyKeys(30000);
    }

    @Test
    void theServerAddressOfThisNodeLeadsOnlyToServers() {
        Service service = service("shop", 443, "192.0.2.1");
        assertThat(outside(service).balancerAddresses()).isEmpty();

        slices.add(apiServers("shop"));
        assertThat(outside(service).balancerAddresses()).containsExactly("192.0.2.1");
    }

    @ParameterizedTest
    @CsvSource({
        "10.43.0.1,443,false",
        "10.96.0.1,81,false",
        "10.42.1.5,81,false",
        "192.0.2.1,443,false",
        "10.0.0.200,81,false",
        "10.0.0.2,30081,false",
        "10.0.0.9,80,false",
        "10.0.0.2,80,false",
        "10.0.0.100,80,false",
        "10.0.0.9,8080,true",
        "10.0.0.2,8080,true",
        "192.0.2.7,80,true"
    })
    void anExternalIpGetsOnlyAFreePort(String address, int port, boolean isFree) {
        node("10.0.0.9", "TCP/80");
        node("10.0.0.2", "TCP/80");
        service("store", 81, "10.0.0.200").getSpec().getPorts().getFirst().setNodePort(30081);
        Service tenant = service("shop", port);
        tenant.getSpec().setExternalIPs(List.of(address));
        ListenerGuard guard = guard();

        assertThat(rules(guard).getFirst().outside().externalAddresses()).hasSize(isFree ? 1 : 0);
        assertThat(guard.rejections().keySet()).isEqualTo(isFree ? Set.of() : Set.of(ObjectKey.of(tenant)));
    }

    @Test
    void traefikPrecedesAStaleStatusAndANodePort() {
        node("10.0.0.9", "TCP/80");
        Service tenant = service("a", 80, "10.0.0.9");
        tenant.getSpec().getPorts().getFirst().setNodePort(80);
        Service traefik = service("kube-system", 80, "10.0.0.9");

        assertThat(outside(tenant).isEmpty()).isTrue();
        assertThat(outside(traefik).balancerAddresses()).containsExactly("10.0.0.9");
    }

    @Test
    void aPortThatServiceLbHasOmittedStaysWithTheProcessOfTheNode() {
        Service service = service("shop", 80, "10.0.0.9");
        service.getSpec()
                .getPorts()
                .add(new ServicePortBuilder().withName("ssh").withPort(22).build());
        node("10.0.0.9", "TCP/80");

        assertThat(rules(guard()))
                .filteredOn(rule -> !rule.outside().balancerAddresses().isEmpty())
                .extracting(ServicePortRules::port)
                .containsExactly(80);
    }

    @Test
    void anAgentsAddressIsServedOnlyByANodeThatHasItAndThePort() {
        Service service = service("shop", 80, "10.0.0.1", "10.0.0.9", "192.0.2.7");
        service.getStatus()
                .setConditions(AgentAddresses.conditionsWith(service, Set.of("10.0.0.9", "192.0.2.7"), Instant.EPOCH));
        assertThat(outside(service).balancerAddresses()).containsExactly("10.0.0.1");

        node("10.0.0.9", "TCP/80");
        assertThat(outside(service).balancerAddresses()).containsExactly("10.0.0.1", "10.0.0.9");

        nodes.computeIfPresent(
                "10.0.0.9",
                (_, own) -> own.edit()
                        .withNewStatus()
                        .addNewAddress("192.0.2.7", "ExternalIP")
                        .endStatus()
                        .build());
        assertThat(outside(service).balancerAddresses()).contains("192.0.2.7");
    }

    @Test
    void aLoadBalancerAddressMayBeInThePodCidrButNotAClusterIp() {
        assertThat(outside(service("shop", 80, "10.42.200.1", "10.96.0.1")).balancerAddresses())
                .containsExactly("10.42.200.1");
    }
}
