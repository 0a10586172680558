package io.kvorum.servicelb;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.informer.Informers;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class NodeAddressesTest {
    private static final InetAddress FREE = InetAddress.ofLiteral("10.0.0.100");
    private static final InetAddress OF_SERVER = InetAddress.ofLiteral("10.0.0.5");
    private static final InetAddress OF_SERVER_TOO = InetAddress.ofLiteral("fd00::5");

    @Test
    void onlyTheAddressOfAServerIsNotClaimed() throws InterruptedException {
        var server = new MemoryApi(InstantSource.system());
        try (KubernetesClient client = Clients.inProcess(server, List.of());
                var informers = new Informers(client)) {
            var isTold = new AtomicBoolean();
            var nodes = new NodeAddresses(informers, () -> isTold.set(true));
            assertThat(nodes.without(List.of(FREE))).isEmpty();

            assertThat(informers.start(Duration.ofSeconds(20))).isTrue();
            eventually(() -> assertThat(isTold).as("told that no node has them").isTrue());
            List<InetAddress> all = List.of(FREE, OF_SERVER, OF_SERVER_TOO);
            assertThat(nodes.without(all)).isEqualTo(all);

            new ObjectApi(client).create(ClusterFixture.node("agent", "10.0.0.100"));
            new ObjectApi(client)
                    .create(new NodeBuilder()
                            .withNewMetadata()
                            .withName("server")
                            .addToLabels("node-role.kubernetes.io/control-plane", "true")
                            .endMetadata()
                            .withNewStatus()
                            .addNewAddress("10.0.0.5", "InternalIP")
                            .addNewAddress("fd00::5", "InternalIP")
                            .addNewAddress("server", "Hostname")
                            .endStatus()
                            .build());
            eventually(() -> assertThat(nodes.without(all)).containsExactly(FREE));
        } finally {
            server.shutDown();
        }
    }
}
