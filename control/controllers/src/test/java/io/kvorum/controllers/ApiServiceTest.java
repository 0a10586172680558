package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.APIService;
import io.fabric8.kubernetes.api.model.APIServiceBuilder;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServiceReferenceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ApiServiceTest {
    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void apiServiceReportsItsAvailability() {
        cluster.namespace("kube-system");
        api.create(apiService("v1.apps", null));
        api.create(apiService("v1beta1.metrics.k8s.io", "metrics-server"));
        eventually(() -> assertThat(available("v1.apps")).containsExactly("True Local"));
        eventually(() -> assertThat(available("v1beta1.metrics.k8s.io")).containsExactly("False ServiceNotFound"));
        api.create(new ServiceBuilder()
                .withNewMetadata()
                .withNamespace("kube-system")
                .withName("metrics-server")
                .endMetadata()
                .withNewSpec()
                .addNewPort()
                .withName("https")
                .withPort(443)
                .endPort()
                .endSpec()
                .build());
        eventually(() -> assertThat(available("v1beta1.metrics.k8s.io")).containsExactly("False EndpointsNotFound"));
        api.create(slice("metrics-server", false));
        eventually(() -> assertThat(available("v1beta1.metrics.k8s.io")).containsExactly("False MissingEndpoints"));
        api.update(slice("metrics-server", true));
        eventually(() -> assertThat(available("v1beta1.metrics.k8s.io")).containsExactly("True Passed"));
    }

    private static EndpointSlice slice(String service, boolean isReady) {
        return new EndpointSliceBuilder()
                .withNewMetadata()
                .withNamespace("kube-system")
                .withName(service)
                .addToLabels("kubernetes.io/service-name", service)
                .endMetadata()
                .withAddressType("IPv4")
                .addNewPort()
                .withName("https")
                .withPort(10250)
                .endPort()
                .addNewEndpoint()
                .withAddresses("10.42.0.5")
                .withNewConditions()
                .withReady(isReady)
                .endConditions()
                .endEndpoint()
                .build();
    }

    private static APIService apiService(String name, @Nullable String service) {
        APIService made = new APIServiceBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .build();
        if (service != null) {
            made.getSpec()
                    .setService(new ServiceReferenceBuilder()
                            .withName(service)
                            .withNamespace("kube-system")
                            .build());
        }
        return made;
    }

    private List<String> available(String name) {
        APIService service =
                api.find(APIService.class, ObjectKey.ofCluster(name)).orElseThrow();
        return service.getStatus() == null
                ? List.of()
                : service.getStatus().getConditions().stream()
                        .map(condition -> condition.getStatus() + " " + condition.getReason())
                        .toList();
    }
}
