package io.kvorum.servicelb;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.LoadBalancerPorts;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ServiceLoadBalancerTest {
    private static final ObjectKey WEB = new ObjectKey("shop", "web");

    private final MemoryApi server = new MemoryApi(InstantSource.system());
    private final KubernetesClient client = Clients.inProcess(server, List.of());
    private final ObjectApi api = new ObjectApi(client);
    private final Informers informers = new Informers(client);
    private final ServiceLoadBalancer balancer =
            new ServiceLoadBalancer(client, informers, ClusterFixture.OFFER, "test", InstantSource.system());

    @BeforeEach
    void start() throws InterruptedException {
        api.create(ClusterFixture.namespace());
        balancer.start();
        assertThat(informers.start(Duration.ofSeconds(20))).isTrue();
    }

    @AfterEach
    void close() {
        balancer.close();
        informers.close();
        client.close();
        server.shutDown();
    }

    private List<String> addresses() {
        return api
                .find(Service.class, WEB)
                .flatMap(service -> Optional.ofNullable(service.getStatus()))
                .flatMap(status -> Optional.ofNullable(status.getLoadBalancer()))
                .flatMap(each -> Optional.ofNullable(each.getIngress()))
                .orElse(List.of())
                .stream()
                .map(LoadBalancerIngress::getIp)
                .toList();
    }

    @Test
    void serviceHasNodeAddressesWhileItsTypeIsLoadBalancer() {
        api.create(ClusterFixture.service("web", 80));
        api.create(ClusterFixture.node("till", "10.0.0.9"));
        eventually(() -> assertThat(addresses()).containsExactly("10.0.0.9"));

        api.create(ClusterFixture.node("store", "10.0.0.10"));
        eventually(() -> assertThat(addresses()).containsExactly("10.0.0.9", "10.0.0.10"));

        api.change(
                Service.class,
                WEB,
                service -> new ServiceBuilder(service)
                        .editSpec()
                        .withType("ClusterIP")
                        .endSpec()
                        .build());
        eventually(() -> assertThat(addresses()).isEmpty());
    }

    @Test
    void anotherLoadBalancerControllerIsNotOverwritten() {
        api.create(ClusterFixture.node("till", "10.0.0.9"));
        api.create(ClusterFixture.service("web", 80));
        eventually(() -> assertThat(addresses()).containsExactly("10.0.0.9"));

        api.changeStatus(
                Service.class,
                WEB,
                service -> new ServiceBuilder(service)
                        .editStatus()
                        .editLoadBalancer()
                        .editFirstIngress()
                        .withIp("192.0.2.50")
                        .endIngress()
                        .endLoadBalancer()
                        .endStatus()
                        .build());

        eventually(
                () -> assertThat(client.v1().events().inNamespace("shop").list().getItems())
                        .extracting(Event::getMessage)
                        .contains("another load balancer assigned 192.0.2.50; start the servers with --disable"
                                + " servicelb"));
        assertThat(addresses()).containsExactly("192.0.2.50");
    }

    @Test
    void disablingServiceLbRemovesItsAddresses() {
        api.create(ClusterFixture.node("till", "10.0.0.9"));
        api.create(ClusterFixture.service("web", 80));
        eventually(() -> assertThat(addresses()).containsExactly("10.0.0.9"));
        balancer.close();

        try (var _ = PortReservations.startRelease(client)) {
            eventually(() -> assertThat(addresses()).isEmpty());
        }
    }

    @Test
    void eventNamesWhatAlreadyUsesThePort() {
        api.create(ClusterFixture.node("till", "10.0.0.9"));
        api.create(ClusterFixture.podWithHostPort("proxy", "till", 80));
        eventually(() -> assertThat(informers.of(Pod.class).all()).hasSize(1));
        api.create(ClusterFixture.service("web", 80));

        eventually(
                () -> assertThat(client.v1().events().inNamespace("shop").list().getItems())
                        .extracting(Event::getMessage)
                        .contains("no load balancer: pod shop/proxy uses port 80/TCP of node till"));
        assertThat(addresses()).isEmpty();
    }

    private Set<String> reservedPorts() {
        return LoadBalancerPorts.of(
                api.find(Node.class, ObjectKey.ofCluster("till")).orElseThrow());
    }

    @Test
    void aServiceKeepsItsPortAgainstALaterPodUntilItIsDeleted() {
        api.create(ClusterFixture.node("till", "10.0.0.9"));
        Service web = api.create(ClusterFixture.service("web", 80));
        eventually(() -> assertThat(reservedPorts()).containsExactly("TCP/80"));
        eventually(() -> assertThat(addresses()).containsExactly("10.0.0.9"));

        api.create(ClusterFixture.podWithHostPort("late", "till", 80));
        eventually(() -> assertThat(informers.of(Pod.class).all()).hasSize(1));
        api.create(ClusterFixture.node("store", "10.0.0.10"));
        eventually(() -> assertThat(addresses()).containsExactly("10.0.0.9", "10.0.0.10"));

        api.delete(web, ObjectApi.Dependents.BACKGROUND);
        eventually(() -> assertThat(reservedPorts()).isEmpty());
    }

    private List<String> addresses(Service service) {
        return PortAssignment.addresses(
                api.find(Service.class, ObjectKey.of(service)).orElseThrow());
    }

    @ParameterizedTest
    @ValueSource(strings = {"TCP/x", "TCP/", "TCP/99999999999", "TCP/80"})
    void listeningPortsAffectOnlyTheirNode(String ports) {
        Node agent = ClusterFixture.node("agent", "10.0.0.10");
        agent.getMetadata().getAnnotations().put("kvorum.io/listening-ports", ports);
        api.create(agent);
        api.create(ClusterFixture.node("till", "10.0.0.9"));
        api.create(ClusterFixture.service("web", 80));

        eventually(() -> assertThat(addresses()).containsExactly("10.0.0.9"));
    }

    @Test
    void aServiceKeepsItsPortsAgainstALaterProcessAndWhenAPortOfAProcessIsAdded() {
        Node till = api.create(ClusterFixture.node("till", "10.0.0.9"));
        api.create(ClusterFixture.service("web", 80));
        eventually(() -> assertThat(addresses()).containsExactly("10.0.0.9"));

        api.mergePatch(
                Node.class,
                ObjectKey.of(till),
                "{\"metadata\":{\"annotations\":{\"kvorum.io/listening-ports\":\"TCP/22,TCP/80\"}}}");
        api.create(ClusterFixture.node("office", "10.0.0.10"));
        eventually(() -> assertThat(addresses()).containsExactly("10.0.0.9", "10.0.0.10"));
        api.mergePatch(Service.class, WEB, "{\"spec\":{\"ports\":[{\"port\":80},{\"port\":22},{\"port\":443}]}}");

        eventually(() -> assertThat(LoadBalancerPorts.of(
                        api.find(Node.class, ObjectKey.of(till)).orElseThrow()))
                .containsExactlyInAnyOrder(LoadBalancerPorts.entry("TCP", 80), LoadBalancerPorts.entry("TCP", 443)));
        assertThat(addresses()).containsExactly("10.0.0.9", "10.0.0.10");
    }

    @Test
    void aServiceKeepsItsPortWhenAnOlderServiceIsChangedToIt() {
        api.create(ClusterFixture.node("till", "10.0.0.9"));
        Service older = api.create(ClusterFixture.service("older", 81));
        api.create(ClusterFixture.service("web", 80));
        eventually(() -> assertThat(addresses(older)).isNotEmpty().isEqualTo(addresses()));

        api.mergePatch(Service.class, ObjectKey.of(older), "{\"spec\":{\"ports\":[{\"port\":80}]}}");

        eventually(() -> assertThat(addresses(older)).isEmpty());
        assertThat(addresses()).containsExactly("10.0.0.9");
    }

    @Test
    void aServiceKeepsItsPortAgainstALaterExternalIp() {
        api.create(ClusterFixture.node("till", "10.0.0.9"));
        api.create(ClusterFixture.service("web", 80));
        eventually(() -> assertThat(addresses()).containsExactly("10.0.0.9"));

        api.create(ClusterFixture.withExternalIp("late", "10.0.0.9", 80));
        eventually(() -> assertThat(informers.of(Service.class).all()).hasSize(2));
        api.create(ClusterFixture.node("store", "10.0.0.10"));

        eventually(() -> assertThat(addresses()).containsExactly("10.0.0.9", "10.0.0.10"));
    }

    @Test
    void theStatusNamesTheAddressesThatOnlyAgentsReport() {
        api.create(ClusterFixture.server("till", "10.0.0.9"));
        api.create(ClusterFixture.node("copy", "10.0.0.9"));
        api.create(ClusterFixture.node("store", "192.0.2.7"));
        api.create(ClusterFixture.service("web", 80));

        eventually(() -> assertThat(addresses()).containsExactly("10.0.0.9", "192.0.2.7"));
        assertThat(api.find(Service.class, WEB).orElseThrow().getStatus().getConditions())
                .extracting(Condition::getMessage)
                .containsExactly("192.0.2.7");
    }
}
