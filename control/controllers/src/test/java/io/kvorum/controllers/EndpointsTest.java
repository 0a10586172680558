package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static io.kvorum.controllers.TestCluster.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class EndpointsTest {
    @AutoClose("shutdownNow")
    private final ScheduledExecutorService heartbeats = Executors.newSingleThreadScheduledExecutor();

    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void endpointsListReadyPodsWithTheirNamedPorts() {
        cluster.readyNode(FakeNode.NAME); // slices omit the pods of a node that does not exist
        var _ = heartbeats.scheduleWithFixedDelay(this::heartbeat, 0, 100, TimeUnit.MILLISECONDS);
        api.create(service("web"));
        api.create(cluster.deployment("web", 2, "image:1"));
        eventually(() -> {
            Endpoints endpoints = api.find(Endpoints.class, key("web")).orElseThrow();
            assertThat(endpoints.getSubsets()).hasSize(1);
            assertThat(endpoints.getSubsets().getFirst().getAddresses()).hasSize(2);
            assertThat(endpoints.getSubsets().getFirst().getPorts().getFirst().getPort())
                    .isEqualTo(8080);
            assertThat(slices()).hasSize(1);
            assertThat(slices().getFirst().getEndpoints())
                    .hasSize(2)
                    .allMatch(endpoint -> endpoint.getConditions().getReady());
        });
        api.create(new PodBuilder(cluster.pod("unready", Map.of("app", "web")))
                .editSpec()
                .editFirstContainer()
                .withImage("unready:1")
                .endContainer()
                .endSpec()
                .build());
        eventually(() -> {
            Endpoints endpoints = api.find(Endpoints.class, key("web")).orElseThrow();
            assertThat(endpoints.getSubsets().getFirst().getNotReadyAddresses()).hasSize(1);
            assertThat(slices().getFirst().getEndpoints())
                    .filteredOn(endpoint -> !endpoint.getConditions().getReady())
                    .hasSize(1);
        });
        api.delete(api.find(Service.class, key("web")).orElseThrow(), ObjectApi.Dependents.BACKGROUND);
        eventually(() -> {
            assertThat(slices()).isEmpty();
            assertThat(api.find(Endpoints.class, key("web"))).isEmpty();
        });
    }

    private void heartbeat() {
        api.mergePatchStatus(
                Node.class,
                ObjectKey.ofCluster(FakeNode.NAME),
                "{\"status\":{\"conditions\":[{\"type\":\"Ready\",\"status\":\"True\",\"lastHeartbeatTime\":\"%s\"}]}}"
                        .formatted(Instant.now()));
    }

    private static Service service(String name) {
        return new ServiceBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withSelector(Map.of("app", name))
                .addNewPort()
                .withPort(80)
                .withTargetPort(new IntOrString("web"))
                .endPort()
                .endSpec()
                .build();
    }

    private List<EndpointSlice> slices() {
        return cluster.client
                .discovery()
                .v1()
                .endpointSlices()
                .inNamespace("default")
                .list()
                .getItems();
    }
}
