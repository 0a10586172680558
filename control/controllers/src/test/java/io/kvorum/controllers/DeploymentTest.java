package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static io.kvorum.controllers.TestCluster.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.objects.PodState;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class DeploymentTest {
    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void deploymentBecomesAvailable() {
        api.create(cluster.deployment("web", 3, "image:1"));
        eventually(() -> assertComplete("web", 3));
        assertThat(condition("web", "Progressing").getReason()).isEqualTo("NewReplicaSetAvailable");
        assertThat(condition("web", "Available").getReason()).isEqualTo("MinimumReplicasAvailable");
        assertThat(deployment("web").getMetadata().getAnnotations())
                .containsEntry("deployment.kubernetes.io/revision", "1");
    }

    @Test
    void rolloutReplacesAllPodsAndRollbackReusesTheOldReplicaSet() {
        api.create(cluster.deployment("web", 4, "image:1"));
        eventually(() -> assertComplete("web", 4));
        setImage("web", "image:2");
        eventually(() -> {
            assertComplete("web", 4);
            assertThat(images()).containsOnly("image:2");
        });
        setImage("web", "image:1");
        eventually(() -> {
            assertComplete("web", 4);
            assertThat(images()).containsOnly("image:1");
        });
        assertThat(cluster.client
                        .apps()
                        .replicaSets()
                        .inNamespace("default")
                        .list()
                        .getItems())
                .hasSize(2);
        assertThat(deployment("web").getMetadata().getAnnotations())
                .containsEntry("deployment.kubernetes.io/revision", "3");
    }

    @Test
    void podsThatKeepFailingAreReplacedWithABackoff() {
        api.create(cluster.deployment("web", 1, "fails:1"));
        eventually(() -> assertThat(cluster.pods()).hasSizeGreaterThanOrEqualTo(4));

        List<Instant> created = cluster.pods().stream()
                .map(pod -> Instant.parse(pod.getMetadata().getCreationTimestamp()))
                .sorted()
                .toList();
        assertThat(created.get(3)).isAfterOrEqualTo(created.getFirst().plusSeconds(2));
    }

    @Test
    void aBadRolloutKeepsTheAvailablePods() {
        api.create(cluster.deployment("web", 4, "image:1"));
        eventually(() -> assertComplete("web", 4));
        setImage("web", "unready:2");
        eventually(() -> assertThat(images()).filteredOn("unready:2"::equals).hasSize(2));
        // The two ReplicaSets are reconciled independently, so the old pod may be deleted after the new one exists.
        eventually(() -> assertThat(
                        cluster.pods().stream().filter(PodState::isReady).count())
                .isEqualTo(3));
        assertThat(condition("web", "Available").getStatus()).isEqualTo("True");
    }

    @Test
    void recreateStrategyNeverMixesVersions() {
        Deployment deployment = cluster.deployment("web", 2, "image:1");
        api.create(new DeploymentBuilder(deployment)
                .editSpec()
                .withNewStrategy()
                .withType("Recreate")
                .endStrategy()
                .endSpec()
                .build());
        eventually(() -> assertComplete("web", 2));
        setImage("web", "image:2");
        eventually(() -> {
            assertThat(images().stream().distinct().count()).isLessThanOrEqualTo(1);
            assertComplete("web", 2);
            assertThat(images()).containsOnly("image:2");
        });
    }

    @Test
    void scalingFollowsTheReplicaCount() {
        api.create(cluster.deployment("web", 1, "image:1"));
        eventually(() -> assertComplete("web", 1));
        scale("web", 5);
        eventually(() -> assertComplete("web", 5));
        scale("web", 0);
        eventually(() -> assertThat(cluster.pods()).isEmpty());
    }

    @Test
    void aDeploymentWithoutReplicasHasNotBeenScaledUp() {
        api.create(cluster.deployment("idle", 0, "image:1"));
        eventually(() -> assertThat(cluster.server.count("replicasets.apps")).isEqualTo(1));
        api.create(cluster.deployment("busy", 1, "image:1"));
        eventually(() -> assertThat(scalings()).anyMatch(message -> message.endsWith("from 0 to 1")));
        assertThat(scalings()).noneMatch(message -> message.endsWith("from 0 to 0"));
    }

    @Test
    void statusCountsTerminatingPods() {
        Deployment web = cluster.deployment("web", 2, "image:1");
        web.getSpec().getTemplate().getMetadata().setFinalizers(List.of("example.com/hold"));
        web.getSpec().getTemplate().getSpec().setSchedulerName("none");
        web.getSpec().getTemplate().getSpec().setNodeName("absent");
        api.create(web);
        eventually(() -> assertThat(deployment("web").getStatus().getReplicas()).isEqualTo(2));
        assertThat(deployment("web").getStatus().getTerminatingReplicas()).isZero();
        scale("web", 1);
        eventually(() -> assertThat(deployment("web").getStatus().getTerminatingReplicas())
                .isEqualTo(1));
    }

    private List<String> scalings() {
        return cluster.client.v1().events().inNamespace("default").list().getItems().stream()
                .filter(event -> "ScalingReplicaSet".equals(event.getReason()))
                .map(Event::getMessage)
                .toList();
    }

    @Test
    void oldReplicaSetsBeyondTheHistoryLimitAreDeleted() {
        api.create(cluster.deployment("web", 1, "image:0"));
        for (int version = 1; version <= 4; version++) {
            eventually(() -> assertComplete("web", 1));
            setImage("web", "image:" + version);
        }
        eventually(() -> {
            assertComplete("web", 1);
            assertThat(cluster.client
                            .apps()
                            .replicaSets()
                            .inNamespace("default")
                            .list()
                            .getItems())
                    .hasSize(3);
        });
    }

    private Deployment deployment(String name) {
        return api.find(Deployment.class, key(name)).orElseThrow();
    }

    private DeploymentCondition condition(String name, String type) {
        return deployment(name).getStatus().getConditions().stream()
                .filter(condition -> type.equals(condition.getType()))
                .findFirst()
                .orElseThrow();
    }

    private void assertComplete(String name, int replicas) {
        Deployment deployment = deployment(name);
        assertThat(deployment.getStatus().getObservedGeneration())
                .isEqualTo(deployment.getMetadata().getGeneration());
        assertThat(deployment.getStatus().getUpdatedReplicas()).isEqualTo(replicas);
        assertThat(deployment.getStatus().getReplicas()).isEqualTo(replicas);
        assertThat(deployment.getStatus().getAvailableReplicas()).isEqualTo(replicas);
        assertThat(condition(name, "Progressing").getReason()).isEqualTo("NewReplicaSetAvailable");
    }

    private void setImage(String name, String image) {
        api.change(
                Deployment.class,
                key(name),
                deployment -> new DeploymentBuilder(deployment)
                        .editSpec()
                        .editTemplate()
                        .editSpec()
                        .editFirstContainer()
                        .withImage(image)
                        .endContainer()
                        .endSpec()
                        .endTemplate()
                        .endSpec()
                        .build());
    }

    private void scale(String name, int replicas) {
        api.mergePatch(Deployment.class, key(name), "{\"spec\":{\"replicas\":%d}}".formatted(replicas));
    }

    private List<String> images() {
        return cluster.pods().stream()
                .map(pod -> pod.getSpec().getContainers().getFirst().getImage())
                .toList();
    }
}
