package io.kvorum.e2e.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.e2e.manual.DocumentedCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests less common uses of the API by kubectl and Helm. */
class ApiBreadthTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Duration HELM_LIMIT = Duration.ofMinutes(3);

    @RegisterExtension
    private static final Lab lab = new Lab("qa1", "10.91.0", 1);

    private static OneServer server;

    @BeforeAll
    static void start() throws IOException {
        server = OneServer.start(lab);
    }

    @Test
    void applyRemovesFieldsThatLeftTheManifest() {
        server.apply(map("edited", "{one: '1', two: '2'}"));
        server.kubectl("patch", "configmap", "edited", "-p", "{\"data\":{\"theirs\":\"3\"}}");

        server.apply(map("edited", "{one: '1'}"));

        assertThat(data("edited")).isEqualTo("{\"one\":\"1\",\"theirs\":\"3\"}");
    }

    @Test
    void serverSideApplyReportsConflictsUnlessForced() {
        serverSide(map("owned", "{one: '1'}")).expectSuccess();
        server.kubectl("patch", "configmap", "owned", "--field-manager=other", "-p", "{\"data\":{\"one\":\"9\"}}");

        assertThat(serverSide(map("owned", "{one: '1'}")).expectFailure())
                .contains("Apply failed with 1 conflict: conflict with \"other\" using v1: .data.one");
        serverSide(map("owned", "{one: '1'}"), "--force-conflicts").expectSuccess();
        assertThat(data("owned")).isEqualTo("{\"one\":\"1\"}");
    }

    @Test
    void clientSideApplyMigratesToServerSideApply() {
        server.apply(map("moved", "{one: '1', two: '2'}"));

        serverSide(map("moved", "{one: '1'}")).expectSuccess();

        assertThat(data("moved")).isEqualTo("{\"one\":\"1\"}");
    }

    @Test
    void aTokenHasTheRightsOfItsRolesAndExpiresWithItsPod() {
        server.kubectl("create", "serviceaccount", "bot");
        server.kubectl("create", "role", "bot", "--verb=get,list", "--resource=pods");
        server.kubectl("create", "rolebinding", "bot", "--role=bot", "--serviceaccount=default:bot");
        server.kubectl("run", "holder", "--image=nginx", "--overrides={\"spec\":{\"serviceAccountName\":\"bot\"}}");
        server.kubectl("wait", "--for=condition=Ready", "pod/holder", "--timeout=60s");
        String token =
                server.kubectl("create", "token", "bot", "--bound-object-kind=Pod", "--bound-object-name=holder");

        Await.until("the new role", SOON, () -> with(token, "get", "pods").exitCode() == 0);
        assertThat(with(token, "get", "secrets").expectFailure())
                .contains("User \"system:serviceaccount:default:bot\" cannot list resource \"secrets\"");
        assertThat(with(token, "get", "pods", "-A").expectFailure()).contains("at the cluster scope");

        server.kubectl("delete", "pod", "holder", "--now");
        assertThat(with(token, "get", "pods").expectFailure()).contains("Unauthorized");
        assertThat(with("made-up", "get", "pods").expectFailure()).contains("Unauthorized");
    }

    @Test
    void crdCanBeCreatedListedAndDeleted() {
        server.apply("""
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: {name: widgets.example.com}
                spec:
                  group: example.com
                  scope: Namespaced
                  names: {plural: widgets, singular: widget, kind: Widget, listKind: WidgetList}
                  versions:
                  - name: v1
                    served: true
                    storage: true
                    schema: {openAPIV3Schema: {type: object}}
                """);

        assertThat(server.kubectl("get", "crd")).contains("widgets.example.com");
        server.kubectl("delete", "crd", "widgets.example.com");
    }

    @Test
    void aNodeReportsItsConfigurationAndUsage() {
        assertThat(ofNode("configz"))
                .contains("\"kind\":\"KubeletConfiguration\"", "\"maxPods\":110", "\"memory.available\":\"104857600\"");
        assertThat(ofNode("stats/summary"))
                .contains("\"nodeName\":\"h1\"", "\"usageNanoCores\":", "\"rxBytes\":", "\"capacityBytes\":");
    }

    private static String ofNode(String page) {
        return server.kubectl("get", "--raw", "/api/v1/nodes/h1/proxy/" + page);
    }

    @Test
    void describeShowsNodeAndWorkloadEvents() {
        server.kubectl("create", "deployment", "told", "--image=nginx", "--replicas=1");

        Await.until(
                "the event",
                SOON,
                () -> server.kubectl("describe", "deployment", "told").contains("deployment-controller"));
        assertThat(server.kubectl("describe", "node", "h1"))
                .contains("RegisteredNode", "NodeReady", "Starting kubelet.");
        server.kubectl("delete", "deployment", "told");
    }

    @Test
    void podSupportsCopyServiceProxyAndDrain(@TempDir Path directory) throws IOException {
        Path page = Files.writeString(directory.resolve("page"), "fresh bread");
        server.kubectl("run", "shelf", "--image=busybox:1", "--port=80", "--expose", "--", "httpd", "-f", "-h", "/tmp");
        server.kubectl("wait", "--for=condition=Ready", "pod/shelf", "--timeout=60s");
        server.kubectl("cp", page.toString(), "shelf:/tmp/page");
        assertThat(server.kubectl("get", "--raw", "/api/v1/namespaces/default/services/shelf/proxy/page"))
                .isEqualTo("fresh bread");

        assertThat(server.kubectl("drain", "h1", "--force", "--grace-period=1", "--timeout=60s"))
                .contains("pod/shelf evicted", "node/h1 drained");
        assertThat(server.kubectl("get", "nodes")).contains("Ready,SchedulingDisabled");
        assertThat(server.kubectl("uncordon", "h1")).isEqualTo("node/h1 uncordoned\n");
        server.kubectl("delete", "service", "shelf");
    }

    @ParameterizedTest
    @MethodSource("helms")
    void aChartIsInstalledUpgradedRolledBackAndRemoved(String helm) {
        String chart = Lab.repository().resolve("tests/e2e/chart").toString();

        helm(helm, "install", "shop", chart, "--wait");
        assertThat(server.kubectl("logs", "job/shop-before")).isEqualTo("for 1\n");
        assertThat(till()).isEqualTo("1 EUR");
        helm(helm, "upgrade", "shop", chart, "--set", "replicas=2,service.type=NodePort", "--wait");
        assertThat(server.kubectl("logs", "job/shop-before")).isEqualTo("for 2\n");
        assertThat(service()).matches("NodePort 3\\d{4}");
        assertThat(till()).isEqualTo("2 EUR");
        helm(helm, "rollback", "shop", "1", "--wait");
        assertThat(service()).isEqualTo("ClusterIP ");
        assertThat(server.kubectl("get", "deployment", "shop", "-o", "jsonpath={.spec.replicas}"))
                .isEqualTo("1");
        assertThat(helm(helm, "test", "shop")).contains("Succeeded");
        assertThat(helm(helm, "history", "shop")).contains("Rollback to 1");
        assertThat(helm(helm, "list")).containsPattern("shop\\s+default\\s+3\\s.*\\sdeployed\\s+shop-1.0.0");

        helm(helm, "uninstall", "shop", "--wait");
        assertThat(server.kubectl("get", "deployments,services,jobs", "-o", "name"))
                .doesNotContain("deployment.apps/shop", "service/shop", "job.batch/shop-after");
        assertThat(server.kubectl("get", "tills", "-o", "name")).isEmpty();
        // Helm leaves definitions, since other releases may use them
        server.kubectl("delete", "job/shop-before", "configmap/shop-before", "crd/tills.shop.example");
    }

    /** The file of the page about charts, on a server that has the archive. */
    @Test
    void helmReleaseTracksItsManifestFile() throws IOException {
        Path root = Lab.repository();
        Path data = lab.path("h1", "/var/lib/rancher/k3s/server");
        Path charts = Files.createDirectories(data.resolve("static/charts"));
        String chart = root.resolve("tests/e2e/chart").toString();
        server.shell()
                .run(HELM_LIMIT, List.of(helms().findFirst().orElseThrow(), "package", chart, "-d", charts.toString()))
                .expectSuccess();
        String text = DocumentedCommands.read(List.of(root.resolve("docs/reference/helm.md")), "")
                .takeFile("apiVersion: helm.cattle.io/v1", Map.of());
        Path file = data.resolve("manifests/shop.yaml");

        Files.writeString(file, text);
        awaitRelease("1 deployed");
        assertThat(server.kubectl("get", "helmchart", "-A")).containsPattern("shop .* False");
        assertThat(server.kubectl("logs", "-n", "kube-system", "job/helm-install-shop"))
                .contains("STATUS: deployed");
        assertThat(server.kubectl("explain", "helmchart.spec")).contains("valuesContent");

        Files.writeString(file, text.replace("replicas: 1", "replicas: 2"));
        awaitRelease("2 deployed");
        assertThat(server.kubectl("get", "deployment", "shop", "-n", "shop", "-o", "jsonpath={.spec.replicas}"))
                .isEqualTo("2");

        Files.writeString(file, "# closed\n...\n");
        awaitRelease("");
        Await.until(
                "the end of the HelmChart",
                HELM_LIMIT,
                () -> server.kubectl("get", "helmcharts", "-A", "-o", "name").isEmpty());
        assertThat(server.kubectl("get", "deployments", "-n", "shop", "-o", "name"))
                .isEmpty();
        server.kubectl("delete", "namespace/shop", "crd/tills.shop.example");
    }

    private static void awaitRelease(String revisionAndStatus) {
        String wanted = "jsonpath={range .items[*]}{.metadata.labels.version} {.metadata.labels.status}{end}";
        Await.until(
                "the release " + revisionAndStatus,
                HELM_LIMIT,
                () -> server.kubectl("get", "secrets", "-n", "shop", "-l", "owner=helm,status=deployed", "-o", wanted)
                        .equals(revisionAndStatus),
                () -> server.kubectl("describe", "helmcharts,jobs,pods", "-n", "kube-system"));
    }

    /** An object of a kind that the chart defines itself. */
    private static String till() {
        return server.kubectl("get", "till", "shop", "-o", "jsonpath={.spec.lane} {.spec.currency}");
    }

    private static String service() {
        return server.kubectl("get", "service", "shop", "-o", "jsonpath={.spec.type} {.spec.ports[0].nodePort}");
    }

    /** The Helm binaries that the suite clients provides, or else the one from kubectl's package. */
    static Stream<String> helms() throws IOException {
        String built = System.getenv("KVORUM_HELMS");
        if (built != null) {
            return Stream.of(built.split(":"));
        }
        Path tools = Lab.repository().resolve(".cache/tools");
        try (Stream<Path> files = Files.exists(tools) ? Files.walk(tools) : Stream.empty()) {
            List<String> found = files.filter(file -> file.endsWith("helm") && Files.isExecutable(file))
                    .map(Path::toString)
                    .toList();
            assumeTrue(!found.isEmpty(), "there is no helm in " + tools);
            return found.stream().limit(1);
        }
    }

    private static String helm(String helm, String... arguments) {
        List<String> command = new ArrayList<>(
                List.of(helm, "--kubeconfig", server.kubeconfig().toString()));
        command.addAll(List.of(arguments));
        return server.shell().run(HELM_LIMIT, command).expectSuccess();
    }

    /** The kubeconfig's certificate would win over a token. */
    private static Shell.Outcome with(String token, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Distribution.program("kubectl").toString(),
                "--kubeconfig=/dev/null",
                "--server=https://" + lab.address("h1") + ":6443",
                "--insecure-skip-tls-verify",
                "--token=" + token.strip()));
        command.addAll(List.of(arguments));
        return server.shell().run(SOON, command);
    }

    private static Shell.Outcome serverSide(String manifest, String... flags) {
        List<String> arguments = new ArrayList<>(List.of("apply", "--server-side", "-f", "-"));
        arguments.addAll(List.of(flags));
        return server.kubectlWith(manifest, arguments.toArray(String[]::new));
    }

    private static String data(String name) {
        return server.kubectl("get", "configmap", name, "-o", "jsonpath={.data}");
    }

    private static String map(String name, String data) {
        return """
                apiVersion: v1
                kind: ConfigMap
                metadata: {name: %s}
                data: %s
                """.formatted(name, data);
    }
}
