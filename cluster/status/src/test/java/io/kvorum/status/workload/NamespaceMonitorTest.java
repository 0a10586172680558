package io.kvorum.status.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.health.HealthProblem;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class NamespaceMonitorTest {
    private final FakeObjects objects = new FakeObjects();
    private Duration now = Duration.ZERO;
    private final NamespaceMonitor monitor = new NamespaceMonitor(objects, () -> now.toNanos());

    @Test
    void aDeadApiServiceAndThenTheDeletionThatItBlocksAreProblems() throws Exception {
        FakeObjects.condition(objects.put("apiservices", "/v1.apps", ""), "Available", "True", Instant.EPOCH);
        ObjectNode api = objects.put("apiservices", "/v1.shop", "");
        FakeObjects.condition(api, "Available", "False", Instant.EPOCH);
        api.withObject("/status/conditions/0").put("reason", "ServiceNotFound");
        objects.put("namespaces", "/default", "");
        ObjectNode namespace = objects.put("namespaces", "/old", "");
        namespace.withObject("/metadata").put("deletionTimestamp", Instant.EPOCH.toString());
        FakeObjects.condition(namespace, "NamespaceDeletionDiscoveryFailure", "True", Instant.EPOCH);
        namespace.withObject("/status/conditions/0").put("message", "Discovery failed for shop/v1");

        assertThat(monitor.check()).isEmpty();
        now = Duration.ofMinutes(1);
        assertThat(monitor.check())
                .extracting(HealthProblem::message)
                .containsExactly(
                        "APIService v1.shop is unavailable (ServiceNotFound), so no namespace can be deleted.");
        now = Duration.ofMinutes(10);
        assertThat(monitor.check().getLast().message())
                .isEqualTo("The deletion of namespace old does not end: Discovery failed for shop/v1.");
    }
}
