package io.kvorum.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.kvorum.scheduler.state.Resources;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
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
    void quantitiesAreRoundedUpInEveryNotation() {
        for (String text : List.of(
                "0", "7", "250m", "1500m", "0.5", "64Ki", "64Mi", "999999999Gi", "1.5Gi", "2G", "1e3", "12345678901")) {
            Pod pod = Sample.pod("p", "0");
            pod.getSpec().setOverhead(Map.of("memory", new Quantity(text)));
            assertThat(Resources.requestedBy(pod).memory())
                    .as(text)
                    .isEqualTo(new Quantity(text)
                            .getNumericalAmount()
                            .setScale(0, RoundingMode.CEILING)
                            .longValueExact());
        }
    }

    @Test
    void infeasibleResizeIsIgnored() {
        assertThat(Resources.requestedBy(resized("1", "100", "Infeasible")).of("cpu"))
                .isEqualTo(1000);
    }
}
