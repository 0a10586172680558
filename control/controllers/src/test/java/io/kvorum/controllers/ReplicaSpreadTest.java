package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentSpec;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.deployment.ReplicaSpreadController;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaSpreadTest {
    private static final Duration STABLE = Duration.ofSeconds(30);
    private static final Duration DEADLINE = Duration.ofSeconds(601);

    @AutoClose
    private final ScheduledCluster cluster =
            new ScheduledCluster(context -> new ReplicaSpreadController(context, true));

    @Test
    void onePodMovesToANodeThatHasBeenReadyForThirtySeconds() {
        crowd(3, "", "");
        assertNoMove(STABLE.minusSeconds(1));

        cluster.passAfter(Duration.ofSeconds(1));
        cluster.awaitPods("a Ready", "a Ready", "a Ready", "b Ready");
        cluster.passAfter(Duration.ZERO);

        cluster.awaitPods("a Ready", "a Ready", "b Ready");
        assertNoMove(Duration.ofHours(1));
        assertThat(cluster.passAfter(Duration.ZERO)).isEqualTo(Result.done());
        assertThat(cluster.list(Deployment.class).getFirst().getMetadata().getGeneration())
                .isOne();
        assertThat(cluster.list(ReplicaSet.class).getFirst().getSpec().getReplicas())
                .isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | '' | ''
            2 | strategy: {type: Recreate} | ''
            2 | strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}} | ''
            2 | minReadySeconds: 600 | ''
            2 | '' | nodeName: a
            2 | '' | nodeSelector: {kubernetes.io/hostname: a}
            2 | '' | volumes: [{name: data, hostPath: {path: /data}}], initContainers: [{name: i, image: i, volumeMounts: [{name: data, mountPath: /d}]}]
            2 | '' | affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchFields: [{key: metadata.name, operator: In, values: [a]}]}}]}}
            2 | '' | affinity: {podAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}}]}}
            """)
    void theseDeploymentsStay(int replicas, String spec, String podSpec) {
        crowd(replicas, spec, podSpec);
        assertNoMove(STABLE);
    }

    @ParameterizedTest
    @CsvSource({"ReadWriteOnce, false", "ReadWriteMany, true"})
    void podsMoveOnlyIfTwoNodesMayMountTheirVolume(String mode, boolean moves) {
        cluster.create(PersistentVolume.class, """
                metadata: {name: disk}
                spec: {accessModes: [%s], nfs: {server: nas, path: /}, claimRef: {namespace: default, name: data}}
                """.formatted(mode));
        cluster.create(PersistentVolumeClaim.class, """
                metadata: {name: data, namespace: default}
                spec: {accessModes: [%s], volumeName: disk}
                """.formatted(mode));
        crowd(2, "", """
                volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],
                    initContainers: [{name: init, image: init, volumeMounts: [{name: data, mountPath: /data}]}]""");

        cluster.passAfter(STABLE);

        assertThat(isMoving()).isEqualTo(moves);
    }

    @Test
    void aPausedDeploymentAndACordonedNodeAreLeftAlone() {
        crowd(2, "", "");
        changeDeployment(spec -> spec.setPaused(true));
        assertNoMove(STABLE);
        changeDeployment(spec -> spec.setPaused(false));
        for (String node : List.of("b", "a")) {
            cluster.changeNode(node, live -> live.getSpec().setUnschedulable(true));
            assertNoMove(DEADLINE);
            cluster.changeNode(node, live -> live.getSpec().setUnschedulable(false));
        }

        cluster.passAfter(STABLE);
        assertThat(isMoving()).isTrue();
    }

    @Test
    void aFlappingNodeMustBeReadyForLonger() {
        crowd(2, "", "");
        for (String status : List.of("Unknown", "True", "Unknown", "True")) {
            cluster.api.changeStatus(
                    Node.class,
                    ObjectKey.ofCluster("b"),
                    node -> node.edit()
                            .editStatus()
                            .editFirstCondition()
                            .withStatus(status)
                            .endCondition()
                            .endStatus()
                            .build());
        }
        assertNoMove(STABLE);

        cluster.passAfter(STABLE);
        assertThat(isMoving()).isTrue();
    }

    @Test
    void aPodThatNeverBecomesReadyIsRemovedAndTheNextAttemptWaits() {
        cluster.unready.add("b");
        List<String> names = crowd(2, "", "");
        cluster.passAfter(STABLE);
        cluster.awaitPods("a Ready", "a Ready", "b Running");

        cluster.passAfter(DEADLINE);

        eventually(() -> assertThat(cluster.podNames()).isEqualTo(names));
        assertNoMove(Duration.ofMinutes(9));
        cluster.passAfter(Duration.ofMinutes(1));
        assertThat(isMoving()).isTrue();
    }

    @Test
    void aPodThatLandsOnTheSameNodeIsRemoved() {
        String byZone =
                "topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}]";
        crowd(2, "", byZone);
        cluster.changeNode("a", node -> node.getMetadata().getLabels().put("zone", "east"));
        cluster.passAfter(STABLE);
        cluster.awaitPods("a Ready", "a Ready", "a Ready");

        cluster.passAfter(Duration.ZERO);

        cluster.awaitPods("a Ready", "a Ready");
        assertNoMove(STABLE);
    }

    @Test
    void theOldPodsRemainIfABudgetRejectsTheEviction() {
        cluster.evictionCode = 429;
        List<String> names = crowd(2, "", "");
        cluster.passAfter(STABLE);
        cluster.awaitPods("a Ready", "a Ready", "b Ready");
        cluster.passAfter(Duration.ZERO);

        cluster.passAfter(DEADLINE);

        eventually(() -> assertThat(cluster.podNames()).isEqualTo(names));
    }

    @Test
    void noPodIsAddedIfABudgetIsNotMet() {
        crowd(2, "", "");
        cluster.create(PodDisruptionBudget.class, """
                metadata: {name: web, namespace: default}
                spec: {minAvailable: 3, selector: {matchLabels: {app: web}}}
                status: {currentHealthy: 2, desiredHealthy: 3}
                """);
        assertNoMove(STABLE);
    }

    @Test
    void noPodIsAddedIfAQuotaRejectsIt() {
        cluster.dryRunCode = 403;
        crowd(2, "", "");
        assertNoMove(STABLE);
        eventually(() ->
                assertThat(cluster.list(Event.class)).map(Event::getReason).contains("FailedSpreadingReplicas"));
    }

    @Test
    void aRolloutCancelsTheMove() {
        cluster.unready.add("b");
        crowd(2, "", "");
        cluster.passAfter(STABLE);
        cluster.awaitPods("a Ready", "a Ready", "b Running");

        changeDeployment(
                spec -> spec.getTemplate().getSpec().getContainers().getFirst().setImage("web:2"));

        assertNoMove(Duration.ZERO);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewLeaderFinishesTheMoveOrCancelsItIfSpreadingIsDisabled(boolean isEnabled) {
        crowd(2, "", "");
        cluster.passAfter(STABLE);
        cluster.awaitPods("a Ready", "a Ready", "b Ready");

        cluster.lead(context -> new ReplicaSpreadController(context, isEnabled));

        eventually(() -> assertNoMove(Duration.ofSeconds(5)));
        cluster.awaitPods("a Ready", isEnabled ? "b Ready" : "a Ready");
        assertNoMove(DEADLINE);
    }

    /** Starts all replicas on the node a, adds the node b, and returns the names of the pods. */
    private List<String> crowd(int replicas, String spec, String podSpec) {
        cluster.addNode("a", "web:1");
        cluster.deploy(replicas, spec, podSpec);
        cluster.awaitPods(Collections.nCopies(replicas, "a Ready").toArray(String[]::new));
        cluster.addNode("b");
        return cluster.podNames();
    }

    private void changeDeployment(Consumer<DeploymentSpec> change) {
        cluster.api.change(Deployment.class, TestCluster.key("web"), live -> {
            Deployment copy = live.edit().build();
            change.accept(copy.getSpec());
            return copy;
        });
    }

    private void assertNoMove(Duration time) {
        cluster.passAfter(time);
        assertThat(isMoving()).isFalse();
    }

    private boolean isMoving() {
        return cluster.list(Pod.class).stream().anyMatch(PodMoves::requestsSurge);
    }
}
