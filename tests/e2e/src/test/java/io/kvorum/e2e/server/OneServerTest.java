package io.kvorum.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests one server through kubectl. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OneServerTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @RegisterExtension
    private static final Lab lab = new Lab("one", "10.90.0", 1);

    private static OneServer server;

    private static final String TILL_SETTINGS = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: till}\n";

    @BeforeAll
    static void start() throws IOException {
        Path manifests = Files.createDirectories(lab.path("h1", "/var/lib/rancher/k3s/server/manifests"));
        Files.writeString(manifests.resolve("hours.yaml"), """
                apiVersion: v1
                kind: ConfigMap
                metadata: {name: hours, namespace: deployed}
                data: {open: "9"}
                ---
                apiVersion: v1
                kind: Namespace
                metadata: {name: deployed}
                ---
                apiVersion: monitoring.coreos.com/v1
                kind: ServiceMonitor
                metadata: {name: nobody}
                """);
        Files.writeString(manifests.resolve("till.yaml"), TILL_SETTINGS + """
                ---
                apiVersion: v1
                kind: Secret
                metadata: {name: till}
                """);
        server = OneServer.start(lab);
    }

    @Test
    void theNodeIsReadyWithItsRoles() {
        assertThat(server.kubectl("get", "nodes"))
                .contains("h1")
                .contains(" Ready ")
                .contains("control-plane");
    }

    @Test
    void theTlsLibraryIsLoadedFromOutsideTheJavaRuntime() {
        etcdctl(Distribution.command("etcdctl"), "endpoint", "health");

        assertThat(lab.exec("h1", SOON, "sh", "-c", "grep tcnative /proc/$(cat /run/lab/kvorum.pid)/maps")
                        .expectSuccess())
                .contains("/lib/native/");
    }

    @Test
    void nodeReportsItsProviderAndStartupArgumentsAsInK3s() {
        assertThat(server.kubectl("get", "node", "h1", "-o", "jsonpath={.spec.providerID}"))
                .isEqualTo("k3s://h1");
        assertThat(server.kubectl("get", "node", "h1", "-o", "jsonpath={.metadata.annotations.k3s\\.io/node-args}"))
                .isEqualTo("[\"server\",\"--prefer-bundled-bin\",\"--write-kubeconfig-mode\",\"644\","
                        + "\"--disable\",\"traefik\"]");
    }

    @Test
    void autoDeployManifestsAreAppliedAndFailuresGetEvents() {
        Await.until(
                "the manifest is applied",
                Duration.ofSeconds(20),
                () -> server.tryKubectl("-n", "deployed", "get", "configmap", "hours")
                                .exitCode()
                        == 0);
        Await.until(
                "an Event tells of the rest",
                Duration.ofSeconds(20),
                () -> server.kubectl("describe", "addon", "hours", "-n", "kube-system")
                        .contains("this cluster has no kind \"ServiceMonitor\""));
    }

    @Test
    void anInterruptedCopyOfAManifestDeletesNoSecret() throws IOException {
        Await.until(
                "the manifest is applied",
                Duration.ofSeconds(30),
                () -> server.tryKubectl("describe", "addon", "till", "-n", "kube-system")
                        .out()
                        .contains("AppliedManifest"));

        Files.writeString(lab.path("h1", "/var/lib/rancher/k3s/server/manifests/till.yaml"), TILL_SETTINGS);

        Await.until(
                "an Event reports the wait",
                Duration.ofSeconds(60),
                () -> server.kubectl("describe", "addon", "till", "-n", "kube-system")
                        .contains("Secret till is kept"));
        server.kubectl("get", "secret", "till");
    }

    @Test
    void aPodRunsAndServesHttp() {
        server.kubectl("run", "web", "--image=nginx");
        server.kubectl("wait", "--for=condition=Ready", "pod/web", "--timeout=60s");

        String address = server.kubectl("get", "pod", "web", "-o", "jsonpath={.status.podIP}");
        assertThat(curl("http://" + address + "/")).contains("Welcome to nginx!");
        assertThat(server.kubectl("get", "pods")).containsPattern("web\\s+1/1\\s+Running\\s+0");
        assertThat(server.kubectl("logs", "web")).contains("GET / HTTP/1.1");
        assertThat(server.kubectl("exec", "web", "--", "cat", "/etc/hostname")).isEqualTo("web\n");
        assertThat(server.kubectl("describe", "pod", "web"))
                .contains("Scheduled")
                .contains("Started");
        server.kubectl("delete", "pod", "web");
        assertThat(server.tryKubectl("get", "pod", "web").expectFailure()).contains("NotFound");
    }

    @Test
    void execPassesTheExitCodeAndStandardInput() {
        server.apply(pod("shell", "sleep 3600"));
        server.kubectl("wait", "--for=condition=Ready", "pod/shell", "--timeout=60s");

        assertThat(server.tryKubectl("exec", "shell", "--", "sh", "-c", "exit 7")
                        .exitCode())
                .isEqualTo(7);
        assertThat(server.kubectl("exec", "shell", "--", "sh", "-c", "echo $KUBERNETES_SERVICE_HOST"))
                .isEqualTo("10.43.0.1\n");
        assertThat(server.kubectl("exec", "shell", "--", "ls", "/var/run/secrets/kubernetes.io/serviceaccount"))
                .contains("ca.crt")
                .contains("token")
                .contains("namespace");
        server.kubectl("delete", "pod", "shell", "--grace-period=1");
    }

    @Test
    void deletingANamespaceDeletesObjectsOfManyKinds() {
        server.apply(resource("shop.yaml"));
        server.kubectl("-n", "shop", "rollout", "status", "deployment/front", "--timeout=60s");
        server.kubectl("-n", "shop", "wait", "--for=condition=Complete", "job/once", "--timeout=60s");

        assertThat(server.kubectl("-n", "shop", "logs", "job/once")).isEqualTo("hello from a ConfigMap, s3cret\n");
        Await.until(
                "endpoints of the Service",
                SOON,
                () -> server.kubectl(
                                        "-n",
                                        "shop",
                                        "get",
                                        "endpointslices",
                                        "-o",
                                        "jsonpath={.items[*].endpoints[*].addresses[0]}")
                                .split(" ")
                                .length
                        == 2);
        assertThat(server.apply(resource("shop.yaml"))).contains("deployment.apps/front unchanged");

        server.kubectl("delete", "namespace", "shop", "--timeout=90s");
        assertThat(server.tryKubectl("get", "namespace", "shop").expectFailure())
                .contains("NotFound");
        Await.until(
                "the end of the namespace's containers",
                SOON,
                () -> !ctr("containers", "ls").contains("front"));
    }

    @Test
    void aDeploymentScalesRollsOutAndRollsBack() {
        server.kubectl("create", "deployment", "roll", "--image=nginx", "--replicas=2");
        server.kubectl("rollout", "status", "deployment/roll", "--timeout=60s");
        server.kubectl("scale", "deployment/roll", "--replicas=3");
        server.kubectl("rollout", "status", "deployment/roll", "--timeout=60s");
        assertThat(server.kubectl("get", "deployment", "roll")).containsPattern("roll\\s+3/3\\s+3\\s+3");

        server.kubectl("set", "image", "deployment/roll", "nginx=nginx:1.22");
        assertThat(server.kubectl("rollout", "status", "deployment/roll", "--timeout=90s"))
                .contains("successfully rolled out");
        server.kubectl("rollout", "undo", "deployment/roll");
        server.kubectl("rollout", "status", "deployment/roll", "--timeout=90s");
        assertThat(server.kubectl(
                        "get", "deployment", "roll", "-o", "jsonpath={.spec.template.spec.containers[0].image}"))
                .isEqualTo("nginx");

        server.kubectl("delete", "deployment", "roll");
        Await.until(
                "the end of the pods by garbage collection",
                SOON,
                () -> server.kubectl("get", "pods", "-l", "app=roll", "-o", "name")
                        .isEmpty());
    }

    @Test
    void explainAndDiscoveryWork() {
        assertThat(server.kubectl("explain", "pod.spec.containers"))
                .contains("containers")
                .contains("image");
        assertThat(server.kubectl("api-resources"))
                .contains("deployments")
                .contains("cronjobs")
                .contains("deploy");
        assertThat(server.kubectl("version")).contains("Server Version: v1.36");
        assertThat(server.kubectl("get", "--raw", "/readyz")).isEqualTo("ok");
    }

    @Test
    void kubectlExplainDiffApplyAndWaitWorkForCustomResources() {
        server.apply("""
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: {name: lamps.example.com}
                spec:
                  group: example.com
                  scope: Namespaced
                  names: {plural: lamps, kind: Lamp}
                  versions:
                    - name: v1
                      served: true
                      storage: true
                      subresources: {status: {}}
                      schema:
                        openAPIV3Schema:
                          description: Lights a room.
                          type: object
                          properties:
                            spec: {type: object, properties: {watts: {type: integer, description: Of the bulb.}}}
                            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
                """);
        server.kubectl("wait", "--for=condition=Established", "crd/lamps.example.com", "--timeout=30s");
        Await.until(
                "the schema of lamps",
                SOON,
                () -> server.tryKubectl("explain", "lamps").out().contains("Lights a room."),
                () -> server.tryKubectl("explain", "lamps").toString());
        assertThat(server.kubectl("explain", "lamp.spec.watts")).contains("FIELD: watts <integer>", "Of the bulb.");

        String lamp =
                "{apiVersion: example.com/v1, kind: Lamp, metadata: {name: desk, labels: {of: me}}, spec: {watts: 5}}";
        server.apply(lamp);
        String brighter = lamp.replace("5", "9");
        Shell.Outcome difference = server.kubectlWith(brighter, "diff", "-f", "-");
        assertThat(difference.exitCode()).isEqualTo(1);
        assertThat(difference.out()).contains("-  watts: 5", "+  watts: 9");

        assertThat(server.kubectlWith(brighter, "apply", "--server-side", "--field-manager=other", "-f", "-")
                        .expectFailure())
                .contains("conflict with \"kubectl-client-side-apply\" using example.com/v1: .spec.watts");
        // Server-side apply takes over the fields of client-side apply.
        for (String next : new String[] {brighter, brighter.replace(", labels: {of: me}", "")}) {
            Shell.Outcome applied = server.kubectlWith(next, "apply", "--server-side", "--force-conflicts", "-f", "-");
            assertThat(applied.expectSuccess()).contains("serverside-applied");
            assertThat(applied.err()).isEmpty();
        }
        assertThat(server.kubectl("get", "lamp", "desk", "-o", "jsonpath={.spec.watts}{.metadata.labels}"))
                .isEqualTo("9");

        server.kubectl(
                "patch",
                "lamp",
                "desk",
                "--subresource=status",
                "--type=merge",
                "-p",
                "{\"status\":{\"conditions\":[{\"type\":\"Lit\",\"status\":\"True\"}]}}");
        server.kubectl("wait", "--for=condition=Lit", "lamp/desk", "--timeout=10s");
        server.kubectl("delete", "lamp", "desk", "--wait=false");
        server.kubectl("wait", "--for=delete", "lamp/desk", "--timeout=10s");
    }

    @Test
    void rbacAuthorizesRequests() {
        server.kubectl("create", "serviceaccount", "reader");
        String reader = "--as=system:serviceaccount:default:reader";
        assertThat(server.tryKubectl("auth", "can-i", "list", "pods", reader).out())
                .isEqualTo("no\n");

        server.kubectl("create", "role", "reads", "--verb=get,list", "--resource=pods");
        server.kubectl("create", "rolebinding", "reads", "--role=reads", "--serviceaccount=default:reader");

        Await.until(
                "the new role",
                SOON,
                () -> server.tryKubectl("auth", "can-i", "list", "pods", reader)
                        .out()
                        .equals("yes\n"));
        assertThat(server.tryKubectl("get", "secrets", reader).expectFailure()).contains("Forbidden");
    }

    @Test
    void unterminatedRequestLineOnAnyListenerDoesNotStopTheServer() {
        String listing = lab.exec("h1", SOON, "ss", "-Hltnp").expectSuccess();
        List<String> listeners = listing.lines()
                .filter(line -> line.contains("\"java\""))
                .map(line -> line.split("\\s+")[3]
                        .replace("[::ffff:", "")
                        .replace("]", "")
                        .replace("*", "127.0.0.1"))
                .toList();
        assertThat(listeners)
                .as(listing)
                .anyMatch(address -> address.endsWith(":6443"))
                .hasSizeGreaterThan(4);

        for (String listener : listeners) {
            int colon = listener.lastIndexOf(':');
            // more than the heap of any host that this suite runs on, unless the listener closes the connection
            String flood = "exec 3>/dev/tcp/%s/%s || exit 0; tr '\\0' x </dev/zero | head -c 64G >&3"
                    .formatted(listener.substring(0, colon), listener.substring(colon + 1));

            assertThat(lab.exec("h1", SOON, "bash", "-c", flood).exitCode())
                    .as(listener)
                    .isNotZero();
        }
        assertThat(server.tryKubectl("get", "--raw", "/healthz?" + "x".repeat(100_000))
                        .exitCode())
                .isNotZero();
        assertThat(server.kubectl("get", "--raw", "/healthz")).isEqualTo("ok");
    }

    @Test
    void excessiveVariableExpansionFailsOnlyThatPod() {
        server.apply("""
                apiVersion: v1
                kind: Pod
                metadata: {name: doubling}
                spec: {containers: [{name: c, image: busybox, env: [{name: V, value: xxxxxxxx}%s]}]}
                """.formatted(", {name: V, value: \"$(V)$(V)\"}".repeat(40)));

        Await.until(
                "an event that names the limit",
                SOON,
                () -> server.kubectl("describe", "pod", "doubling").contains("longer than 128 KiB"));
        server.kubectl("delete", "pod", "doubling", "--wait=false");
    }

    @Test
    void manifestErrorsAreReported() {
        assertThat(server.tryKubectl("run", "Bad_Name", "--image=nginx").expectFailure())
                .contains("RFC 1123");
        assertThat(server.tryKubectl("get", "nonsense").expectFailure()).contains("nonsense");
        assertThat(server.tryKubectl("create", "deployment", "x", "--image=nginx", "-n", "nowhere")
                        .expectFailure())
                .contains("namespaces \"nowhere\" not found");
    }

    @Test
    @Order(Integer.MAX_VALUE - 2)
    void objectsAndRunningContainersSurviveAServerKillAndRestart() {
        server.apply(pod("lasting", "sleep 3600"));
        server.kubectl("wait", "--for=condition=Ready", "pod/lasting", "--timeout=60s");
        String container =
                server.kubectl("get", "pod", "lasting", "-o", "jsonpath={.status.containerStatuses[0].containerID}");
        String uid = server.kubectl("get", "pod", "lasting", "-o", "jsonpath={.metadata.uid}");
        server.kubectl("create", "configmap", "before", "--from-literal=a=b");
        long before = resourceVersion("configmap/before");

        server.kill("KILL");
        Await.until("the end of the process", SOON, () -> !server.isRunning());
        assertThat(ctr("tasks", "ls")).contains("RUNNING");
        server.start();
        server.awaitReady();

        assertThat(resourceVersion("configmap/before")).isEqualTo(before);
        server.kubectl("create", "configmap", "after", "--from-literal=a=b");
        assertThat(resourceVersion("configmap/after")).isGreaterThan(before);
        assertThat(server.kubectl("get", "pod", "lasting", "-o", "jsonpath={.metadata.uid}"))
                .isEqualTo(uid);
        Await.until(
                "the pod's status from the new process",
                SOON,
                () -> server.kubectl("get", "pod", "lasting").contains("1/1"));
        assertThat(server.kubectl("get", "pod", "lasting", "-o", "jsonpath={.status.containerStatuses[0].containerID}"))
                .isEqualTo(container);
        assertThat(server.kubectl(
                        "get", "pod", "lasting", "-o", "jsonpath={.status.containerStatuses[0].restartCount}"))
                .isEqualTo("0");
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void aSecondServerOnTheSamePortFailsWithOneLine() {
        Shell.Outcome second = lab.exec("h1", SOON, server.serverCommand("--data-dir", "/tmp/second"));

        assertThat(second.expectFailure().lines().filter(line -> line.startsWith("kvorum")))
                .singleElement()
                .asString()
                .contains("6443")
                .contains("in use");
    }

    @Test
    void allInvalidFlagsAreReportedTogether() {
        Shell.Outcome outcome = lab.exec("h1", SOON, server.serverCommand("--tls-sam=x", "--node-ip=here"));

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains("did you mean --tls-san?").contains("--node-ip must be an IP address");
    }

    @Test
    void singleServerWorksWithUpstreamAndBundledEtcdctl() {
        String tls = "/var/lib/rancher/k3s/server/tls/etcd/";
        List<String> real = List.of(
                "env",
                "ETCDCTL_API=3",
                "etcdctl",
                "--endpoints",
                "https://" + lab.address("h1") + ":2379",
                "--cacert",
                tls + "server-ca.crt",
                "--cert",
                tls + "server-client.crt",
                "--key",
                tls + "server-client.key");

        assertThat(etcdctl(real, "get", "/registry/namespaces/", "--prefix", "--keys-only"))
                .contains("/registry/namespaces/kube-system");
        assertThat(etcdctl(real, "member", "list"))
                .contains("started")
                .contains("https://" + lab.address("h1") + ":2380");
        assertThat(etcdctl(Distribution.command("etcdctl"), "endpoint", "health", "--cluster"))
                .contains("is healthy");
        assertThat(lab.exec("h1", SOON, "curl", "-sf", "http://127.0.0.1:2381/health")
                        .expectSuccess())
                .contains("\"health\":\"true\"");
        assertThat(lab.exec(
                                "h1",
                                SOON,
                                "curl",
                                "-sf",
                                "--cacert",
                                tls + "server-ca.crt",
                                "https://127.0.0.1:2379/health")
                        .expectSuccess())
                .contains("\"health\":\"true\"");
        String gateway =
                "cd $0; curl -sf --cacert server-ca.crt --cert client.crt --key client.key -X POST https://127.0.0.1:2382/v3/cluster/member/list";
        assertThat(lab.exec("h1", SOON, "sh", "-c", gateway, tls).expectSuccess())
                .contains("peerURLs");
        Shell.Outcome nobody = lab.exec(
                "h1",
                SOON,
                "env",
                "ETCDCTL_API=3",
                "etcdctl",
                "--endpoints",
                "https://127.0.0.1:2379",
                "--cacert",
                tls + "server-ca.crt",
                "get",
                "/registry",
                "--prefix");
        assertThat(nobody.exitCode()).as("nobody without a certificate").isNotZero();
        assertThat(nobody.out()).doesNotContain("/registry/");
    }

    private static String etcdctl(List<String> tool, String... arguments) {
        List<String> command = new ArrayList<>(tool);
        command.addAll(List.of(arguments));
        Shell.Outcome outcome = lab.exec("h1", SOON, command);
        return outcome.expectSuccess() + outcome.err();
    }

    @Test
    void secretsAreReadableOnlyByRoot() throws IOException {
        Path serverDirectory = lab.path("h1", "/var/lib/rancher/k3s/server");
        assertThat(Files.readString(serverDirectory.resolve("token")))
                .matches("K10[0-9a-f]{64}::server:[0-9a-f]{32}\n");
        for (String secret : new String[] {"token", "tls/server-ca.key", "tls/service.key"}) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(serverDirectory.resolve(secret))))
                    .as(secret.toLowerCase(Locale.ROOT))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aStoppedServerLeavesContainersContainerdAndDnsRunning() {
        server.apply(pod("resolver", "sleep 600"));
        server.kubectl("wait", "--for=condition=Ready", "pod/resolver", "--timeout=100s");
        String container = server.kubectl("get", "pod/resolver", "-o", "jsonpath={..containerID}")
                .replace("containerd://", "");

        List<String> watch = Distribution.command("kubectl", "get", "--raw=/api/v1/namespaces?watch=1");
        watch.addAll(0, List.of("sh", "-c", "\"$@\"; echo exit $?", "sh"));
        lab.spawn("h1", "watch", watch);
        Await.until("the watch", SOON, () -> lab.log("h1", "watch").contains("kube-system"));

        server.kill("TERM");
        Await.until("the end of the process", Duration.ofSeconds(30), () -> !server.isRunning(), server::log);

        assertThat(ctr(
                        "tasks",
                        "exec",
                        "--exec-id=lookup",
                        container,
                        "nslookup",
                        "kubernetes.default.svc.cluster.local"))
                .contains("10.43.0.1\n");
        assertThat(lab.log("h1", "watch")).as("the watch ends without an error").endsWith("exit 0\n");

        server.start();
        Await.until("the metrics API", SOON, () -> {
            Shell.Outcome response = server.tryKubectl("get", "--raw=/apis/metrics.k8s.io/v1beta1");
            assertThat(response.toString()).doesNotContain("NotFound");
            return response.exitCode() == 0;
        });
    }

    private static long resourceVersion(String object) {
        return Long.parseLong(server.kubectl("get", object, "-o", "jsonpath={.metadata.resourceVersion}"));
    }

    private static String curl(String url) {
        return lab.exec("h1", SOON, "curl", "-sf", "--max-time", "5", url).expectSuccess();
    }

    private static String ctr(String... arguments) {
        return lab.exec("h1", SOON, Distribution.command("ctr", arguments)).expectSuccess();
    }

    private static String pod(String name, String script) {
        return """
                apiVersion: v1
                kind: Pod
                metadata: {name: %s}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers:
                  - name: main
                    image: busybox:1
                    command: [sh, -c, "%s"]
                """.formatted(name, script);
    }

    private static String resource(String name) {
        try (var stream = OneServerTest.class.getResourceAsStream("/" + name)) {
            if (stream == null) {
                throw new IllegalStateException("no resource " + name);
            }
            return new String(stream.readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
