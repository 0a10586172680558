package com.example;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.testkit.Kvorum;
import io.kvorum.testkit.KvorumTest;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import org.junit.jupiter.api.RepeatedTest;

@KvorumTest(manifests = "classpath:META-INF/fabric8")
@QuarkusTest
class KvorumFirstTest {
    @Inject
    Registry registry;

    Kvorum kvorum;

    @RepeatedTest(2)
    void applicationOutlivesEachTest(KubernetesClient client) {
        registry.add(kvorum.namespace());

        assertTrue(registry.contains("started"));
        assertNotNull(client.configMaps()
                .inNamespace("default")
                .withName(client.getNamespace())
                .get());
    }
}
