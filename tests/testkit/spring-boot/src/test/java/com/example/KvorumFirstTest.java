package com.example;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.testkit.Kvorum;
import io.kvorum.testkit.KvorumTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@KvorumTest(manifests = "classpath:META-INF/fabric8")
@SpringBootTest
class KvorumFirstTest {
    @Test
    void operatorServesTheNamespaceOfTheTest(KubernetesClient client, Kvorum kvorum) {
        client.resource(Note.of("second", "hi")).create();

        kvorum.await("note", "second").field("status.length", 2);
    }

    @Test
    void clientOfTheApplicationOutlivesEachClass(@Autowired KubernetesClient client, Kvorum kvorum) {
        client.resource(Note.of("third", "hey")).create();

        kvorum.await("note", "default/third").field("status.length", 3);
    }
}
