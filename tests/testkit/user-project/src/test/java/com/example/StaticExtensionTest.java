package com.example;

import com.example.OperatorSdkStyleTest.GreetingReconciler;
import io.javaoperatorsdk.operator.junit.LocallyRunOperatorExtension;
import io.kvorum.testkit.Kvorum;
import io.kvorum.testkit.KvorumTest;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An operator that runs for the whole class, on a cluster of that class. */
@KvorumTest(cluster = KvorumTest.Cluster.PER_CLASS)
class StaticExtensionTest {
    @RegisterExtension
    static LocallyRunOperatorExtension extension = LocallyRunOperatorExtension.builder()
            .withReconciler(new GreetingReconciler())
            .oneNamespacePerClass(true)
            .build();

    @RepeatedTest(2)
    void retriesARejectedStatus(Kvorum kvorum) {
        Greetings.assertRetries(extension, kvorum);
    }
}
