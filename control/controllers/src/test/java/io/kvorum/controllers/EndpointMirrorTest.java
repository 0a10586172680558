package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static io.kvorum.controllers.TestCluster.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.EndpointsBuilder;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.kvorum.client.ObjectApi;
import java.util.List;
import org.junit.jupiter.api.Test;

class EndpointMirrorTest {
    @Test
    void manualEndpointsAreMirrored() {
        try (TestCluster cluster = new TestCluster()) {
            ObjectApi api = cluster.api;
            api.create(new ServiceBuilder()
                    .withNewMetadata()
                    .withNamespace("default")
                    .withName("db")
                    .endMetadata()
                    .withNewSpec()
                    .addNewPort()
                    .withPort(5432)
                    .endPort()
                    .endSpec()
                    .build());
            api.create(endpoints("192.0.2.1"));
            eventually(() -> assertThat(addresses(cluster)).containsExactly("192.0.2.1"));
            api.change(
                    Endpoints.class,
                    key("db"),
                    live -> new EndpointsBuilder(live)
                            .withSubsets(endpoints("192.0.2.2").getSubsets())
                            .build());
            eventually(() -> assertThat(addresses(cluster)).containsExactly("192.0.2.2"));
            api.delete(api.find(Endpoints.class, key("db")).orElseThrow(), ObjectApi.Dependents.BACKGROUND);
            eventually(() -> assertThat(addresses(cluster)).isEmpty());
        }
    }

    private static Endpoints endpoints(String address) {
        return new EndpointsBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("db")
                .endMetadata()
                .addNewSubset()
                .addNewAddress()
                .withIp(address)
                .endAddress()
                .endSubset()
                .build();
    }

    private static List<String> addresses(TestCluster cluster) {
        return cluster.client.discovery().v1().endpointSlices().inNamespace("default").list().getItems().stream()
                .flatMap(slice -> slice.getEndpoints().stream())
                .flatMap(endpoint -> endpoint.getAddresses().stream())
                .toList();
    }
}
