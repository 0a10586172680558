package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static io.kvorum.controllers.TestCluster.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.kvorum.client.ObjectApi;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class DaemonSetTest {
    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void daemonSetHasOnePodPerNodeAndFollowsItsTemplate() {
        cluster.readyNode(FakeNode.NAME);
        api.create(cluster.daemonSet("agent", "image:1"));
        eventually(() -> {
            assertThat(cluster.pods()).hasSize(1);
            DaemonSet set = api.find(DaemonSet.class, key("agent")).orElseThrow();
            assertThat(set.getStatus().getNumberAvailable()).isEqualTo(1);
            assertThat(set.getStatus().getDesiredNumberScheduled()).isEqualTo(1);
        });
        api.change(
                DaemonSet.class,
                key("agent"),
                set -> new DaemonSetBuilder(set)
                        .editSpec()
                        .withTemplate(cluster.template("agent", "image:2"))
                        .endSpec()
                        .build());
        eventually(() -> {
            assertThat(cluster.pods()).hasSize(1);
            assertThat(cluster.pods()
                            .getFirst()
                            .getSpec()
                            .getContainers()
                            .getFirst()
                            .getImage())
                    .isEqualTo("image:2");
            DaemonSet set = api.find(DaemonSet.class, key("agent")).orElseThrow();
            assertThat(set.getStatus().getUpdatedNumberScheduled()).isEqualTo(1);
        });
        assertThat(cluster.server.count("controllerrevisions.apps")).isEqualTo(2);
    }
}
