package com.example;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.testkit.Kvorum;
import io.kvorum.testkit.KvorumTest;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import org.junit.jupiter.api.Test;

@QuarkusTest
@KvorumTest(manifests = "classpath:META-INF/fabric8")
class QuarkusFirstTest {
    @Inject
    Registry registry;

    @Inject
    KubernetesClient client;

    @Test
    void faultsReachTheApplication(Kvorum kvorum) {
        kvorum.requests("create", "configmaps").times(1).reject(403, "no");

        assertThrows(KubernetesClientException.class, () -> registry.add("first"));
        registry.add("first");

        kvorum.await("configmap", "first").exists();
        assertNotNull(client.apiextensions()
                .v1()
                .customResourceDefinitions()
                .withName("greetings.example.com")
                .get());
    }
}
