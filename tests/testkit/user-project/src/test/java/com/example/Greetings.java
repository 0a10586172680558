package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.example.OperatorSdkStyleTest.Greeting;
import com.example.OperatorSdkStyleTest.Text;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.junit.LocallyRunOperatorExtension;
import io.kvorum.testkit.Fault;
import io.kvorum.testkit.Kvorum;

/** The scenario that each way of registering the SDK's extension must pass. */
final class Greetings {
    private Greetings() {}

    static void assertRetries(LocallyRunOperatorExtension extension, Kvorum kvorum) {
        var greeting = new Greeting();
        greeting.setMetadata(new ObjectMetaBuilder().withName("morning").build());
        greeting.setSpec(new Text("hello"));
        Fault fault = kvorum.requests("patch", "greetings/status").times(1).reject(503, "try again");

        extension.create(greeting);

        kvorum.await("greeting", "morning").field("status.text", "hello, world");
        assertEquals(1, fault.count());
        extension.delete(greeting);
        kvorum.await("greeting", "morning").deleted();
        assertNull(extension.get(Greeting.class, "morning"));
        kvorum.requests("*", "*").reject(403, "must not affect the clean-up");
        assertThrows(KubernetesClientException.class, () -> extension.create(greeting));
    }
}
