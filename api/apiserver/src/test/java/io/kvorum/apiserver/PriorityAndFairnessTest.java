package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apiserver.RunningServer.Answer;
import io.kvorum.apiserver.RunningServer.Client;
import io.kvorum.http.Exchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a server with a concurrency limit of ten. */
@Timeout(90)
@Tag("slow")
class PriorityAndFairnessTest {
    private static final String SCHEMAS = "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas";
    private static final String LEVELS = "/apis/flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations";
    private static final String TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";

    @TempDir
    static Path directory;

    @AutoClose
    private static RunningServer server;

    @BeforeAll
    static void start() throws Exception {
        server = new RunningServer(directory, Map.of(), new ApiServerConfig.Limits(6, 4, Duration.ofMinutes(5)));
        server.makeWeb();
        until(() -> server.admin().get(SCHEMAS).at("/items").size() == 11);
    }

    private static void until(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.onSpinWait();
        }
    }

    @Test
    void responsesIdentifyTheSchemaAndTheLevel() throws Exception {
        Answer answer = server.client("system:node:h1", "system:nodes").get("/api/v1/nodes/h1");
        assertThat(answer.headers().firstValue("X-Kubernetes-PF-FlowSchema-UID"))
                .contains(server.admin()
                        .get(SCHEMAS + "/system-node-high")
                        .at("/metadata/uid")
                        .asString());
        assertThat(answer.headers().firstValue("X-Kubernetes-PF-PriorityLevel-UID"))
                .contains(server.admin()
                        .get(LEVELS + "/node-high")
                        .at("/metadata/uid")
                        .asString());
    }

    @Test
    void defaultObjectsAreRestoredUnlessAdministratorsManageThem() throws Exception {
        String level = LEVELS + "/workload-low";
        String change = "{'metadata':{'annotations':{'apf.kubernetes.io/autoupdate-spec':'%s'}},"
                + "'spec':{'limited':{'nominalConcurrencyShares':77}}}";
        server.admin().patch(level, "merge", change.formatted("false"));
        server.admin().patch(LEVELS + "/system", "merge", change.formatted("true"));
        server.admin().delete(SCHEMAS + "/probes");

        until(() -> server.admin().get(SCHEMAS + "/probes").code() == 200 && shares(LEVELS + "/system") == 30);
        assertThat(shares(level)).isEqualTo(77);

        Answer rejected = server.admin().patch(SCHEMAS + "/catch-all", "merge", "{'spec':{'matchingPrecedence':9}}");
        assertThat(rejected.code()).isEqualTo(422);
        assertThat(rejected.at("/message").asString()).contains("spec of 'catch-all' must equal the fixed value");
    }

    @Test
    void upToDateObjectsAreNotRewritten() throws Exception {
        until(() -> column("catch-all").equals("False"));
        String version = version("catch-all");
        server.admin().post(SCHEMAS, schema("nudge"));
        until(() -> column("nudge").equals("True"));
        assertThat(version("catch-all")).isEqualTo(version);
    }

    /** Such as a server of another release. */
    @Test
    void conflictingSpecWritesAreRateLimited() throws Exception {
        String level = LEVELS + "/leader-election";
        int writes = 0;
        for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(3); System.nanoTime() < end; writes++) {
            server.admin().patch(level, "merge", "{'spec':{'limited':{'nominalConcurrencyShares':77}}}");
            until(() -> shares(level) == 10);
        }
        assertThat(writes).isLessThanOrEqualTo(5);
    }

    private static String version(String schema) throws Exception {
        return server.admin()
                .get(SCHEMAS + "/" + schema)
                .at("/metadata/resourceVersion")
                .asString();
    }

    private static String schema(String name) {
        return ("{'apiVersion':'flowcontrol.apiserver.k8s.io/v1','kind':'FlowSchema','metadata':{'name':'%s'},"
                        + "'spec':{'priorityLevelConfiguration':{'name':'gone'}}}")
                .formatted(name);
    }

    private static int shares(String level) throws Exception {
        return server.admin()
                .get(level)
                .at("/spec/limited/nominalConcurrencyShares")
                .asInt();
    }

    @Test
    void schemaWithMissingLevelIsDangling() throws Exception {
        Answer created = server.admin().post(SCHEMAS, schema("mine"));
        assertThat(created.code()).as(created.text()).isEqualTo(201);
        assertThat(created.headers().firstValue("Warning")).isEmpty();
        until(() -> column("mine").equals("True"));
        until(() -> column("catch-all").equals("False"));
    }

    private static String column(String schema) throws Exception {
        return server.admin()
                .get(SCHEMAS + "/" + schema, "Accept", TABLE)
                .at("/rows/0/cells/5")
                .asString();
    }

    /** The key guarantee on small hosts. The lists in this test never complete. */
    @Test
    void nodesRenewTheirLeasesWhileListsWait() throws Exception {
        var end = new CountDownLatch(1);
        try (var slow = new FakeExtensionServer(server, directory, "slow", exchange -> answerAfter(end, exchange));
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            slow.register("slow.test", "v1");
            until(() -> server.admin().get("/apis/slow.test/v1").code() == 200);
            server.admin()
                    .post(
                            "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
                            "{'apiVersion':'rbac.authorization.k8s.io/v1','kind':'ClusterRoleBinding','metadata':{'name':'flood'},"
                                    + "'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'ClusterRole','name':'cluster-admin'},"
                                    + "'subjects':[{'apiGroup':'rbac.authorization.k8s.io','kind':'User','name':'flood'}]}");
            Client client = server.client("flood");
            List<Future<Answer>> lists = new ArrayList<>();
            for (int i = 0; i < 15; i++) {
                lists.add(threads.submit(() -> client.get("/apis/slow.test/v1/things")));
            }
            until(PriorityAndFairnessTest::hasWaitingLists);

            Client node = server.client("system:node:h1", "system:nodes");
            Answer renewed = node.post(
                    "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases",
                    "{'apiVersion':'coordination.k8s.io/v1','kind':'Lease','metadata':{'name':'h1'},"
                            + "'spec':{'holderIdentity':'h1','leaseDurationSeconds':40}}");
            assertThat(renewed.code()).as(renewed.text()).isEqualTo(201);
            assertThat(server.client("anybody").get("/readyz").code()).isEqualTo(200);
            assertThat(lists).noneMatch(Future::isDone);

            end.countDown();
            for (Future<Answer> list : lists) {
                assertThat(list.get().code()).isEqualTo(200);
            }
        } finally {
            end.countDown();
        }
    }

    private static void answerAfter(CountDownLatch end, Exchange exchange) throws IOException {
        try {
            boolean isReady = !exchange.path().endsWith("/things") || end.await(60, TimeUnit.SECONDS);
            exchange.respond(isReady ? 200 : 504, "application/json", "{}".getBytes(StandardCharsets.UTF_8));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean hasWaitingLists() throws Exception {
        return server.admin()
                .get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith("apiserver_flowcontrol_current_inqueue_requests"))
                .anyMatch(line -> line.contains("global-default") && !line.endsWith(" 0.0"));
    }
}
