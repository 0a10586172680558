package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apiserver.RunningServer.Answer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ResourceQuotaTest {
    @TempDir
    static Path directory;

    @AutoClose
    private static RunningServer server;

    private static RunningServer.Client admin;

    @BeforeAll
    static void start() throws Exception {
        server = new RunningServer(directory);
        admin = server.admin();
    }

    private static void makeNamespace(String name) throws Exception {
        require(admin.post(
                "/api/v1/namespaces",
                "{'apiVersion':'v1','kind':'Namespace','metadata':{'name':'%s'}}".formatted(name)));
        require(admin.post(
                "/api/v1/namespaces/%s/serviceaccounts".formatted(name),
                "{'apiVersion':'v1','kind':'ServiceAccount','metadata':{'name':'default'}}"));
    }

    private static void limit(String namespace, String name, String hard, String more) throws Exception {
        require(admin.post(
                "/api/v1/namespaces/%s/resourcequotas".formatted(namespace),
                "{'apiVersion':'v1','kind':'ResourceQuota','metadata':{'name':'%s'},'spec':{'hard':{%s}%s}}"
                        .formatted(name, hard, more)));
    }

    private static void require(Answer answer) {
        assertThat(answer.code()).as(answer.text()).isLessThan(300);
    }

    private static Answer createPod(String namespace, String name, String resources, String more) throws Exception {
        return admin.post(
                "/api/v1/namespaces/%s/pods".formatted(namespace),
                ("{'apiVersion':'v1','kind':'Pod','metadata':{'name':'%s'},'spec':{%s"
                                + "'containers':[{'name':'c','image':'i','resources':{%s}}]}}")
                        .formatted(name, more, resources));
    }

    private static String message(Answer rejected) {
        assertThat(rejected.code()).as(rejected.text()).isEqualTo(403);
        return rejected.at("/message").asString();
    }

    private static void awaitUsed(String namespace, String quota, String resource, String amount) throws Exception {
        String path = "/api/v1/namespaces/%s/resourcequotas/%s".formatted(namespace, quota);
        String pointer = "/status/used/" + resource.replace("/", "~1");
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        for (Answer now = admin.get(path); !now.at(pointer).asString("").equals(amount); now = admin.get(path)) {
            assertThat(System.nanoTime()).as(now.text()).isLessThan(deadline);
        }
    }

    @Test
    void concurrentWritersDoNotExceedTheQuota() throws Exception {
        makeNamespace("crowd");
        limit("crowd", "few", "'count/configmaps':'12','pods':'5'", "");
        List<Callable<Integer>> writers = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            String name = "c" + i;
            writers.add(() -> admin.post(
                            "/api/v1/namespaces/crowd/configmaps",
                            "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'%s'}}".formatted(name))
                    .code());
        }
        List<Integer> codes = new ArrayList<>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Integer> each : threads.invokeAll(writers)) {
                codes.add(each.get());
            }
        }
        int made = admin.get("/api/v1/namespaces/crowd/configmaps").at("/items").size();
        assertThat(made).isEqualTo(12);
        assertThat(codes).filteredOn(code -> code == 201).hasSize(12);
        assertThat(codes).filteredOn(code -> code == 403).hasSize(28);
        assertThat(admin.get("/api/v1/namespaces/crowd/resourcequotas/few")
                        .at("/status/used/count~1configmaps")
                        .asString())
                .isEqualTo("12");
    }

    @Test
    void podIsRejectedWithUpstreamsMessage() throws Exception {
        makeNamespace("tight");
        limit("tight", "compute", "'requests.cpu':'1','limits.memory':'1Gi','pods':'3'", "");

        assertThat(message(createPod("tight", "silent", "", "")))
                .isEqualTo("pods \"silent\" is forbidden: failed quota: compute: must specify limits.memory for: c; "
                        + "requests.cpu for: c");
        String some = "'requests':{'cpu':'600m'},'limits':{'memory':'256Mi'}";
        require(createPod("tight", "first", some, ""));
        assertThat(message(createPod("tight", "second", some, "")))
                .isEqualTo("pods \"second\" is forbidden: exceeded quota: compute, requested: requests.cpu=600m, "
                        + "used: requests.cpu=600m, limited: requests.cpu=1");
        awaitUsed("tight", "compute", "limits.memory", "256Mi");
    }

    @Test
    void deletedOrTerminatedObjectsReleaseQuotaImmediately() throws Exception {
        makeNamespace("turnover");
        limit("turnover", "one", "'pods':'1'", "");
        String pods = "/api/v1/namespaces/turnover/pods/";
        require(createPod("turnover", "a", "", ""));
        assertThat(message(createPod("turnover", "b", "", ""))).contains("exceeded quota: one, requested: pods=1");

        require(admin.delete(pods + "a?gracePeriodSeconds=0"));
        require(createPod("turnover", "b", "", ""));
        require(admin.patch(pods + "b/status", "merge", "{'status':{'phase':'Succeeded'}}"));
        require(createPod("turnover", "c", "", ""));

        require(admin.delete(pods + "c?gracePeriodSeconds=0"));
        awaitUsed("turnover", "one", "pods", "0");
    }

    @Test
    void quotaAppliesOnlyToPodsInItsScopes() throws Exception {
        makeNamespace("scoped");
        limit("scoped", "bulk", "'pods':'0'", ",'scopes':['BestEffort']");
        limit(
                "scoped",
                "urgent",
                "'pods':'0'",
                ",'scopeSelector':{'matchExpressions':[{'scopeName':'PriorityClass','operator':'In',"
                        + "'values':['system-node-critical']}]}");

        assertThat(message(createPod("scoped", "idle", "", ""))).contains("exceeded quota: bulk");
        String asks = "'requests':{'cpu':'1'}";
        require(createPod("scoped", "busy", asks, ""));
        assertThat(message(createPod("scoped", "vital", asks, "'priorityClassName':'system-node-critical',")))
                .contains("exceeded quota: urgent");
    }

    @Test
    void servicesAndClaimsAreChargedByTheirUsage() throws Exception {
        makeNamespace("things");
        limit(
                "things",
                "all",
                "'services.nodeports':'1','requests.storage':'5Gi','fast.storageclass.storage.k8s.io/requests.storage':'1Gi',"
                        + "'persistentvolumeclaims':'9'",
                "");
        String service =
                "{'apiVersion':'v1','kind':'Service','metadata':{'name':'%s'},'spec':{'type':'%s','ports':[{'port':80}]}}";
        String services = "/api/v1/namespaces/things/services";
        require(admin.post(services, service.formatted("a", "NodePort")));
        require(admin.post(services, service.formatted("b", "ClusterIP")));
        assertThat(message(admin.patch(services + "/b", "merge", "{'spec':{'type':'NodePort'}}")))
                .contains("exceeded quota: all, requested: services.nodeports=1");

        String claim = "{'apiVersion':'v1','kind':'PersistentVolumeClaim','metadata':{'name':'%s'},'spec':{"
                + "'accessModes':['ReadWriteOnce'],'storageClassName':'%s','resources':{'requests':{'storage':'%s'}}}}";
        String claims = "/api/v1/namespaces/things/persistentvolumeclaims";
        require(admin.post(claims, claim.formatted("a", "slow", "2Gi")));
        assertThat(message(admin.post(claims, claim.formatted("b", "slow", "4Gi"))))
                .contains("requested: requests.storage=4Gi, used: requests.storage=2Gi, limited: requests.storage=5Gi");
        assertThat(message(admin.post(claims, claim.formatted("c", "fast", "2Gi"))))
                .contains("fast.storageclass.storage.k8s.io/requests.storage=2Gi");
    }

    @Test
    void wrongUsageIsCorrected() throws Exception {
        makeNamespace("healing");
        require(createPod("healing", "early", "", ""));
        limit("healing", "late", "'pods':'2'", "");
        awaitUsed("healing", "late", "pods", "1");
        String status = "/api/v1/namespaces/healing/resourcequotas/late/status";

        require(admin.patch(status, "merge", "{'status':{'used':{'pods':'2'}}}"));

        require(createPod("healing", "second", "", ""));
        assertThat(message(createPod("healing", "third", "", ""))).contains("used: pods=2, limited: pods=2");
    }
}
