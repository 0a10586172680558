package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBuilder;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class AggregatedRoleTest {
    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void aggregatedRoleHasTheRulesOfTheSelectedRoles() {
        api.create(new ClusterRoleBuilder()
                .withNewMetadata()
                .withName("view")
                .endMetadata()
                .withNewAggregationRule()
                .addNewClusterRoleSelector()
                .addToMatchLabels("to-view", "true")
                .endClusterRoleSelector()
                .endAggregationRule()
                .build());
        api.create(new ClusterRoleBuilder()
                .withNewMetadata()
                .withName("pods")
                .withLabels(Map.of("to-view", "true"))
                .endMetadata()
                .addNewRule()
                .withApiGroups("")
                .withResources("pods")
                .withVerbs("get")
                .endRule()
                .build());
        eventually(() -> assertThat(api.find(ClusterRole.class, ObjectKey.ofCluster("view"))
                        .orElseThrow()
                        .getRules())
                .hasSize(1));
    }

    @Test
    void rulesFollowTheOrderOfTheSelectors() {
        for (String name : List.of("a", "b")) {
            api.create(new ClusterRoleBuilder()
                    .withNewMetadata()
                    .withName(name)
                    .addToLabels("part", name)
                    .endMetadata()
                    .addNewRule()
                    .withResources(name)
                    .endRule()
                    .build());
        }
        api.create(new ClusterRoleBuilder()
                .withNewMetadata()
                .withName("all")
                .endMetadata()
                .withNewAggregationRule()
                .addNewClusterRoleSelector()
                .addToMatchLabels("part", "b")
                .endClusterRoleSelector()
                .addNewClusterRoleSelector()
                .addToMatchLabels("part", "a")
                .endClusterRoleSelector()
                .endAggregationRule()
                .build());
        eventually(() -> assertThat(api.find(ClusterRole.class, ObjectKey.ofCluster("all"))
                        .orElseThrow()
                        .getRules())
                .flatMap(rule -> rule.getResources())
                .containsExactly("b", "a"));
    }
}
