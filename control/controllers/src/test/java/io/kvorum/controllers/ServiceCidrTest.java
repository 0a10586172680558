package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.networking.v1.IPAddressBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDRBuilder;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ServiceCidrTest {
    private static ServiceCIDR live(TestCluster cluster) {
        return cluster.api.find(ServiceCIDR.class, ObjectKey.ofCluster("more")).orElseThrow();
    }

    @Test
    void serviceCidrIsReadyAndProtectedWhileAServiceUsesIt() {
        try (TestCluster cluster = new TestCluster()) {
            cluster.api.create(new ServiceCIDRBuilder()
                    .withNewMetadata()
                    .withName("more")
                    .endMetadata()
                    .withNewSpec()
                    .withCidrs("10.99.0.0/24")
                    .endSpec()
                    .build());
            eventually(() -> assertThat(live(cluster).getStatus().getConditions())
                    .extracting(Condition::getStatus)
                    .containsExactly("True"));
            cluster.api.create(new IPAddressBuilder()
                    .withNewMetadata()
                    .withName("10.99.0.7")
                    .endMetadata()
                    .withNewSpec()
                    .withNewParentRef()
                    .withResource("services")
                    .withNamespace("default")
                    .withName("till")
                    .endParentRef()
                    .endSpec()
                    .build());

            cluster.api.delete(live(cluster), ObjectApi.Dependents.BACKGROUND);

            eventually(() -> assertThat(live(cluster).getStatus().getConditions())
                    .extracting(Condition::getReason)
                    .containsExactly("Terminating"));
        }
    }
}
