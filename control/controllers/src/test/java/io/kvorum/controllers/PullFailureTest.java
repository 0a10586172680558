package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.pullfailure.PullFailureController;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PullFailureTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** Outweighs every score, so that only the rule for replacements can choose another node. */
    private static final String PREFERS_A = """
            affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100,
                preference: {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [a]}]}}]}}""";

    @AutoClose
    private final ScheduledCluster cluster = new ScheduledCluster(PullFailureController::new);

    @BeforeEach
    void addOfflineNode() {
        cluster.offline.add("a");
        cluster.addNode("a");
    }

    @Test
    void podsMoveAfterThirtySecondsToTheNodeThatHasTheirImage() {
        cluster.deploy(2, "", PREFERS_A);
        cluster.awaitPods("a ImagePullBackOff", "a ImagePullBackOff");
        cluster.addNode("b");
        cluster.addNode("c", "web:1");
        assertNothingMoves(PATIENCE.minusSeconds(1));

        cluster.passAfter(Duration.ofSeconds(1));

        cluster.awaitPods("c Ready", "c Ready");
        cluster.passAfter(Duration.ZERO);
        assertThat(cluster.passAfter(Duration.ofHours(1))).isEqualTo(Result.done());
    }

    @Test
    void aPodMovesOnlyOnceIfTheRegistryRefusesItOnEveryNode() {
        cluster.offline.addAll(List.of("b", "c"));
        cluster.deploy(1, "", "");
        cluster.awaitPods("a ImagePullBackOff");
        cluster.addNode("b", "web:1");
        cluster.passAfter(PATIENCE);
        cluster.awaitPods("b ImagePullBackOff");
        cluster.addNode("c", "web:1");

        assertNothingMoves(PATIENCE);
    }

    @Test
    void movesEndIfTheReplacementsKeepFailing() {
        cluster.offline.add("b");
        cluster.deploy(1, "", "");
        cluster.awaitPods("a ImagePullBackOff");
        cluster.addNode("b", "web:1");
        for (String node : List.of("b", "a", "b")) {
            cluster.passAfter(PATIENCE);
            cluster.awaitPods(node + " ImagePullBackOff");
            cluster.setImages(node);
            cluster.setImages(node.equals("a") ? "b" : "a", "web:1");
        }

        assertNothingMoves(PATIENCE);
        assertNothingMoves(Duration.ofDays(1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nodeSelector: {kubernetes.io/hostname: a}",
                "nodeName: a",
                "volumes: [{name: data, hostPath: {path: /data}}], initContainers: [{name: init, image: 'web:1', volumeMounts: [{name: data, mountPath: /d}]}]",
                "initContainers: [{name: init, image: 'other:1'}]"
            })
    void aPodStaysIfTheOtherNodeCannotRunIt(String podSpec) {
        cluster.deploy(1, "", podSpec);
        cluster.awaitPods("a ImagePullBackOff");
        cluster.addNode("b", "web:1");

        assertNothingMoves(PATIENCE);
    }

    @ParameterizedTest
    @CsvSource({"false, Always", "true, Never"})
    void aPodStaysIfNothingIsKnownToReplaceIt(boolean hasController, String restartPolicy) {
        cluster.create(Pod.class, """
                metadata:
                  name: step
                  namespace: default
                  ownerReferences: [{apiVersion: example.com/v1, kind: Flow, name: flow, uid: flow, controller: %b}]
                spec: {restartPolicy: %s, containers: [{name: main, image: "web:1"}]}
                """.formatted(hasController, restartPolicy));
        cluster.awaitPods("a ImagePullBackOff");
        cluster.addNode("b", "web:1");

        assertNothingMoves(PATIENCE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "backoffLimit: 0",
                "completionMode: Indexed, completions: 1, backoffLimitPerIndex: 0",
                "podFailurePolicy: {rules: [{action: FailJob, onPodConditions: [{type: DisruptionTarget, status: 'True'}]}]}"
            })
    void aJobDoesNotCountTheMoveAsAFailure(String spec) {
        cluster.create(Job.class, """
                metadata: {name: upload, namespace: default}
                spec: {selector: {matchLabels: {app: upload}}, %s,
                  template: {metadata: {labels: {app: upload}}, spec: {restartPolicy: Never, containers: [{name: main, image: "web:1"}]}}}
                """.formatted(spec));
        cluster.awaitPods("a ImagePullBackOff");
        cluster.addNode("b", "web:1");

        cluster.passAfter(PATIENCE);

        cluster.awaitPods("b Ready");
        eventually(() -> assertThat(cluster.list(Job.class).getFirst().getStatus())
                .returns(1, JobStatus::getReady)
                .returns(null, JobStatus::getFailed)
                .returns(List.of(), JobStatus::getConditions));
    }

    private void assertNothingMoves(Duration time) {
        List<String> names = cluster.podNames();
        cluster.passAfter(time);
        assertThat(cluster.list(Pod.class)).noneMatch(PodState::isDeleting);
        assertThat(cluster.podNames()).isEqualTo(names);
    }
}
