package io.kvorum.e2e.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.JoinedAgent;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests one server and two agents as a cluster, and the loss of a node. */
@Order(4)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AgentsTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Duration JOIN_LIMIT = Duration.ofSeconds(60);

    @RegisterExtension
    private static final Lab lab = new Lab("agents", "10.97.0", 3);

    private static OneServer server;
    private static JoinedAgent second;
    private static JoinedAgent third;
    private static Duration joined;

    @BeforeAll
    static void start() throws IOException {
        for (String host : List.of("h1", "h2")) {
            Path settings = Files.createDirectories(lab.path(host, "/etc/rancher/k3s"));
            Files.writeString(settings.resolve("registries.yaml"), "mirrors:\n  shop.example:\n");
        }
        server = OneServer.start(
                lab, "--embedded-registry", "--kube-controller-manager-arg", "node-monitor-grace-period=20s");
        long begun = System.nanoTime();
        second = JoinedAgent.join(server, "h2");
        third = JoinedAgent.join(server, "h3");
        second.awaitReady();
        third.awaitReady();
        joined = Duration.ofNanos(System.nanoTime() - begun);
        server.apply(OBJECTS);
        server.kubectl("rollout", "status", "daemonset/web", "--timeout=60s");
        server.kubectl("wait", "--for=condition=Ready", "pod/asker", "--timeout=60s");
    }

    /** One web pod per node behind a Service, and a client pod on the second node. */
    private static final String OBJECTS = """
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: web}
            spec:
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  containers:
                  - {name: main, image: nginx}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: web}
            spec:
              type: NodePort
              selector: {app: web}
              ports:
              - {port: 80, nodePort: 30080}
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: asker}
            spec:
              nodeName: h2
              containers:
              - {name: main, image: nginx}
            """;

    private static final String MOVER = """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: mover}
            spec:
              replicas: 1
              selector: {matchLabels: {app: mover}}
              template:
                metadata: {labels: {app: mover}}
                spec:
                  affinity:
                    nodeAffinity:
                      preferredDuringSchedulingIgnoredDuringExecution:
                      - weight: 100
                        preference:
                          matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [h3]}]
                  tolerations:
                  - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 2}
                  - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 2}
                  containers:
                  - {name: main, image: nginx}
            """;

    @Test
    @Order(1)
    void agentsJoinWithTheTokenAndLookLikeK3sAgents() throws IOException {
        assertThat(joined).isLessThan(JOIN_LIMIT);
        assertThat(server.kubectl("get", "nodes"))
                .containsPattern("h1\\s+Ready\\s+control-plane")
                .containsPattern("h2\\s+Ready\\s+<none>")
                .containsPattern("h3\\s+Ready\\s+<none>");
        Path directory = second.path("/var/lib/rancher/k3s/agent");
        for (String file : List.of(
                "client-ca.crt",
                "server-ca.crt",
                "client-kubelet.crt",
                "client-kube-proxy.key",
                "serving-kubelet.crt",
                "kubelet.kubeconfig",
                "etc/k3s-agent-load-balancer.json")) {
            assertThat(directory.resolve(file)).exists();
        }
        assertThat(mode(second.path("/etc/rancher/node/password"))).isEqualTo("rw-------");
        assertThat(mode(directory.resolve("client-kubelet.key"))).isEqualTo("rw-------");
    }

    @Test
    @Order(2)
    void podsOfAllNodesReachEachOther() {
        for (String address : webAddresses()) {
            assertThat(ask("http://" + address + "/")).contains("Welcome to nginx!");
        }
        assertThat(new TreeSet<>(webAddresses())).hasSize(3);
    }

    @Test
    @Order(3)
    void aLoadBalancerIsReachedAtAgentsWithoutRulesOnOtherNodes() {
        server.kubectl(
                "expose", "service", "web", "--name=front", "--type=LoadBalancer", "--port=8088", "--target-port=80");
        for (String host : List.of("h1", "h2", "h3")) {
            Await.until(
                    "a response from " + host,
                    SOON,
                    () -> server.tryKubectl(
                                            "exec",
                                            "asker",
                                            "--",
                                            "curl",
                                            "-sf",
                                            "--max-time",
                                            "2",
                                            lab.address(host) + ":8088")
                                    .exitCode()
                            == 0);
        }
        assertThat(lab.exec("h2", SOON, "nft", "list", "map", "ip", "kvorum-services", "addresses")
                        .expectSuccess())
                .contains(lab.address("h2") + " ")
                .doesNotContain(lab.address("h3") + " ");
        server.kubectl("delete", "service", "front");
    }

    @Test
    @Order(3)
    void servicesAndDnsWorkOnEveryNode() {
        for (int i = 0; i < 10; i++) {
            assertThat(ask("http://web.default.svc.cluster.local/")).contains("Welcome to nginx!");
        }
        for (String host : List.of("h1", "h2", "h3")) {
            assertThat(lab.exec("h1", SOON, "curl", "-sf", "--max-time", "5", "http://" + lab.address(host) + ":30080/")
                            .expectSuccess())
                    .contains("Welcome to nginx!");
        }
        String script = "D=/var/run/secrets/kubernetes.io/serviceaccount; "
                + "curl -s --max-time 5 --cacert $D/ca.crt -H \"Authorization: Bearer $(cat $D/token)\" "
                + "https://kubernetes.default/api/v1/namespaces/default/pods";
        assertThat(server.kubectl("exec", "asker", "--", "sh", "-c", script))
                .contains("system:serviceaccount:default:default");
    }

    @Test
    @Order(4)
    void kubectlReachesPodsOfAgents() {
        String pod = webPodOf("h3");
        assertThat(ask("http://" + server.kubectl("get", "pod", pod, "-o", "jsonpath={.status.podIP}") + "/"))
                .contains("Welcome");

        assertThat(server.kubectl("logs", pod)).contains("GET / HTTP/1.1");
        assertThat(server.kubectl("exec", pod, "--", "hostname")).isEqualTo(pod + "\n");
        assertThat(server.tryKubectl("exec", pod, "--", "sh", "-c", "exit 7").exitCode())
                .isEqualTo(7);
        assertThat(server.kubectl("get", "--raw", "/api/v1/nodes/h3/proxy/healthz"))
                .isEqualTo("ok");
        assertThat(server.kubectl("get", "--raw", "/api/v1/namespaces/default/services/web/proxy/"))
                .contains("Welcome to nginx!");
    }

    /** Simulates a firewall or NAT. */
    @Test
    @Order(5)
    void kubectlReachesPodsOfAnAgentWhoseKubeletPortIsBlocked() {
        String pod = webPodOf("h3");
        String closed = "add table inet closed; add chain inet closed in { type filter hook input priority 0; };"
                + " add rule inet closed in iifname \"eth0\" tcp dport 10250 drop";
        lab.exec("h3", SOON, "nft", closed).expectSuccess();
        try {
            assertThat(lab.exec(
                                    "h1",
                                    SOON,
                                    "curl",
                                    "-sk",
                                    "--max-time",
                                    "2",
                                    "https://" + lab.address("h3") + ":10250/")
                            .exitCode())
                    .as("the kubelet's port is closed")
                    .isNotZero();

            assertThat(server.kubectl("logs", pod)).contains("GET / HTTP/1.1");
            assertThat(server.kubectl("exec", pod, "--", "hostname")).isEqualTo(pod + "\n");
            assertThat(server.kubectl("exec", pod, "--", "sh", "-c", "head -c 3000000 /dev/zero | tr '\\\\0' x"))
                    .hasSize(3_000_000);
            assertThat(server.tryKubectl("exec", pod, "--", "sh", "-c", "exit 7")
                            .exitCode())
                    .isEqualTo(7);
            assertThat(server.kubectl("get", "--raw", "/api/v1/nodes/h3/proxy/healthz"))
                    .isEqualTo("ok");
        } finally {
            lab.exec("h3", SOON, "nft", "delete table inet closed").expectSuccess();
        }
    }

    @Test
    @Order(6)
    void theKubeletPortRequiresClusterCredentials() {
        String podsUrl = "https://" + lab.address("h3") + ":10250/pods";

        assertThat(status("curl", "-sk", "-o", "/dev/null", "-w", "%{http_code}", podsUrl))
                .isEqualTo("401");
        String directory = "/var/lib/rancher/k3s/agent/";
        assertThat(status(
                        "curl",
                        "-s",
                        "-o",
                        "/dev/null",
                        "-w",
                        "%{http_code}",
                        "--cacert",
                        directory + "server-ca.crt",
                        "--cert",
                        directory + "client-kubelet.crt",
                        "--key",
                        directory + "client-kubelet.key",
                        podsUrl))
                .isEqualTo("403");
    }

    private static String status(String... command) {
        return lab.exec("h2", SOON, command).expectSuccess();
    }

    @Test
    @Order(6)
    void theSiteConfirmsItsReleaseAndRefusesANodeOutsideTheWindow() {
        Await.until("the confirmation", SOON, () -> server.log().contains("all nodes have confirmed the release"));

        String join =
                "curl -sk -u node:$(sed 's/.*://' /var/lib/rancher/k3s/server/token) -H 'Kvorum-Version: v1.36.0+kvorum2060'"
                        + " https://127.0.0.1:6443/v1-k3s/client-kubelet.crt";
        assertThat(lab.exec("h1", SOON, "sh", "-c", join).expectSuccess())
                .contains("this host runs v1.36.0+kvorum2060", "first upgrade it to");
    }

    @Test
    @Order(6)
    void anAnnotationDoesNotSkipTheKubeletsAdmission() {
        server.apply("""
                apiVersion: v1
                kind: Pod
                metadata: {name: large, annotations: {kubernetes.io/config.source: file}}
                spec:
                  nodeName: h2
                  containers: [{name: main, image: nginx, resources: {requests: {cpu: 4000}}}]
                """);

        server.kubectl("wait", "--for=jsonpath={.status.reason}=OutOfcpu", "pod/large", "--timeout=40s");
        server.kubectl("delete", "pod", "large");
    }

    @Test
    @Order(6)
    void aKubeletDeletesOnlyInConfiguredStoragePaths() {
        lab.exec("h2", SOON, "mkdir", "-p", "/var/lib/shop/data").expectSuccess();
        String request = "/api/v1/nodes/h2/proxy/localVolumes/named?root=/var/lib/shop&folder=data";

        assertThat(server.tryKubectl("delete", "--raw", request).expectFailure())
                .contains("BadRequest");
        lab.exec("h2", SOON, "test", "-e", "/var/lib/shop/data").expectSuccess();

        server.kubectl("patch", "-n", "kube-system", "configmap", "local-path-config", "-p", """
                data: {config.json: '{"nodePathMap": [{"node": "h2", "paths": ["/var/lib/shop/"]}]}'}""");
        server.kubectl("delete", "--raw", request);
        lab.exec("h2", SOON, "test", "-e", "/var/lib/shop/data").expectFailure();
    }

    /** The script reports that the lab's node was not installed by install.sh, which shows that it found that node. */
    @Test
    @Order(6)
    void anUpgradeUsesTheBundledScriptAndIgnoresARootContainerThatResemblesTheNode() {
        // The script reads /proc in alphabetical order, so give the container a PID that comes early.
        lab.exec("h2", SOON, "sh", "-ec", """
                echo 10000 >/proc/sys/kernel/ns_last_pid
                /run/k3s/bin/ctr -a /run/k3s/containerd/containerd.sock -n k8s.io images tag \\
                  docker.io/library/nginx:latest docker.io/rancher/k3s-upgrade:v1
                """).expectSuccess();
        server.apply("""
                apiVersion: v1
                kind: Pod
                metadata: {name: plan}
                spec:
                  nodeName: h2
                  hostPID: true
                  restartPolicy: Never
                  terminationGracePeriodSeconds: 0
                  volumes: [{name: host, hostPath: {path: /}}]
                  initContainers:
                  - name: lookalike
                    image: nginx
                    restartPolicy: Always
                    command: [sh, -c, 'sleep 600; true', io.kvorum.cli.Main]
                    env: [{name: KVORUM_ARGUMENTS, value: server}, {name: KVORUM_SELF, value: /bin/false}]
                  containers:
                  - name: upgrade
                    image: rancher/k3s-upgrade:v1
                    env: [{name: SYSTEM_UPGRADE_NODE_NAME, value: h2}]
                    securityContext: {privileged: true}
                    volumeMounts: [{name: host, mountPath: /host}]
                """);

        server.kubectl("wait", "--for=jsonpath={.status.phase}=Failed", "pod/plan", "--timeout=50s");
        assertThat(server.kubectl("logs", "plan", "-c", "upgrade")).contains("was not installed by install.sh");
        server.kubectl("delete", "pod", "plan");
    }

    @Test
    @Order(7)
    void killingAndRestartingAnAgentDoesNotDisruptPods() {
        String before = containers();
        second.restart();
        second.awaitLog("the node is ready");

        assertThat(containers()).isEqualTo(before);
        assertThat(ask("http://web/")).contains("Welcome to nginx!");
    }

    @Test
    @Order(8)
    void imagePresentOnOneNodeRunsOnAnotherNodeWithoutARegistry(@TempDir Path directory) {
        Path archive = directory.resolve("till.tar");
        String image = "shop.example/tools/till:1";
        Path maker = Lab.repository().resolve("tests/lab/mkimage");
        server.shell()
                .run(
                        SOON,
                        List.of(
                                maker.toString(),
                                "--name",
                                image,
                                "--out",
                                archive.toString(),
                                "--busybox",
                                "--text",
                                "/etc/till:1",
                                "--cmd",
                                "sleep",
                                "--cmd",
                                "3600"))
                .expectSuccess();
        lab.exec("h1", SOON, Distribution.command("ctr", "images", "import", archive.toString()))
                .expectSuccess();

        server.kubectl("run", "till", "--image=" + image, "--overrides={\"spec\":{\"nodeName\":\"h2\"}}");

        server.kubectl("wait", "--for=condition=Ready", "pod/till", "--timeout=60s");
        assertThat(server.kubectl("describe", "pod", "till")).contains("was copied from another node");
        // Only the embedded registry resolves the tag.
        lab.exec("h2", SOON, Distribution.command("crictl", "pull", image)).expectSuccess();
        server.kubectl("delete", "pod", "till", "--grace-period=1");
    }

    @Test
    @Order(9)
    @Tag("thorough")
    void agentsKeepRunningAndStartWhileTheServerIsDown() {
        String before = containers();
        String addressOfThird = server.kubectl("get", "pod", webPodOf("h3"), "-o", "jsonpath={.status.podIP}");
        server.kill("TERM");
        third.restart();
        third.awaitLog("starting with the cached settings");
        assertThat(lab.exec("h2", SOON, "curl", "-sf", "--max-time", "5", "http://" + addressOfThird + "/")
                        .expectSuccess())
                .contains("Welcome to nginx!");

        server.start();
        third.awaitLog("the node is ready");
        second.awaitReady();
        third.awaitReady();
        assertThat(containers()).isEqualTo(before);
        server.kubectl("run", "late", "--image=nginx", "--overrides={\"spec\":{\"nodeName\":\"h2\"}}");
        server.kubectl("wait", "--for=condition=Ready", "pod/late", "--timeout=60s");
        server.kubectl("delete", "pod", "late", "--grace-period=1");
    }

    @Test
    @Order(10)
    @Tag("thorough")
    void podsOfAFailedNodeAreRescheduledAndTheNodeCanReturn() {
        server.apply(MOVER);
        server.kubectl("rollout", "status", "deployment/mover", "--timeout=60s");
        assertThat(nodesOf("mover")).containsExactly("h3");

        lab.powerOff("h3");

        Await.until("h3 to be NotReady", SOON, () -> !third.isReady());
        Await.until(
                "another pod in its place",
                SOON,
                () -> nodesOf("mover").stream().anyMatch(node -> !node.equals("h3")));
        server.kubectl("rollout", "status", "deployment/mover", "--timeout=60s");
        // Nodes learn of unreachable pods shortly after the scheduler does.
        Await.until(
                "only living pods to be asked",
                SOON,
                () -> IntStream.range(0, 5)
                        .allMatch(_ -> server.tryKubectl(
                                        "exec", "asker", "--", "curl", "-sf", "--max-time", "2", "http://web/")
                                .out()
                                .contains("Welcome to nginx!")));

        lab.powerOn("h3");
        third.start();
        third.awaitReady();
        Await.until("the web pod of h3 to answer from another node", SOON, () -> {
            Shell.Outcome pod = server.tryKubectl("get", "pod", webPodOf("h3"), "-o", "jsonpath={.status.podIP}");
            return server.tryKubectl("exec", "asker", "--", "curl", "-sf", "--max-time", "2", "http://" + pod.out())
                    .out()
                    .contains("Welcome to nginx!");
        });
    }

    @Test
    @Order(10)
    @Tag("thorough")
    void networkPoliciesApplyAcrossNodesAndDuringAgentStartup() {
        server.apply("""
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: labelled}
                spec:
                  podSelector: {matchLabels: {app: web}}
                  ingress:
                  - from: [{podSelector: {matchLabels: {may: enter}}}]
                """);
        Await.until("no web pod to answer", SOON, () -> webAddresses().stream().noneMatch(AgentsTest::answers));
        String ofThird = server.kubectl("get", "pod", webPodOf("h3"), "-o", "jsonpath={.status.podIP}");
        third.restart();
        assertThat(answers(ofThird)).as("while the agent starts").isFalse();
        third.awaitLog("the node is ready");
        assertThat(answers(ofThird)).isFalse();

        server.kubectl("label", "pod", "asker", "may=enter");
        Await.until(
                "all web pods to answer", SOON, () -> webAddresses().stream().allMatch(AgentsTest::answers));
        server.kubectl("delete", "networkpolicy", "labelled");
    }

    /** The third node gets the new secure token. The second one keeps running with a short token that the new server has too. */
    @Test
    @Order(99)
    void agentsJoinAServerThatWasInstalledAgain() throws IOException {
        String token = server.agentCommand().getLast().replaceFirst(".*:", "");
        lab.kill("h2", "kvorum", "KILL");
        lab.spawn("h2", "kvorum", server.agentCommand("--token", token));
        Path volume = Files.createDirectories(third.path("/var/lib/rancher/k3s/storage/pvc-kept"));
        lab.powerOff("h1");
        lab.powerOn("h1");
        lab.exec("h1", SOON, "rm", "-rf", "/var/lib/rancher/k3s", "/etc/rancher")
                .expectSuccess();
        Distribution.provideImages(lab, "h1");
        lab.spawn(
                "h1",
                "kvorum",
                server.serverCommand("--disable=traefik", "--token", token, "--cluster-cidr", "10.52.0.0/16"));
        server.awaitReady();

        third.restart();
        third.awaitReady();
        second.awaitReady();

        assertThat(lab.exec("h3", SOON, "pgrep", "nginx").out()).isEmpty();
        assertThat(volume).exists();
        server.apply(OBJECTS);
        server.kubectl("rollout", "status", "daemonset/web", "--timeout=60s");
        server.kubectl("wait", "--for=condition=Ready", "pod/asker", "--timeout=60s");
        assertThat(webAddresses()).hasSize(3).allMatch(address -> address.startsWith("10.52."));
        Await.until(
                "all web pods to answer", SOON, () -> webAddresses().stream().allMatch(AgentsTest::answers));
    }

    private static boolean answers(String address) {
        return server.tryKubectl("exec", "asker", "--", "curl", "-sf", "--max-time", "2", "http://" + address + "/")
                        .exitCode()
                == 0;
    }

    private static List<String> webAddresses() {
        return List.of(server.kubectl("get", "pods", "-l", "app=web", "-o", "jsonpath={.items[*].status.podIP}")
                .split(" "));
    }

    private static String webPodOf(String node) {
        return server.kubectl(
                "get",
                "pods",
                "-l",
                "app=web",
                "--field-selector",
                "spec.nodeName=" + node,
                "-o",
                "jsonpath={.items[0].metadata.name}");
    }

    private static List<String> nodesOf(String app) {
        return List.of(server.kubectl(
                        "get",
                        "pods",
                        "-l",
                        "app=" + app,
                        "--field-selector",
                        "status.phase=Running",
                        "-o",
                        "jsonpath={.items[*].spec.nodeName}")
                .split(" "));
    }

    /** IDs of the running containers; the same IDs mean that none was restarted. */
    private static String containers() {
        return server.kubectl(
                "get",
                "pods",
                "-o",
                "jsonpath={range .items[*]}{.metadata.uid} {.status.containerStatuses[*].containerID}{\"\\n\"}{end}");
    }

    private static String ask(String url) {
        return server.kubectl("exec", "asker", "--", "curl", "-sf", "--max-time", "5", url);
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
