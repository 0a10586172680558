package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodState;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ScaleTest {
    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void deploymentNeedsFewWritesBesidesItsPods() {
        cluster.node.close();
        api.create(cluster.deployment("web", 50, "image:1"));

        eventually(() -> assertThat(cluster.known(Deployment.class)
                        .find(TestCluster.key("web"))
                        .map(Deployment::getStatus)
                        .map(DeploymentStatus::getReplicas))
                .contains(50));
        assertThat(writes("/pods")).hasSize(50);
        // Six, and a few more if an informer is late.
        assertThat(writes("/apps/")).hasSizeLessThan(20);
    }

    @Test
    void newNodeGetsItsCidrAndLosesItsTaintInOneWrite() {
        api.create(new NodeBuilder()
                .withNewMetadata()
                .withName("new")
                .endMetadata()
                .withNewSpec()
                .addNewTaint("NoSchedule", "node.kubernetes.io/not-ready", null, null)
                .endSpec()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus("True")
                .endCondition()
                .endStatus()
                .build());

        eventually(() -> assertThat(api.find(Node.class, ObjectKey.ofCluster("new"))
                        .orElseThrow()
                        .getSpec()
                        .getPodCIDR())
                .isNotNull());
        assertThat(api.find(Node.class, ObjectKey.ofCluster("new"))
                        .orElseThrow()
                        .getSpec()
                        .getTaints())
                .extracting("key")
                .doesNotContain("node.kubernetes.io/not-ready");
        // The node becomes unreachable after two seconds, which is written with a status update and a further patch.
        assertThat(writes("/nodes/new").stream().takeWhile(write -> !write.endsWith("/status")))
                .hasSize(1);
    }

    @Test
    void daemonSetFollowsNodesThatJoinChangeAndLeave() {
        cluster.node.close();
        api.create(cluster.daemonSet("agent", "image:1"));
        cluster.readyNode("a");
        awaitDaemons(1);
        Node leaving = cluster.readyNode("b");
        cluster.readyNode("c");
        awaitDaemons(3);

        api.mergePatch(
                Node.class,
                ObjectKey.ofCluster("c"),
                "{\"spec\":{\"taints\":[{\"key\":\"fire\",\"effect\":\"NoExecute\"}]}}");
        api.deleteNow(leaving);
        eventually(
                () -> assertThat(cluster.pods()).filteredOn(PodState::isActive).hasSize(1));
        cluster.pods().stream().filter(PodState::isDeleting).forEach(api::deleteNow);
        awaitDaemons(1);
        assertThat(writes("/pods"))
                .filteredOn(write -> write.startsWith("POST"))
                .hasSize(3);
    }

    private void awaitDaemons(int count) {
        eventually(() -> assertThat(api.find(DaemonSet.class, TestCluster.key("agent"))
                        .map(DaemonSet::getStatus)
                        .map(status -> Arrays.asList(
                                status.getDesiredNumberScheduled(),
                                status.getCurrentNumberScheduled(),
                                status.getNumberMisscheduled())))
                .contains(List.of(count, count, 0)));
    }

    private List<String> writes(String path) {
        return cluster.server.writes().stream()
                .filter(write -> write.contains(path))
                .toList();
    }
}
