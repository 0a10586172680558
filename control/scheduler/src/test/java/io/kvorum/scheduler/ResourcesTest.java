package io.kvorum.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.kvorum.scheduler.state.Resources;
import org.junit.jupiter.api.Test;

class ResourcesTest {
    private static ResourceRequirements cpu(String amount) {
        return new ResourceRequirementsBuilder()
                .addToRequests("cpu", new Quantity(amount))
                .build();
    }

    private static Pod resized(String from, String to, String reason) {
        return new PodBuilder()
                .withNewSpec()
                .addNewContainer()
                .withName("a")
                .withResources(cpu(to))
                .endContainer()
                .endSpec()
                .withNewStatus()
                .addNewCondition()
                .withType("PodResizePending")
                .withReason(reason)
                .endCondition()
                .addNewContainerStatus()
                .withName("a")
                .withResources(cpu(from))
                .endContainerStatus()
                .endStatus()
                .build();
    }

    @Test
    void aPodBeingResizedCountsWithTheLargerSize() {
        assertThat(Resources.requestedBy(resized("1", "2", "Deferred")).of("cpu"))
                .isEqualTo(2000);
        assertThat(Resources.requestedBy(resized("2", "1", "Deferred")).of("cpu"))
                .isEqualTo(2000);
    }

    @Test
    void aSizeThatTheNodeCanNeverGiveDoesNotCount() {
        assertThat(Resources.requestedBy(resized("1", "100", "Infeasible")).of("cpu"))
                .isEqualTo(1000);
    }
}
