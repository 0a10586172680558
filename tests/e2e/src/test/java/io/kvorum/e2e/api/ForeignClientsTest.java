package io.kvorum.e2e.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests third-party clients on one server: the client libraries of other languages with their defaults, and a metrics scraper. */
@Tag("languages")
@Timeout(600)
class ForeignClientsTest {
    private static final Path CLIENT = Lab.repository().resolve("tests/e2e/clients/client");
    private static final int SKIPPED = 77;
    /** On first use, Go compiles all Kubernetes types. */
    private static final Duration INSTALL_LIMIT = Duration.ofMinutes(8);

    private static final Duration RUN_LIMIT = Duration.ofMinutes(5);

    private static final ExecutorService BESIDE_EACH_OTHER = Executors.newVirtualThreadPerTaskExecutor();
    private static final Map<String, Future<Shell.Outcome>> CLIENTS = new TreeMap<>();

    @RegisterExtension
    private static final Lab lab = new Lab("langs", "10.102.0", 1);

    private static OneServer server;

    @BeforeAll
    static void start() throws IOException {
        Map<String, Future<Shell.Outcome>> installations = new TreeMap<>();
        for (String language : List.of("go", "node", "python", "debian-python", "debian-ruby")) {
            installations.put(language, BESIDE_EACH_OTHER.submit(() -> client("install", language, INSTALL_LIMIT)));
        }
        server = OneServer.start(lab);
        installations.forEach((language, installation) -> CLIENTS.put(language, BESIDE_EACH_OTHER.submit(() -> {
            Shell.Outcome installed = installation.get();
            return installed.exitCode() == 0 ? client("run", language, RUN_LIMIT) : installed;
        })));
    }

    @AfterAll
    static void stop() {
        BESIDE_EACH_OTHER.shutdownNow();
    }

    private static Shell.Outcome client(String command, String language, Duration limit) {
        var shell = new Shell();
        if (command.equals("run")) {
            shell.with("KUBECONFIG", server.kubeconfig().toString());
        }
        return shell.run(limit, List.of(CLIENT.toString(), command, language));
    }

    @ParameterizedTest
    @ValueSource(strings = {"go", "node", "python", "debian-python", "debian-ruby"})
    void clientWorksWithItsDefaultSettings(String language) throws Exception {
        Shell.Outcome outcome = CLIENTS.get(language).get();
        assumeTrue(outcome.exitCode() != SKIPPED, () -> outcome.err().strip());
        outcome.expectSuccess();
    }

    @Test
    void aScraperReadsTheNodeMetricsThatDashboardsUse() {
        server.apply("""
                apiVersion: v1
                kind: ServiceAccount
                metadata: {name: scraper, namespace: default}
                ---
                apiVersion: rbac.authorization.k8s.io/v1
                kind: ClusterRole
                metadata: {name: scraper}
                rules:
                - {apiGroups: [""], resources: [nodes/metrics, nodes/stats], verbs: [get]}
                ---
                apiVersion: rbac.authorization.k8s.io/v1
                kind: ClusterRoleBinding
                metadata: {name: scraper}
                roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: scraper}
                subjects:
                - {kind: ServiceAccount, name: scraper, namespace: default}
                ---
                apiVersion: v1
                kind: Pod
                metadata: {name: scraped, namespace: default}
                spec:
                  containers:
                  - name: web
                    image: nginx
                    imagePullPolicy: IfNotPresent
                    readinessProbe: {httpGet: {port: 80}, periodSeconds: 1}
                """);
        server.kubectl("wait", "--for=condition=Ready", "pod/scraped", "--timeout=60s");
        String token = server.kubectl("create", "token", "scraper").strip();
        String pod = "namespace=\"default\",pod=\"scraped\"";

        assertThat(answer(token, "/metrics/resource"))
                .contains(
                        "container_start_time_seconds{container=\"web\"," + pod,
                        "container_memory_working_set_bytes{container=\"web\"," + pod,
                        "pod_cpu_usage_seconds_total{" + pod,
                        "node_memory_working_set_bytes ");
        assertThat(answer(token, "/metrics/cadvisor"))
                .contains(
                        "container_network_receive_bytes_total{id=\"/kubepods",
                        "container_last_seen{container=\"web\"",
                        "container_cpu_cfs_periods_total{container=\"web\"",
                        "container_fs_limit_bytes{device=",
                        "container_memory_working_set_bytes{id=\"/\"}");
        assertThat(answer(token, "/stats/summary"))
                .containsPattern(
                        "\"podRef\":\\{\"name\":\"scraped\".*\"usageNanoCores\":\\d+.*\"network\":\\{.*\"name\":\"eth0\",\"rxBytes\"");
        assertThat(answer(token, "/metrics/slis")).contains("kubernetes_healthcheck{");
        assertThat(answer(token, "/metrics/probes"))
                .containsPattern("prober_probe_total\\{container=\"web\"," + pod
                        + ",pod_uid=\".*\",probe_type=\"Readiness\",result=\"successful\"} [1-9]");
        assertThat(answer(token, "/metrics"))
                .contains("kubelet_runtime_operations_total{operation_type=\"run_podsandbox\"}");
        assertThat(answer(token, "/pods")).isEqualTo("Forbidden");
        assertThat(answer("made-up", "/metrics")).isEqualTo("Unauthorized");
    }

    @Test
    void builtInWritersKeepWhatAnotherProgramWrote() throws Exception {
        new ForeignWriter(server).raceAndCheck();
    }

    @Test
    void anAuditorFindsTheEffectiveSettings() {
        assertThat(server.log())
                .containsPattern("Running kube-apiserver .*--anonymous-auth=false .*--authorization-mode=Node,RBAC ")
                .containsPattern("Running kubelet .*--read-only-port=0 ")
                .contains("k3s is up and running");
    }

    @Test
    void anExportedManifestIsDeployed() throws IOException {
        Files.writeString(lab.path("h1", "/var/lib/rancher/k3s/server/manifests/exported.yaml"), """
                apiVersion: v1
                kind: ConfigMap
                metadata: {name: exported, namespace: default, uid: 11111111-2222-4333-8444-555555555555, resourceVersion: "7",
                  ownerReferences: [{apiVersion: v1, kind: Secret, name: gone, uid: 11111111-2222-4333-8444-666666666666, controller: true}]}
                """);

        server.kubectl("wait", "--for=create", "configmap/exported", "--timeout=60s");
        assertThat(server.kubectl("get", "--raw", "/api/v1/namespaces/default/configmaps/exported"))
                .doesNotContain("gone")
                .endsWith("}\n");
    }

    /** Like most scrapers, does not verify the kubelet's certificate. */
    private static String answer(String token, String path) {
        String url = "https://" + lab.address("h1") + ":10250" + path;
        return server.shell()
                .run(Duration.ofSeconds(30), List.of("curl", "-sk", "-H", "Authorization: Bearer " + token, url))
                .expectSuccess();
    }
}
