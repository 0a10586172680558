package com.example;

import com.example.OperatorSdkStyleTest.GreetingReconciler;
import io.javaoperatorsdk.operator.junit.LocallyRunOperatorExtension;
import io.kvorum.testkit.Kvorum;
import io.kvorum.testkit.KvorumTest;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An extension that JUnit creates before any callback of the class. */
@KvorumTest(manifests = "classpath:META-INF/fabric8")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OneInstanceTest {
    @RegisterExtension
    LocallyRunOperatorExtension extension = LocallyRunOperatorExtension.builder()
            .withReconciler(new GreetingReconciler())
            .oneNamespacePerClass(true)
            .build();

    @RepeatedTest(2)
    void retriesARejectedStatus(Kvorum kvorum) {
        Greetings.assertRetries(extension, kvorum);
    }
}
