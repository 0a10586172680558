package io.kvorum.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each wait is for something that takes longer than the wait's timeout in real time. */
@KvorumTest(cluster = KvorumTest.Cluster.PER_TEST)
@Tag("slow")
class ClockTest {
    KubernetesClient client;
    Kvorum kvorum;
    private final String defaultKubeconfig = System.getProperty("kubeconfig");

    @Test
    void clockStartsAtTheRealTimeAndOnlyAdvances() {
        Instant before = Instant.now();

        kvorum.advanceClock(Duration.ofDays(800));

        assertThat(kvorum.clock().instant())
                .isBetween(before.plus(Duration.ofDays(800)), Instant.now().plus(Duration.ofDays(800)));
        assertThatIllegalArgumentException().isThrownBy(() -> kvorum.advanceClock(Duration.ofSeconds(-1)));
        Samples.create(client, Samples.workload("Deployment", "after-certificates-expire", ""));
        kvorum.await("deployment", "after-certificates-expire").condition("Available");
    }

    @Test
    void fieldInitializersSeeTheClusterOfTheTest() {
        assertThat(defaultKubeconfig).isEqualTo(kvorum.kubeconfig().toString());
    }

    @Test
    void cronJobFires() {
        Samples.create(client, """
                apiVersion: batch/v1
                kind: CronJob
                metadata: {name: nightly}
                spec: {schedule: "0 3 * * *", jobTemplate: {spec: {template: {metadata: {labels: {app: nightly}}, spec: {restartPolicy: Never, %s}}}}}
                """.formatted(Samples.POD_SPEC));

        kvorum.advanceClock(Duration.ofDays(1));

        assertThat(kvorum.pods("app=nightly").finish()).isNotEmpty();
    }

    @Test
    void finishedJobAndItsEventsExpire() {
        Samples.create(client, Samples.job("once", "ttlSecondsAfterFinished: 3600"));
        kvorum.pods("job-name=once").finish();
        kvorum.await("job", "once").condition("Complete");
        kvorum.await("job", "once")
                .until(
                        "have an event",
                        () -> !client.v1().events().list().getItems().isEmpty());
        String event =
                client.v1().events().list().getItems().get(0).getMetadata().getName();

        kvorum.advanceClock(Duration.ofHours(2));

        kvorum.await("job", "once").deleted();
        kvorum.await("event", event).deleted();
    }

    @Test
    void jobRetriesAfterItsBackoff() {
        Samples.create(client, Samples.job("flaky", "backoffLimit: 6"));
        for (int failures = 1; failures <= 4; failures++) {
            kvorum.pods("job-name=flaky").fail(1);
            kvorum.await("job", "flaky").field("status.failed", failures);
            kvorum.advanceClock(Duration.ofMinutes(6));
        }

        kvorum.pods("job-name=flaky").finish();

        kvorum.await("job", "flaky").condition("Complete");
    }

    @Test
    void crashingContainerRestartsAfterItsBackoff() {
        Samples.create(client, Samples.pod("web", "restartPolicy: Always"));
        for (int restarts = 1; restarts <= 4; restarts++) {
            kvorum.pod("web").fail(1);
            kvorum.advanceClock(Duration.ofMinutes(1));
            kvorum.await("pod", "web").field("status.containerStatuses.0.restartCount", restarts);
        }

        kvorum.pod("web").fail(1);

        kvorum.await("pod", "web")
                .field(
                        "status.containerStatuses.0.state.waiting.message",
                        "back-off 80s restarting failed container=main");
    }

    @Test
    void podFailsAtItsDeadline() {
        Samples.create(client, Samples.pod("slow", "activeDeadlineSeconds: 600"));
        kvorum.await("pod", "slow").condition("Ready");

        kvorum.advanceClock(Duration.ofMinutes(10));

        kvorum.await("pod", "slow").field("status.reason", "DeadlineExceeded");
    }

    @Test
    void podIsEvictedWhenItsTolerationEnds() {
        Samples.create(
                client,
                Samples.pod(
                        "web",
                        "tolerations: [{key: drain, operator: Exists, effect: NoExecute, tolerationSeconds: 600}]"));
        kvorum.await("pod", "web").condition("Ready");

        client.nodes().withName("node-1").patch(PatchContext.of(PatchType.JSON_MERGE), """
                {"spec": {"taints": [{"key": "drain", "effect": "NoExecute"}]}}""");

        // The toleration counts from the moment at which the controller sees the taint.
        kvorum.await("pod", "web").until("be evicted", () -> {
            kvorum.advanceClock(Duration.ofMinutes(10));
            return client.pods().withName("web").get() == null;
        });
        kvorum.await("node", "node-1").condition("Ready");
    }
}
