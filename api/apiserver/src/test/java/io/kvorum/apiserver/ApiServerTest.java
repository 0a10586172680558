package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apiserver.RunningServer.Answer;
import io.kvorum.http.Exchange;
import io.kvorum.model.task.BackgroundTask;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(90)
class ApiServerTest {
    @TempDir
    static Path directory;

    @AutoClose
    private static RunningServer server;

    @BeforeAll
    static void start() throws Exception {
        server = new RunningServer(directory);
        server.makeWeb();
    }

    @Test
    void newClusterHasItsBootstrapObjects() throws Exception {
        assertThat(server.admin().get("/api/v1/namespaces").text())
                .contains("\"kube-system\"", "\"default\"", "\"kube-public\"", "\"kube-node-lease\"");
        Answer service = server.admin().get("/api/v1/namespaces/default/services/kubernetes");
        assertThat(service.at("/spec/clusterIP").asString()).isEqualTo("10.43.0.1");
        assertThat(server.admin()
                        .get("/api/v1/namespaces/default/endpoints/kubernetes")
                        .at("/subsets/0/addresses/0/ip")
                        .asString())
                .isEqualTo("192.0.2.1");
        assertThat(server.admin()
                        .get("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes")
                        .at("/endpoints/0/addresses/0")
                        .asString())
                .isEqualTo("192.0.2.1");
        assertThat(server.admin()
                        .get("/apis/rbac.authorization.k8s.io/v1/clusterroles/system:kube-scheduler")
                        .code())
                .isEqualTo(200);
        assertThat(server.admin().get("/readyz").text()).isEqualTo("ok");
        assertThat(server.admin().get("/readyz?verbose").text())
                .contains("[+]poststarthook/bootstrap ok")
                .endsWith("readyz check passed\n");
    }

    @Test
    void brokenTaskFailsOnlyHealthzAndItsReasonNeedsPermission() throws Exception {
        var runs = new CountDownLatch(2);
        try (var _ = BackgroundTask.named("example")
                .subject("tenant")
                .reportingTo(server.tasks(), System::nanoTime)
                .start(() -> {
                    runs.countDown();
                    throw new IllegalStateException("confidential");
                })) {
            runs.await();

            Answer list = server.client("anybody").get("/healthz");
            assertThat(list.code()).isEqualTo(500);
            assertThat(list.text())
                    .isEqualTo("[+]ping ok\n[-]background-tasks failed: reason withheld\nhealthz check failed\n");
            assertThat(server.client("anybody").get("/healthz/background-tasks").code())
                    .isEqualTo(403);
            assertThat(server.admin().get("/healthz/background-tasks").text())
                    .contains("example (tenant): failed for ", "confidential");
            for (String path : List.of("/healthz?exclude=background-tasks", "/livez", "/readyz")) {
                assertThat(server.admin().get(path).text()).as(path).isEqualTo("ok");
            }
            assertThat(server.admin().get("/metrics").text())
                    .contains("kvorum_background_tasks{state=\"failed\",task=\"example\"} 1");
        }
        assertThat(server.admin().get("/healthz?verbose").text())
                .isEqualTo("[+]ping ok\n[+]background-tasks ok\nhealthz check passed\n");
    }

    @Test
    void unauthenticatedRequestGets401() throws Exception {
        for (String token : new String[] {"", "nonsense"}) {
            Answer answer = server.withToken(token).get("/api/v1/pods");
            assertThat(answer.code()).isEqualTo(401);
            assertThat(answer.at("/kind").asString()).isEqualTo("Status");
            assertThat(answer.at("/reason").asString()).isEqualTo("Unauthorized");
            assertThat(answer.headers().firstValue("Audit-ID")).isPresent();
        }
    }

    @Test
    void forbiddenRequestGetsUpstreamsMessage() throws Exception {
        Answer answer = server.client("alice").get("/api/v1/namespaces/default/pods");
        assertThat(answer.code()).isEqualTo(403);
        assertThat(answer.at("/message").asString())
                .isEqualTo("pods is forbidden: User \"alice\" cannot list resource \"pods\" in API group \"\" "
                        + "in the namespace \"default\"");
        assertThat(server.client("alice").get("/metrics").at("/message").asString())
                .isEqualTo("forbidden: User \"alice\" cannot get path \"/metrics\"");
    }

    @Test
    void podGetsServiceAccountTokenVolumeTolerationsAndPriority() throws Exception {
        Answer pod = server.createPod("admitted");
        assertThat(pod.code()).as(pod.text()).isEqualTo(201);
        assertThat(pod.at("/spec/serviceAccountName").asString()).isEqualTo("default");
        assertThat(pod.at("/spec/volumes/0/name").asString()).startsWith("kube-api-access-");
        assertThat(pod.at("/spec/volumes/0/projected/sources/0/serviceAccountToken/expirationSeconds")
                        .asInt())
                .isEqualTo(3607);
        assertThat(pod.at("/spec/containers/0/volumeMounts/0/mountPath").asString())
                .isEqualTo("/var/run/secrets/kubernetes.io/serviceaccount");
        assertThat(pod.at("/spec/tolerations")).hasSize(2);
        assertThat(pod.at("/spec/tolerations/0/tolerationSeconds").asInt()).isEqualTo(300);
        assertThat(pod.at("/spec/priority").asInt(-1)).isEqualTo(0);
    }

    @Test
    void missingNamespaceRejectsCreatesAndSystemNamespacesCannotBeDeleted() throws Exception {
        Answer lost = server.admin()
                .post(
                        "/api/v1/namespaces/nowhere/configmaps",
                        "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'c'}}");
        assertThat(lost.code()).isEqualTo(404);
        assertThat(lost.at("/message").asString()).isEqualTo("namespaces \"nowhere\" not found");
        Answer kept = server.admin().delete("/api/v1/namespaces/kube-system");
        assertThat(kept.code()).isEqualTo(403);
        assertThat(kept.at("/message").asString())
                .isEqualTo("namespaces \"kube-system\" is forbidden: this namespace may not be deleted");
    }

    @Test
    void boundTokenIsValidUntilItsPodIsDeleted() throws Exception {
        server.createPod("speaker");
        Answer issued = server.admin()
                .post(
                        "/api/v1/namespaces/web/serviceaccounts/default/token",
                        "{'apiVersion':'authentication.k8s.io/v1','kind':'TokenRequest','spec':{'expirationSeconds':3607,"
                                + "'boundObjectRef':{'kind':'Pod','apiVersion':'v1','name':'speaker'}}}");
        assertThat(issued.code()).as(issued.text()).isEqualTo(201);
        String token = issued.at("/status/token").asString();
        Answer self = server.withToken(token)
                .post(
                        "/apis/authentication.k8s.io/v1/selfsubjectreviews",
                        "{'apiVersion':'authentication.k8s.io/v1','kind':'SelfSubjectReview'}");
        assertThat(self.at("/status/userInfo/username").asString()).isEqualTo("system:serviceaccount:web:default");
        assertThat(self.at("/status/userInfo/extra/authentication.kubernetes.io~1pod-name/0")
                        .asString())
                .isEqualTo("speaker");
        Answer review = server.admin()
                .post(
                        "/apis/authentication.k8s.io/v1/tokenreviews",
                        "{'apiVersion':'authentication.k8s.io/v1','kind':'TokenReview','spec':{'token':'%s'}}"
                                .formatted(token));
        assertThat(review.at("/status/authenticated").asBoolean()).isTrue();
        server.admin().delete("/api/v1/namespaces/web/pods/speaker?gracePeriodSeconds=0");
        assertThat(server.withToken(token).get("/api").code()).isEqualTo(401);
    }

    @Test
    void rolesTakeEffectAndEscalationIsPrevented() throws Exception {
        String binding = "{'apiVersion':'rbac.authorization.k8s.io/v1','kind':'RoleBinding','metadata':{'name':'%s'},"
                + "'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'ClusterRole','name':'%s'},"
                + "'subjects':[{'apiGroup':'rbac.authorization.k8s.io','kind':'User','name':'bob'}]}";
        String path = "/apis/rbac.authorization.k8s.io/v1/namespaces/web/rolebindings";
        assertThat(server.admin()
                        .post(path, binding.formatted("bob-admin", "admin"))
                        .code())
                .isEqualTo(201);
        awaitCode(server.client("bob"), "/api/v1/namespaces/web/pods", 200);
        Answer rejected = server.client("bob").post(path, binding.formatted("bob-root", "cluster-admin"));
        assertThat(rejected.code()).isEqualTo(403);
        assertThat(rejected.at("/message").asString())
                .contains("is attempting to grant RBAC permissions not currently held");
        assertThat(server.client("bob")
                        .post(path, binding.formatted("bob-view", "view"))
                        .code())
                .isEqualTo(201);
        server.admin().post(path, binding.formatted("root", "cluster-admin").replace("bob", "erin"));
        assertThat(server.client("bob")
                        .patch(path + "/root", "merge", "{'metadata':{'labels':{'a':'b'}}}")
                        .code())
                .isEqualTo(403);
        assertThat(server.client("bob")
                        .patch(path + "/root", "merge", "{'metadata':{'finalizers':['a.b/c']}}")
                        .code())
                .isEqualTo(200);
        Answer may = server.client("bob")
                .post(
                        "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
                        "{'apiVersion':'authorization.k8s.io/v1','kind':'SelfSubjectAccessReview','spec':"
                                + "{'resourceAttributes':{'verb':'create','group':'apps','resource':'deployments','namespace':'web'}}}");
        assertThat(may.at("/status/allowed").asBoolean()).as(may.text()).isTrue();
    }

    @Test
    void tokenSecretIsLabelledWithItsLastUseAndCanBeInvalidated() throws Exception {
        String secrets = "/api/v1/namespaces/web/secrets";
        server.admin().post(secrets, "{'metadata':{'name':'held'}}");
        String token = server.admin()
                .post(
                        "/api/v1/namespaces/web/serviceaccounts/default/token",
                        "{'spec':{'boundObjectRef':{'kind':'Secret','apiVersion':'v1','name':'held'}}}")
                .at("/status/token")
                .asString();
        server.admin().patch(secrets + "/held", "merge", "{'stringData':{'token':'%s'}}".formatted(token));

        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (!server.admin().get(secrets + "/held").text().contains("kubernetes.io/legacy-token-last-used")) {
            assertThat(server.withToken(token).get("/api").code()).isEqualTo(200);
            assertThat(System.nanoTime()).as("no label in time").isLessThan(deadline);
        }
        server.admin()
                .patch(
                        secrets + "/held",
                        "merge",
                        "{'metadata':{'labels':{'kubernetes.io/legacy-token-invalid-since':'2020-01-01'}}}");
        awaitCode(server.withToken(token), "/api", 401);
    }

    @Test
    void impersonatedUnauthenticatedGroupIsNotAuthenticated() throws Exception {
        assertThat(server.admin()
                        .get("/api", "Impersonate-User", "carol", "Impersonate-Group", "system:unauthenticated")
                        .code())
                .isEqualTo(403);
    }

    @Test
    void rejectionNamesAnObjectByItsGenerateNamePrefix() throws Exception {
        Answer answer = server.admin()
                .post(
                        "/api/v1/namespaces/web/pods",
                        "{'metadata':{'generateName':'w-'},'spec':{'serviceAccountName':'none','containers':[{'name':'c','image':'a'}]}}");

        assertThat(answer.at("/message").asString()).startsWith("pods \"w-\" is forbidden");
    }

    @Test
    void administratorsCanImpersonateUsers() throws Exception {
        Answer answer =
                server.admin().get("/api/v1/pods", "Impersonate-User", "carol", "Impersonate-Group", "nobodies");
        assertThat(answer.code()).isEqualTo(403);
        assertThat(answer.text()).contains("carol");
        Answer rejected = server.client("dave").get("/api/v1/pods", "Impersonate-User", "carol");
        assertThat(rejected.at("/message").asString())
                .isEqualTo("users \"carol\" is forbidden: User \"dave\" cannot impersonate resource \"users\" "
                        + "in API group \"\" at the cluster scope");
    }

    @Test
    void discoveryIsServedInBothFormats() throws Exception {
        assertThat(server.client("x").get("/api/v1").text()).contains("\"pods/log\"");
        assertThat(server.client("x").get("/apis").text()).contains("\"apps\"");
        Answer aggregated = server.client("x")
                .get(
                        "/apis",
                        "Accept",
                        "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json");
        assertThat(aggregated.headers().firstValue("Content-Type"))
                .contains("application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList");
        assertThat(aggregated.at("/kind").asString()).isEqualTo("APIGroupDiscoveryList");
        String tag = aggregated.headers().firstValue("ETag").orElseThrow();
        assertThat(server.client("x")
                        .get(
                                "/apis",
                                "Accept",
                                "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList",
                                "If-None-Match",
                                tag)
                        .code())
                .isEqualTo(304);
        assertThat(server.client("x")
                        .get("/openapi/v3")
                        .at("/paths/api~1v1/serverRelativeURL")
                        .asString())
                .startsWith("/openapi/v3/api/v1?hash=");
        assertThat(server.client("x").get("/openapi/v3/api/v1").at("/openapi").asString())
                .isEqualTo("3.0.0");
        assertThat(server.client("x").get("/version").at("/gitVersion").asString())
                .isEqualTo("v1.36.0+kvorum1");
        assertThat(server.client("x").get("/apis/nonsense/v1/things").code()).isEqualTo(403);
        assertThat(server.admin().get("/apis/nonsense/v1/things").code()).isEqualTo(404);
        assertThat(server.admin().get("/metrics").text()).contains("apiserver_request_total{");
    }

    @Test
    void aggregatedGroupIsUnavailableRatherThanNotFound() throws Exception {
        String services = "/apis/apiregistration.k8s.io/v1/apiservices";
        Answer made = server.admin()
                .post(
                        services,
                        "{'metadata':{'name':'v1beta1.metrics.k8s.io'},'spec':{'group':'metrics.k8s.io','version':'v1beta1',"
                                + "'groupPriorityMinimum':100,'versionPriority':100,'insecureSkipTLSVerify':true,"
                                + "'service':{'name':'metrics-server','namespace':'kube-system'}}}");
        assertThat(made.code()).as(made.text()).isEqualTo(201);

        awaitCode(server.admin(), "/apis/metrics.k8s.io/v1beta1/nodes", 503);
        Answer asked = server.admin().get("/apis/metrics.k8s.io/v1beta1/nodes");

        assertThat(asked.code()).isEqualTo(503);
        assertThat(asked.at("/reason").asString()).isEqualTo("ServiceUnavailable");
        assertThat(asked.headers().firstValue("Retry-After")).isEmpty();
        assertThat(server.admin().get("/apis/metrics.k8s.io/v1beta1").code()).isEqualTo(503);
        assertThat(server.admin().get("/apis/metrics.k8s.io/v9/nodes").code()).isEqualTo(404);
        assertThat(server.admin()
                        .get("/apis/metrics.k8s.io")
                        .at("/preferredVersion/version")
                        .asString())
                .isEqualTo("v1beta1");
    }

    @Test
    void extensionServersFindApiServicesAndClientCas() throws Exception {
        String services = "/apis/apiregistration.k8s.io/v1/apiservices";
        for (String name : List.of("v1.", "v1.apps", "v2.autoscaling")) {
            Answer found = server.admin().get(services + "/" + name);
            for (int tries = 0; found.code() == 404 && tries < 1000; tries++) {
                found = server.admin().get(services + "/" + name);
            }
            assertThat(found.code()).as(name).isEqualTo(200);
        }
        assertThat(server.admin()
                        .get("/apis/networking.k8s.io/v1/servicecidrs/kubernetes")
                        .at("/spec/cidrs/0")
                        .asString())
                .isEqualTo("10.43.0.0/16");
        assertThat(server.admin().get(services + "/v1.apps").at("/spec/group").asString())
                .isEqualTo("apps");
        assertThat(server.admin()
                        .get("/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication")
                        .at("/data/client-ca-file")
                        .asString())
                .startsWith("-----BEGIN CERTIFICATE-----");
    }

    @Test
    void logsAreStreamedFromTheKubelet() throws Exception {
        var asked = new LinkedBlockingQueue<String>();
        int kubelet = server.serve("log-node", exchange -> {
            asked.add(exchange.rawPath() + "?" + exchange.rawQuery() + " "
                    + exchange.peerCertificates()
                            .getFirst()
                            .getSubjectX500Principal()
                            .getName());
            exchange.respond(200, "text/plain", "hello\n".getBytes(StandardCharsets.UTF_8));
        });
        server.runPod("logger", "log-node", kubelet);
        Answer log = server.admin().get("/api/v1/namespaces/web/pods/logger/log?tailLines=5&timestamps=true");
        assertThat(log.text()).isEqualTo("hello\n");
        assertThat(asked.poll(5, TimeUnit.SECONDS))
                .startsWith("/containerLogs/web/logger/c?timestamps=true&tailLines=5 ")
                .contains("CN=system:apiserver");
        assertThat(server.admin()
                        .get("/api/v1/namespaces/web/pods/logger/log?container=x")
                        .at("/message")
                        .asString())
                .isEqualTo("container x is not valid for pod logger");
    }

    @Test
    void unreachableKubeletIsReachedThroughItsTunnel() throws Exception {
        int kubelet = server.serve(
                "hidden-node",
                exchange -> exchange.respond(200, "text/plain", "hello\n".getBytes(StandardCharsets.UTF_8)));
        server.runPod("hidden", "hidden-node", 1);
        assertThat(server.admin()
                        .get("/api/v1/namespaces/web/pods/hidden/log")
                        .at("/message")
                        .asString())
                .contains("cannot reach the kubelet at 127.0.0.1:1");

        server.tunnel("hidden-node", kubelet);

        assertThat(server.admin().get("/api/v1/namespaces/web/pods/hidden/log").text())
                .isEqualTo("hello\n");
    }

    @Test
    void execStreamIsProxiedUnchanged() throws Exception {
        var asked = new LinkedBlockingQueue<String>();
        int kubelet = server.serve("exec-node", exchange -> {
            asked.add(exchange.method() + " " + exchange.rawPath() + "?" + exchange.rawQuery() + " "
                    + exchange.requestHeaders()
                            .first("X-Stream-Protocol-Version")
                            .orElse("none"));
            exchange.responseHeaders().set("Connection", "Upgrade").set("Upgrade", "SPDY/3.1");
            exchange.responseHeaders().set("X-Stream-Protocol-Version", "v4.channel.k8s.io");
            try (Exchange.Duplex duplex = exchange.upgrade()) {
                duplex.input().transferTo(duplex.output());
                duplex.output().close();
            }
        });
        server.runPod("shell", "exec-node", kubelet);
        try (SSLSocket socket = (SSLSocket) server.tls("system:admin", "system:masters")
                .getSocketFactory()
                .createSocket("127.0.0.1", server.port())) {
            socket.setSoTimeout(20_000);
            OutputStream out = socket.getOutputStream();
            out.write(("POST /api/v1/namespaces/web/pods/shell/exec?command=sh&command=-c&stdin=true&stdout=true"
                            + "&container=c HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n"
                            + "X-Stream-Protocol-Version: v4.channel.k8s.io\r\nContent-Length: 0\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            InputStream in = socket.getInputStream();
            assertThat(head(in))
                    .startsWith("HTTP/1.1 101")
                    .containsIgnoringCase("X-Stream-Protocol-Version: v4.channel");
            out.write("echo".getBytes(StandardCharsets.US_ASCII));
            assertThat(in.readNBytes(4)).asString().isEqualTo("echo");
            socket.shutdownOutput();
            assertThat(in.read()).isEqualTo(-1);
        }
        assertThat(asked.poll(5, TimeUnit.SECONDS))
                .isEqualTo("POST /exec/web/shell/c?command=sh&command=-c&input=1&output=1 v4.channel.k8s.io");
    }

    @Test
    void aNodeReadsOnlyItsOwnPodsSecretsAndChangesOnlyItself() throws Exception {
        RunningServer.Client node = server.client("system:node:own-node", "system:nodes");
        assertThat(node.post(
                                "/api/v1/nodes",
                                "{'apiVersion':'v1','kind':'Node','metadata':{'name':'own-node','labels':{'kubernetes.io/os':'linux'}}}")
                        .code())
                .isEqualTo(201);
        assertThat(server.admin()
                        .get("/api/v1/nodes/own-node")
                        .at("/spec/taints/0/key")
                        .asString())
                .isEqualTo("node.kubernetes.io/not-ready");
        assertThat(node.post("/api/v1/nodes", "{'apiVersion':'v1','kind':'Node','metadata':{'name':'other-node'}}")
                        .code())
                .isEqualTo(403);
        assertThat(node.get("/api/v1/namespaces/web/secrets/any").at("/message").asString())
                .contains("no relationship found between node 'own-node' and this object");
        assertThat(node.get("/api/v1/pods?fieldSelector=spec.nodeName%3Down-node")
                        .code())
                .isEqualTo(200);
    }

    private static void awaitCode(RunningServer.Client client, String path, int code) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (client.get(path).code() != code) {
            assertThat(System.nanoTime()).as("no " + code + " in time").isLessThan(deadline);
        }
    }

    static String head(InputStream in) throws Exception {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            assertThat(next).isNotNegative();
            head.append((char) next);
        }
        return head.toString();
    }
}
