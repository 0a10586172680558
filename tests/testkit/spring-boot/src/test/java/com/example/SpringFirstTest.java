package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.testkit.Fault;
import io.kvorum.testkit.Kvorum;
import io.kvorum.testkit.KvorumTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@KvorumTest(manifests = "classpath:META-INF/fabric8")
class SpringFirstTest {
    @Test
    void operatorRetries(@Autowired KubernetesClient client, Kvorum kvorum) {
        Fault fault = kvorum.requests("patch", "notes/status").times(1).reject(503, "try again");

        client.resource(Note.of("first", "hello")).create();

        kvorum.await("note", "first").field("status.length", 5);
        assertEquals(1, fault.count());
    }
}
