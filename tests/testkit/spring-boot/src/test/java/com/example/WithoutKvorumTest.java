package com.example;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.fabric8.kubernetes.client.KubernetesClient;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
class WithoutKvorumTest {
    @Test
    void applicationUsesTheTestCluster(@Autowired KubernetesClient client) {
        assertNotNull(client.nodes().withName("node-1").get());
    }
}
