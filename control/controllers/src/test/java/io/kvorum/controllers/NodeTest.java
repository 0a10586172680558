package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodState;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class NodeTest {
    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void eachNodeGetsItsOwnPodCidr() {
        cluster.readyNode("a");
        cluster.readyNode("b");
        eventually(() -> assertThat(cluster.client.nodes().list().getItems())
                .extracting(node -> node.getSpec().getPodCIDR())
                .containsExactlyInAnyOrder("10.42.0.0/24", "10.42.1.0/24"));
    }

    @Test
    void nodeWithoutHeartbeatsBecomesUnknownAndGetsNoNewPods() {
        cluster.readyNode("silent");
        eventually(() -> {
            Node node = api.find(Node.class, ObjectKey.ofCluster("silent")).orElseThrow();
            assertThat(node.getStatus().getConditions())
                    .filteredOn("type", "Ready")
                    .extracting("status")
                    .containsExactly("Unknown");
            assertThat(node.getSpec().getTaints())
                    .extracting(taint -> taint.getKey() + ":" + taint.getEffect())
                    .containsExactly("node.kubernetes.io/unreachable:NoSchedule");
        });
    }

    @Test
    void podIsEvictedByATaintThatItDoesNotTolerate() {
        cluster.readyNode(FakeNode.NAME);
        api.create(cluster.pod("plain", Map.of()));
        Pod patient = new PodBuilder(cluster.pod("patient", Map.of()))
                .editSpec()
                .addNewToleration()
                .withKey("fire")
                .withOperator("Exists")
                .endToleration()
                .endSpec()
                .build();
        api.create(patient);
        eventually(() -> assertThat(cluster.pods()).hasSize(2).allMatch(PodState::isReady));
        api.change(
                Node.class,
                ObjectKey.ofCluster(FakeNode.NAME),
                node -> new NodeBuilder(node)
                        .editOrNewSpec()
                        .addNewTaint()
                        .withKey("fire")
                        .withEffect("NoExecute")
                        .endTaint()
                        .endSpec()
                        .build());
        eventually(() -> assertThat(cluster.pods())
                .extracting(pod -> pod.getMetadata().getName())
                .containsExactly("patient"));
    }

    @Test
    void newPodCidrDoesNotOverlapAnExistingCidrOfAnotherSize() {
        api.create(new NodeBuilder()
                .withNewMetadata()
                .withName("large")
                .endMetadata()
                .withNewSpec()
                .withPodCIDR("10.42.0.0/22")
                .withPodCIDRs("10.42.0.0/22")
                .endSpec()
                .build());
        cluster.readyNode("small");

        eventually(() -> assertThat(api.find(Node.class, ObjectKey.ofCluster("small"))
                        .orElseThrow()
                        .getSpec()
                        .getPodCIDR())
                .isEqualTo("10.42.4.0/24"));
    }
}
