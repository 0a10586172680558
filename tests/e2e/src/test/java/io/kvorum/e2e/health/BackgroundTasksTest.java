package io.kvorum.e2e.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Injects faults into the background tasks of a server with embedded etcd, its agent, and a separate server with SQLite. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BackgroundTasksTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String SERVER = "h1";
    private static final String AGENT = "h2";
    private static final String SQLITE_SERVER = "h3";
    private static final List<String> HOSTS = List.of(SERVER, AGENT);
    /** A task without which a node cannot run pods. */
    private static final String RELIST = "runtime-relist";

    /** Ends when its socket is closed. The next request to the agent's kubelet starts it again. */
    private static final String TUNNEL_LISTENER = "node-tunnel-listener";

    /** Ends at its first success. */
    private static final String FIRST_SNAPSHOT = "snapshot-first";

    @RegisterExtension
    private static final Lab LAB = new Lab("faults", "10.177.0", 3);

    @TempDir
    private static Path sockets;

    private static OneServer server;

    @BeforeAll
    static void start() throws IOException, URISyntaxException {
        server = OneServer.on(LAB);
        spawn(
                SERVER,
                server.serverCommand("--cluster-init", "--disable=traefik", "--virtual-ip", LAB.subnet() + ".100"));
        spawn(SQLITE_SERVER, server.serverCommand("--disable-agent"));
        server.awaitReady();
        spawn(AGENT, server.agentCommand());
        awaitReadyCondition(AGENT, "True .*");
        // Pods and their probes have tasks too.
        deploy("before");
        awaitServices("before");
    }

    /** The launcher puts these options before its own class path and main class, which thus become unused arguments. */
    private static void spawn(String host, List<String> node) throws URISyntaxException {
        Path testClasses = Path.of(TaskFaultServer.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        String options = "%s -cp %s:%s %s %s"
                .formatted(
                        System.getenv().getOrDefault("KVORUM_JVM_OPTIONS", ""),
                        Distribution.DIRECTORY.resolve("lib/kvorum.jar"),
                        testClasses,
                        TaskFaultServer.class.getName(),
                        sockets.resolve(host));
        List<String> command = new ArrayList<>(List.of("env", "KVORUM_JVM_OPTIONS=" + options));
        command.addAll(node);
        LAB.spawn(host, "kvorum", command);
    }

    @Test
    @Order(1)
    void failedAndHungTasksAreReportedEverywhereAndLoggedOnce() {
        assertThat(send(SERVER, "fail", RELIST)).isEqualTo(TaskFaultServer.DONE);
        assertThat(send(AGENT, "hang", RELIST)).isEqualTo(TaskFaultServer.DONE);

        assertHealthEndpointsReportTheFaults();
        assertThat(raw("/metrics")).contains(series("failed"));
        assertThat(raw("/api/v1/nodes/h1/proxy/metrics")).contains(series("failed"));
        assertThat(raw("/api/v1/nodes/h2/proxy/metrics")).contains(series("hung"));
        assertThat(k3s(SERVER, "doctor").out())
                .containsPattern("ERROR +tasks +.* server h1 is broken: " + RELIST + ": failed");
        assertThat(k3s(AGENT, "doctor").out())
                .containsPattern("ERROR +tasks +.* on h2 is broken: " + RELIST + ": hung")
                .contains("systemctl restart k3s-agent");
        HOSTS.forEach(host -> awaitReadyCondition(host, "False .*" + RELIST + ".*"));
        awaitMatch(
                () -> k3s(SERVER, "status").out(),
                "(?s)Cluster: +degraded.*server h1 is broken: %1$s: failed.*Node h2 is not ready: [^\n]*%1$s.*"
                        .formatted(RELIST));

        HOSTS.forEach(host -> assertThat(send(host, "release", RELIST)).isEqualTo(TaskFaultServer.DONE));

        awaitHealthy();
        assertThat(raw("/metrics")).contains(series("healthy")).doesNotContain(series("failed"));
        assertLoggedOnce(SERVER, "a background task failed");
        assertLoggedOnce(AGENT, "a background task hangs");
    }

    private static void assertHealthEndpointsReportTheFaults() {
        assertThat(server.tryKubectl("get", "--raw", "/healthz").expectFailure())
                .contains("[-]background-tasks failed: reason withheld")
                .doesNotContain(TaskFault.MESSAGE);
        assertThat(server.tryKubectl("get", "--raw", "/healthz/background-tasks")
                        .expectFailure())
                .contains(RELIST + ": failed", TaskFault.MESSAGE);
        assertThat(server.tryKubectl("get", "--raw", "/api/v1/nodes/h2/proxy/healthz")
                        .expectFailure())
                .contains(RELIST + ": hung");
        assertThat(LAB.exec(AGENT, LIMIT, List.of("curl", "-s", "http://127.0.0.1:10248/healthz"))
                        .out())
                .contains(RELIST + ": hung");
        assertThat(List.of(raw("/livez"), raw("/readyz"), raw("/ping"))).containsExactly("ok", "ok", "pong");
    }

    private static void assertLoggedOnce(String host, String problem) {
        assertThat(log(host).lines().filter(line -> line.contains("task=\"" + RELIST + "\"")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("ERROR", problem),
                        line -> assertThat(line).contains("INFO", "a background task has recovered"));
    }

    @Test
    @Order(2)
    void everyTaskReportsAnExceptionAndRecovers() {
        var onAgent = CompletableFuture.supplyAsync(
                () -> failEachTask(AGENT, RELIST, "pod-worker", "service-proxy", "load-balancer"),
                Thread::startVirtualThread);
        List<String> problems = new ArrayList<>(
                failEachTask(SERVER, RELIST, "pod-worker", "service-proxy", "scheduler", "virtual-addresses"));
        problems.addAll(onAgent.join());

        assertThat(problems).isEmpty();
        awaitHealthy();
    }

    @Test
    @Order(2)
    void everyTaskOfASqliteServerReportsAnExceptionAndRecovers() {
        assertThat(failEachTask(SQLITE_SERVER, "sql-writer", "sqlite-checkpoint"))
                .isEmpty();

        k3s(SQLITE_SERVER, "kubectl", "create", "namespace", "after").expectSuccess();
        awaitMatch(
                () -> k3s(SQLITE_SERVER, "kubectl", "-n", "after", "get", "serviceaccounts", "-o", "name")
                        .out()
                        .strip(),
                "serviceaccount/default");
    }

    /** Uses one instance of each name, and returns the problems. */
    private static List<String> failEachTask(String host, String... permanentTasks) {
        List<String> names = send(host, "list", "").lines().toList();
        System.out.println("the tasks of " + host + ": " + names);
        assertThat(names).contains(permanentTasks);
        List<String> problems = new ArrayList<>();
        for (String name : names) {
            for (String command : List.of("fail", "release")) {
                String response = send(host, command, name);
                if (!response.equals(TaskFaultServer.DONE)) {
                    problems.add("%s on %s: %s%n".formatted(name, host, response));
                }
            }
        }
        var ended = new TreeSet<>(names);
        send(host, "list", "").lines().forEach(ended::remove);
        ended.remove(TUNNEL_LISTENER);
        ended.remove(FIRST_SNAPSHOT);
        ended.forEach(name -> problems.add("%s on %s has ended%n".formatted(name, host)));
        return problems;
    }

    @Test
    @Order(3)
    void podsAndServicesWorkAfterwards() {
        deploy("after");

        awaitServices("after");
        assertThat(server.kubectl("get", "pods", "-o", "jsonpath={..restartCount}"))
                .isEqualTo("0 0 0 0");
        server.kubectl("delete", "pods", "--all", "--timeout=60s");
        awaitHealthy();
    }

    /** Resolves and requests each Service from the first pod of each node. */
    private static void awaitServices(String prefix) {
        for (String from : HOSTS) {
            for (String to : HOSTS) {
                String name = prefix + "-" + to;
                String address = server.kubectl("get", "service", name, "-o", "jsonpath={.spec.clusterIP}");
                String request =
                        "nslookup %1$s.default.svc.cluster.local | grep -qF %2$s && wget -qO- http://%2$s/hostname 2>&1"
                                .formatted(name, address);
                awaitMatch(
                        () -> server.tryKubectl("exec", "before-" + from, "--", "timeout", "3", "sh", "-c", request)
                                .out()
                                .strip(),
                        name);
            }
        }
    }

    /** Runs a pod with a Service on each node. */
    private static void deploy(String prefix) {
        HOSTS.forEach(host -> server.apply("""
                apiVersion: v1
                kind: Pod
                metadata: {name: %1$s, labels: {app: %1$s}}
                spec:
                  nodeSelector: {kubernetes.io/hostname: %2$s}
                  terminationGracePeriodSeconds: 1
                  containers:
                  - name: web
                    image: busybox:1
                    command: [httpd, -f, -h, /etc]
                    readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}
                    livenessProbe: {tcpSocket: {port: 80}, periodSeconds: 2, failureThreshold: 10}
                ---
                apiVersion: v1
                kind: Service
                metadata: {name: %1$s}
                spec: {selector: {app: %1$s}, ports: [{port: 80}]}
                """.formatted(prefix + "-" + host, host)));
        server.kubectl("wait", "--for=condition=Ready", "pods", "--all", "--timeout=90s");
    }

    private static void awaitHealthy() {
        HOSTS.forEach(host -> awaitReadyCondition(host, "True .*"));
        awaitMatch(() -> k3s(SERVER, "status").out(), "(?s)Cluster: +healthy.*");
        assertThat(List.of(raw("/healthz"), raw("/api/v1/nodes/h2/proxy/healthz")))
                .containsOnly("ok");
    }

    /** @param pattern matches the condition's status and message */
    private static void awaitReadyCondition(String node, String pattern) {
        String fields = "jsonpath={range .status.conditions[?(@.type==\"Ready\")]}{.status} {.message}{end}";
        awaitMatch(() -> server.tryKubectl("get", "node", node, "-o", fields).out(), pattern);
    }

    private static void awaitMatch(Supplier<String> text, String pattern) {
        Await.until("a match of " + pattern, LIMIT, () -> text.get().matches(pattern), text);
    }

    private static String series(String state) {
        return "kvorum_background_tasks{state=\"%s\",task=\"%s\"} 1".formatted(state, RELIST);
    }

    private static String raw(String path) {
        return server.kubectl("get", "--raw", path);
    }

    private static Shell.Outcome k3s(String host, String... command) {
        return LAB.exec(host, LIMIT, Distribution.command("k3s", command));
    }

    private static String log(String host) {
        return LAB.log(host, "kvorum");
    }

    /** Sends a command to the host's {@link TaskFaultServer}, which responds within its own deadline. */
    private static String send(String host, String command, String task) {
        try (var connection = SocketChannel.open(UnixDomainSocketAddress.of(sockets.resolve(host)))) {
            connection.write(StandardCharsets.UTF_8.encode(command + " " + task + "\n"));
            return new String(Channels.newInputStream(connection).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
