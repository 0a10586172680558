package com.example;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import org.junit.jupiter.api.Test;

@QuarkusTest
class WithoutKvorumTest {
    @Inject
    Registry registry;

    @Test
    void applicationStartsOnTheTestCluster() {
        assertTrue(registry.contains("started"));
    }
}
