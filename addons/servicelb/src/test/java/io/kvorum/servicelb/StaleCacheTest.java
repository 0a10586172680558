package io.kvorum.servicelb;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.LoadBalancerPorts;
import io.kvorum.http.Exchange;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The watch of Services lags behind the controller's own write. */
@Timeout(60)
class StaleCacheTest {
    private final MemoryApi server = new MemoryApi(InstantSource.system());
    private final CompletableFuture<Void> watchResumed = new CompletableFuture<>();

    private void handle(Exchange exchange) throws IOException {
        if (exchange.path().equals("/api/v1/services") && exchange.query().flag("watch")) {
            watchResumed.join();
        }
        server.handle(exchange);
    }

    @Test
    void statusIsNotWrittenAgainUntilTheCacheHasTheLastWrite() throws InterruptedException {
        try (KubernetesClient client = Clients.inProcess(this::handle, List.of());
                var informers = new Informers(client);
                var balancer = new ServiceLoadBalancer(
                        client, informers, ClusterFixture.OFFER, "test", InstantSource.system())) {
            var api = new ObjectApi(client);
            api.create(ClusterFixture.namespace());
            api.create(ClusterFixture.service("web", 80));
            api.create(ClusterFixture.node("first", "10.0.0.1"));
            balancer.start();
            assertThat(informers.start(Duration.ofSeconds(20))).isTrue();
            eventually(() -> assertThat(addresses(api)).containsExactly("10.0.0.1"));

            addNode(api, "second", "10.0.0.2");
            // The assignment for the second node has ended when that for the third begins.
            addNode(api, "third", "10.0.0.3");
            List<String> whileStale = addresses(api);
            watchResumed.complete(null);

            assertThat(whileStale).containsExactly("10.0.0.1");
            eventually(() -> assertThat(addresses(api)).containsExactly("10.0.0.1", "10.0.0.2", "10.0.0.3"));
        } finally {
            watchResumed.complete(null);
            server.shutDown();
        }
    }

    private static void addNode(ObjectApi api, String name, String address) {
        api.create(ClusterFixture.node(name, address));
        eventually(() -> assertThat(LoadBalancerPorts.of(
                        api.find(Node.class, ObjectKey.ofCluster(name)).orElseThrow()))
                .isNotEmpty());
    }

    private static List<String> addresses(ObjectApi api) {
        return PortAssignment.addresses(
                api.find(Service.class, new ObjectKey("shop", "web")).orElseThrow());
    }
}
