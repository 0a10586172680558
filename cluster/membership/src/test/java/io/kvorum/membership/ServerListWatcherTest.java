package io.kvorum.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.kvorum.serverconnection.balancer.ServerAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerListWatcherTest {
    private static EndpointSlice slice(String name, String address) {
        return new EndpointSliceBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .addToLabels("kubernetes.io/service-name", "kubernetes")
                .endMetadata()
                .addNewEndpoint()
                .withAddresses(address)
                .endEndpoint()
                .addNewPort()
                .withPort(6443)
                .endPort()
                .build();
    }

    @Test
    void onlyTheSliceOfTheApiServersCounts() {
        assertThat(ServerListWatcher.servers(List.of(slice("forged", "192.0.2.7"), slice("kubernetes", "10.0.0.1"))))
                .containsExactly(new ServerAddress("10.0.0.1", 6443));
    }
}
