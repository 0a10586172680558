package com.example;

import com.example.OperatorSdkStyleTest.GreetingReconciler;
import io.javaoperatorsdk.operator.junit.LocallyRunOperatorExtension;
import io.kvorum.testkit.Kvorum;
import io.kvorum.testkit.KvorumTest;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An extension that outlives the cluster of its test. */
@KvorumTest(cluster = KvorumTest.Cluster.PER_TEST)
class ClusterPerTestTest {
    @RegisterExtension
    LocallyRunOperatorExtension extension = LocallyRunOperatorExtension.builder()
            .withReconciler(new GreetingReconciler())
            .build();

    @RepeatedTest(2)
    void retriesARejectedStatus(Kvorum kvorum) {
        Greetings.assertRetries(extension, kvorum);
    }
}
