package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static io.kvorum.controllers.TestCluster.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.kvorum.client.ObjectApi;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class DisruptionBudgetTest {
    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void budgetReportsAllowedDisruptions() {
        api.create(cluster.deployment("web", 3, "image:1"));
        api.create(new PodDisruptionBudgetBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("web")
                .endMetadata()
                .withNewSpec()
                .withMaxUnavailable(new IntOrString(1))
                .withNewSelector()
                .addToMatchLabels("app", "web")
                .endSelector()
                .endSpec()
                .build());
        eventually(() -> {
            PodDisruptionBudget budget =
                    api.find(PodDisruptionBudget.class, key("web")).orElseThrow();
            assertThat(budget.getStatus().getDisruptionsAllowed()).isEqualTo(1);
            assertThat(budget.getStatus().getExpectedPods()).isEqualTo(3);
            assertThat(budget.getStatus().getCurrentHealthy()).isEqualTo(3);
        });
    }
}
