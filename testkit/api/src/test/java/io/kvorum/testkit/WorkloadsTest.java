package io.kvorum.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

// Only the methods are concurrent: a concurrent class would change the default kubeconfig while other classes run.
@KvorumTest(nodes = 3)
@Tag("slow")
class WorkloadsTest {
    KubernetesClient client;
    Kvorum kvorum;

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void podsOfADeploymentBecomeReadyAndAreGarbageCollected() {
        Samples.create(client, Samples.workload("Deployment", "web", "replicas: 4"));
        kvorum.await("deployment", "web").field("status.readyReplicas", 4);
        List<Pod> pods = client.pods().list().getItems();
        assertThat(pods)
                .extracting(pod -> pod.getStatus().getPodIP())
                .doesNotHaveDuplicates()
                .allMatch(ip -> ip.startsWith("10.42."));

        client.apps().deployments().withName("web").delete();

        pods.forEach(pod -> kvorum.await("pod", pod.getMetadata().getName()).deleted());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void daemonSetRunsOnEveryNode() {
        Samples.create(client, Samples.workload("DaemonSet", "agent", ""));

        kvorum.await("ds", "agent").field("status.numberReady", 3);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void statefulSetGetsVolumesThatAreDeletedWithTheirClaims() {
        Samples.create(
                client,
                Samples.workload(
                        "StatefulSet",
                        "db",
                        "volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]"));
        kvorum.await("pod", "db-0").condition("Ready");
        String volume = client.persistentVolumeClaims()
                .withName("data-db-0")
                .get()
                .getSpec()
                .getVolumeName();

        client.apps().statefulSets().withName("db").delete();
        client.persistentVolumeClaims().withName("data-db-0").delete();

        kvorum.await("pv", volume).deleted();
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void jobCompletesWhenItsPodFinishes() {
        Samples.create(client, Samples.job("backup", "backoffLimit: 0"));

        assertThat(kvorum.pods("job-name=backup").finish()).hasSize(1);

        kvorum.await("job", "backup").condition("Complete");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void jobFailsWhenItsPodFails() {
        Samples.create(client, Samples.job("backup", "backoffLimit: 0"));

        String pod = kvorum.pods("job-name=backup").fail(3).get(0);

        kvorum.await("job", "backup").condition("Failed");
        kvorum.await("pod", pod).field("status.containerStatuses.0.state.terminated.exitCode", 3);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void evictedPodIsReplaced() {
        Samples.create(client, Samples.workload("Deployment", "web", ""));

        String evicted = kvorum.pods("app=web").evict().get(0);

        kvorum.await("pod", evicted).field("status.reason", "Evicted");
        assertThat(kvorum.pods("app=web").ready(true)).hasSize(1).doesNotContain(evicted);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void unreadyPodMakesItsDeploymentUnavailable() {
        Samples.create(client, Samples.workload("Deployment", "web", ""));
        kvorum.await("deployment", "web").condition("Available");

        kvorum.pods("app=web").ready(false);
        kvorum.await("deployment", "web").field("status.unavailableReplicas", 1);

        kvorum.pods("app=web").ready(true);
        kvorum.await("deployment", "web").condition("Available");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void readinessGateKeepsAPodUnreadyUntilItsConditionIsSet() {
        Samples.create(client, Samples.pod("gated", "readinessGates: [{conditionType: example.com/open}]"));
        kvorum.await("pod", "gated").condition("ContainersReady");
        assertThat(client.pods().withName("gated").isReady()).isFalse();

        client.pods().withName("gated").subresource("status").patch(PatchContext.of(PatchType.STRATEGIC_MERGE), """
                {"status": {"conditions": [{"type": "example.com/open", "status": "True"}]}}""");

        kvorum.await("pod", "gated").condition("Ready");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void requestsThatNeedAContainerAreRejected() {
        Samples.create(client, Samples.pod("web", "restartPolicy: Always"));
        kvorum.await("pod", "web").condition("Ready");

        assertThatThrownBy(() -> client.pods().withName("web").getLog()).hasMessageContaining("simulated");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void failedWaitShowsTheObjectAndItsEvents() {
        Samples.create(client, Samples.pod("picky", "nodeSelector: {disk: gold}"));
        kvorum.await("pod", "picky")
                .until(
                        "have an event",
                        () -> !client.v1().events().list().getItems().isEmpty());

        assertThatThrownBy(
                        () -> kvorum.await("pod", "picky").within(Duration.ZERO).condition("Ready"))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll(
                        "expected Pod " + kvorum.namespace() + "/picky to have the condition Ready=True",
                        "\"disk\" : \"gold\"",
                        "Warning FailedScheduling Pod/picky: 0/3 nodes")
                .hasMessageNotContaining("managedFields");
        assertThatThrownBy(() -> kvorum.pods("app=none").within(Duration.ZERO).evict())
                .hasMessageContainingAll("app=none", "picky Pending", "FailedScheduling");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void failedWaitHidesTheDataOfASecret() {
        Samples.create(client, "apiVersion: v1\nkind: Secret\nmetadata: {name: db}\ndata: {password: c2VjcmV0}");

        assertThatThrownBy(
                        () -> kvorum.await("secret", "db").within(Duration.ZERO).until("be rotated", () -> false))
                .hasMessageContainingAll("to be rotated", "password")
                .hasMessageNotContaining("c2VjcmV0");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void unknownResourceIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kvorum.await("deploymnt", "web").exists())
                .withMessageContaining("no resource \"deploymnt\"");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void changedImageRestartsTheContainer() {
        Samples.create(client, Samples.pod("web", "restartPolicy: Always"));
        kvorum.await("pod", "web").condition("Ready");

        client.pods()
                .withName("web")
                .patch(
                        PatchContext.of(PatchType.STRATEGIC_MERGE),
                        "{\"spec\": {\"containers\": [{\"name\": \"main\", \"image\": \"nginx:2\"}]}}");

        kvorum.await("pod", "web").field("status.containerStatuses[0].image", "nginx:2");
        kvorum.await("pod", "web").within(Duration.ZERO).field("status.containerStatuses[0].restartCount", 1);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void loadBalancerWithoutAClassGetsAnAddress() {
        String service =
                "apiVersion: v1\nkind: Service\nmetadata: {name: %s}\nspec: {type: LoadBalancer, ports: [{port: 80}], %s}";
        Samples.create(client, service.formatted("other", "loadBalancerClass: example.com/other"));
        Samples.create(client, service.formatted("web", "clusterIP: 10.43.0.77"));

        kvorum.await("service", "web").field("status.loadBalancer.ingress[0].ip", "198.18.0.77");

        assertThat(client.services()
                        .withName("other")
                        .get()
                        .getStatus()
                        .getLoadBalancer()
                        .getIngress())
                .isEmpty();
    }
}
