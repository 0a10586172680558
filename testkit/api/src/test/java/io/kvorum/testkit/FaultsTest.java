package io.kvorum.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@KvorumTest(cluster = KvorumTest.Cluster.PER_CLASS)
@Tag("slow")
class FaultsTest {
    static KubernetesClient ofClass;
    KubernetesClient client;
    Kvorum kvorum;

    private static int codeOf(Runnable request) {
        return catchThrowableOfType(KubernetesClientException.class, request::run)
                .getCode();
    }

    @Test
    void conflictAffectsOnlyTheNextMatchingWrite() {
        Samples.create(client, Samples.configMap("a"));
        Fault fault = kvorum.requests("update,patch", "configmaps").times(1).conflict();
        ConfigMap stored = client.configMaps().withName("a").get();
        stored.setData(Map.of("k", "v"));

        assertThatThrownBy(() -> client.resource(stored).update())
                .hasMessageContaining("Operation cannot be fulfilled on configmaps \"a\"");
        assertThat(client.configMaps().withName("a").get().getData()).isEmpty();
        assertThat(client.resource(stored).update().getData()).containsKey("k");
        assertThat(fault.count()).isEqualTo(1);
    }

    @Test
    void rejectionLastsUntilItIsClosedAndSparesOtherNamespacesAndControllers() {
        Fault fault = kvorum.requests("create", "*").reject(403, "no");

        assertThat(codeOf(() -> Samples.create(client, Samples.configMap("a")))).isEqualTo(403);
        Samples.create(ofClass, Samples.configMap("elsewhere"));
        kvorum.await("configmap", "kube-root-ca.crt").exists();

        fault.close();
        Samples.create(client, Samples.configMap("a"));
    }

    @Test
    void subresourceIsSelectedSeparately() {
        Samples.create(client, Samples.workload("Deployment", "web", ""));
        kvorum.requests("*", "deployments/scale").reject(403, "no");

        assertThat(client.apps().deployments().withName("web").get()).isNotNull();
        assertThat(codeOf(() -> client.apps().deployments().withName("web").scale()))
                .isEqualTo(403);
    }

    @Test
    void delayedRequestIsServedWhenTheFaultEnds() throws Exception {
        Fault fault = kvorum.requests("create", "configmaps").delay(Duration.ofHours(1));
        var creation = CompletableFuture.runAsync(() -> Samples.create(client, Samples.configMap("slow")));
        kvorum.await("configmap", "slow").until("be requested", () -> fault.count() == 1);
        assertThat(client.configMaps().withName("slow").get()).isNull();

        fault.close();

        creation.get(20, TimeUnit.SECONDS);
        kvorum.await("configmap", "slow").exists();
    }

    @Test
    void invalidSelectionsAreRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kvorum.requests("post", "pods").conflict())
                .withMessageContaining("verbs");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kvorum.requests("get", "pods/state").conflict())
                .withMessageContaining("subresource");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kvorum.requests("get", "shops").conflict())
                .withMessageContaining("no resource");
    }

    @Test
    void informerOfTheClassResumesAfterItsWatchIsClosed() {
        try (var informer = ofClass.configMaps().inAnyNamespace().inform()) {
            Fault reconnects = kvorum.requests("watch", "configmaps").delay(Duration.ZERO);

            kvorum.closeWatches();
            Samples.create(client, Samples.configMap("later"));

            kvorum.await("configmap", "later")
                    .until(
                            "reach the informer",
                            () -> informer.getStore().getByKey(kvorum.namespace() + "/later") != null);
            kvorum.await("configmap", "later").until("be watched again", () -> reconnects.count() > 0);
        }
    }

    @Test
    void expiredHistoryEndsWatchesAndRejectsOldVersions() throws Exception {
        String version = client.secrets().list().getMetadata().getResourceVersion();
        var before = new CompletableFuture<Integer>();
        var after = new CompletableFuture<Integer>();
        client.secrets().withResourceVersion(version).watch(reportingEnd(before));

        kvorum.expireHistory();
        client.secrets().withResourceVersion(version).watch(reportingEnd(after));

        assertThat(before.get(20, TimeUnit.SECONDS)).isEqualTo(410);
        assertThat(after.get(20, TimeUnit.SECONDS)).isEqualTo(410);
        Samples.create(client, Samples.workload("Deployment", "web", ""));
        kvorum.await("deployment", "web").condition("Available");
    }

    private static <T> Watcher<T> reportingEnd(CompletableFuture<Integer> code) {
        return new Watcher<>() {
            @Override
            public void eventReceived(Action action, T object) {}

            @Override
            public void onClose(WatcherException cause) {
                code.complete(cause.asClientException().getCode());
            }
        };
    }

    @Test
    void faultsAndWaitsCoverADefaultClientInItsOwnNamespace() {
        try (KubernetesClient operator = new KubernetesClientBuilder().build()) {
            Samples.create(operator, "apiVersion: v1\nkind: Namespace\nmetadata: {name: of-operator}");
            Runnable write = () -> operator.resource(Samples.configMap("a"))
                    .inNamespace("of-operator")
                    .create();
            Fault fault = kvorum.requests("*", "configmaps").times(2).reject(403, "no");

            assertThat(codeOf(write)).isEqualTo(403);
            assertThat(codeOf(() -> Samples.create(operator, Samples.configMap("a"))))
                    .isEqualTo(403);
            write.run();

            assertThat(fault.count()).isEqualTo(2);
            kvorum.await("configmap", "a").within(Duration.ZERO).exists();
            assertThatThrownBy(() ->
                            kvorum.await("configmap", "a").within(Duration.ZERO).deleted())
                    .hasMessageContaining("of-operator/a to be deleted");
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void faultOfAParallelTestSparesDefaultClients() {
        try (KubernetesClient operator = new KubernetesClientBuilder().build()) {
            kvorum.requests("get", "serviceaccounts").reject(403, "no");

            assertThat(operator.serviceAccounts().withName("default").get()).isNotNull();
            assertThat(codeOf(() -> client.serviceAccounts().withName("default").get()))
                    .isEqualTo(403);
        }
    }
}
