package io.kvorum.servicelb;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.informer.Informers;
import io.kvorum.http.Exchange;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A server becomes the leader of a cluster whose Services already have addresses. */
@Timeout(60)
class NewLeaderTest {
    private final MemoryApi server = new MemoryApi(InstantSource.system());
    private final CountDownLatch written = new CountDownLatch(1);
    private final AtomicBoolean isWrittenTooEarly = new AtomicBoolean();

    /** Lists the nodes last, and notices a status that is written without them. */
    private void answer(Exchange exchange) throws IOException {
        if (exchange.method().equals("PUT")) {
            written.countDown();
        } else if (exchange.path().equals("/api/v1/nodes") && !exchange.query().flag("watch")) {
            try {
                isWrittenTooEarly.set(written.await(1, TimeUnit.SECONDS));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        server.handle(exchange);
    }

    @Test
    void servicesKeepTheirAddressesUntilTheNodesAreKnown() throws InterruptedException {
        try (KubernetesClient people = Clients.inProcess(server, List.of())) {
            var api = new ObjectApi(people);
            api.create(ClusterFixture.namespace());
            api.create(ClusterFixture.node("till", "10.0.0.9"));
            api.create(new ServiceBuilder(ClusterFixture.service("web", 80))
                    .withNewStatus()
                    .withNewLoadBalancer()
                    .addNewIngress()
                    .withIp("10.0.0.9")
                    .endIngress()
                    .endLoadBalancer()
                    .endStatus()
                    .build());
        }

        try (KubernetesClient client = Clients.inProcess(this::answer, List.of());
                var informers = new Informers(client);
                var balancer = new ServiceLoadBalancer(
                        client, informers, ClusterFixture.OFFER, "test", InstantSource.system())) {
            balancer.start();
            assertThat(informers.start(Duration.ofSeconds(20))).isTrue();
        } finally {
            server.shutDown();
        }

        assertThat(isWrittenTooEarly).isFalse();
    }
}
