package io.kvorum.e2e.network;

import static io.kvorum.e2e.network.EchoSite.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The isolation of Traefik and the Helm controller from an agent, h2, and from a tenant who owns the namespace default. */
@Tag("traefik")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TraefikIsolationTest {
    private static final String TRUSTED = "node-restriction.kubernetes.io/trusted";
    private static final String CLIENT = "h3";
    private static final String PODS = "--selector=app.kubernetes.io/name=traefik";
    private static final String INGRESS = """
            apiVersion: networking.k8s.io/v1
            kind: Ingress
            metadata:
              name: everything
              annotations:
                traefik.ingress.kubernetes.io/router.entrypoints: "%s"
                traefik.ingress.kubernetes.io/router.priority: "9223372036854774807"
            spec: {rules: [{http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: nothing, port: {number: 80}}}}]}}]}
            """;

    @RegisterExtension
    private static final Lab lab = new Lab("isolat", "10.89.207", 3);

    private static EchoSite site;
    private static OneServer server;

    @BeforeAll
    static void start() throws IOException {
        site = EchoSite.start(lab);
        server = site.server();
        lab.spawn("h2", "kvorum", server.agentCommand());
        server.kubectl("create", "rolebinding", "owner", "--clusterrole=cluster-admin", "--user=tenant");
        server.kubectl("create", "service", "clusterip", "nothing", "--tcp=80");
        awaitIngress("h2");
    }

    @Test
    @Order(1)
    void anAgentForwardsToTheServerWhichKeepsClientAddresses() {
        assertThat(nodesWithTraefik()).containsExactly("h1");
        assertThat(awaitIngress("h1")).contains("client=" + lab.address(CLIENT) + ";");
        assertThat(doctor()).containsPattern("ok +placement");
        String rejection = server.tryKubectl(
                        "--as=system:node:h2", "--as-group=system:nodes", "label", "node", "h2", TRUSTED + "=true")
                .err();
        assertThat(rejection).contains("Forbidden", TRUSTED);

        server.kubectl("label", "node", "h2", TRUSTED + "=true");
        awaitTraefikOn("h1", "h2");
        server.kubectl("label", "node", "h2", TRUSTED + "-");
        awaitTraefikOn("h1");

        server.kubectl("annotate", "namespace", "kube-system", "kvorum.io/trusted-placement-");
        awaitTraefikOn("h1", "h2");
        String restrict = "annotate namespace kube-system kvorum.io/trusted-placement=true --overwrite";
        assertThat(doctor()).contains("kubectl " + restrict);
        server.kubectl(restrict.split(" "));
        awaitTraefikOn("h1");
    }

    @Test
    @Order(2)
    void aTenantCannotNameInternalEntryPoints() {
        assertThat(dryRun(INGRESS.formatted("web, traefik"), "--as=tenant").err())
                .contains("the entry point traefik");
        dryRun(INGRESS.formatted("web"), "--as=tenant").expectSuccess();
    }

    @Test
    @Order(3)
    void thePolicyOfTheManualLimitsHelmChartsToKubeSystem() throws IOException {
        String page = Files.readString(Lab.repository().resolve("docs/reference/helm.md"));
        String chart = """
                apiVersion: helm.cattle.io/v1
                kind: %s
                metadata: {name: shop}
                spec: {valuesContent: "replicas: 1"}
                """;
        dryRun(chart.formatted("HelmChart"), "--as=tenant").expectSuccess();

        int start = page.indexOf("apiVersion: admissionregistration");
        server.apply(page.substring(start, page.indexOf("```", start)));

        for (String kind : List.of("HelmChart", "HelmChartConfig")) {
            Await.until(
                    "the rejection of a " + kind,
                    SOON,
                    () -> dryRun(chart.formatted(kind), "--as=tenant").err().contains("only in kube-system"));
            dryRun(chart.formatted(kind), "--namespace=kube-system").expectSuccess();
        }
    }

    /** An administrator creates the routes that an earlier release accepted from a tenant. */
    @Test
    @Order(4)
    void storedRoutesAffectNeitherProbesNorMetrics() {
        String routes = "routes: [{match: 'HostSNI(`*`)', services: [{name: nothing, port: 80}]}]";
        server.apply(INGRESS.formatted("traefik,metrics"));
        site.traefikObject("IngressRouteTCP", "named", "{entryPoints: [traefik, metrics], %s}".formatted(routes));
        site.traefikObject("IngressRouteTCP", "unnamed", "{%s}".formatted(routes));
        try {
            site.configure("providers: {kubernetesGateway: {enabled: true}}");
            site.awaitArgument("kubernetesgateway=true");

            assertThat(site.get(podUrl(":9100/metrics"))).contains("traefik_config_reloads_total");
            assertThat(site.status("https://plain.example/")).isEqualTo(200);
            assertGatewayCannotListenOn(9100);
            assertGatewayCannotListenOn(10244);
        } finally {
            server.kubectl("delete", "ingress/everything", "ingressroutetcp/named", "ingressroutetcp/unnamed");
        }
        Await.until("/ping", SOON, () -> site.get(podUrl(":8080/ping")).equals("OK"), site::evidence);
    }

    private static void assertGatewayCannotListenOn(int port) {
        server.apply("""
                apiVersion: gateway.networking.k8s.io/v1
                kind: Gateway
                metadata: {name: internal}
                spec: {gatewayClassName: traefik, listeners: [{name: internal, port: %d, protocol: HTTP}]}
                """.formatted(port));
        Await.until(
                "a rejected listener",
                SOON,
                () -> server.kubectl("get", "gateway", "internal", "-o", "json")
                        .contains("no matching entryPoint for port " + port),
                site::evidence);
    }

    @Test
    @Order(5)
    void traefikBecomesReadyWithTheInsecureApi() {
        site.configure("api: {insecure: true}");
        site.awaitArgument("api.insecure");

        assertThat(site.status(podUrl(":8080/api/version"))).isEqualTo(200);
        assertThat(site.get(podUrl(":8080/ping"))).isEqualTo("OK");
    }

    @Test
    @Order(6)
    void aStalledRolloutIsReportedWhileTheOldPodServes() {
        site.configure("image: {tag: missing, pullPolicy: Never}");

        Await.until(
                "the report",
                SOON.multipliedBy(2),
                () -> site.system("describe", "helmchartconfig", "traefik")
                        .out()
                        .contains("RolloutStalled"),
                site::evidence);
        assertThat(lab.exec("h1", SOON, Distribution.command("kvorum", "status"))
                        .out())
                .contains("degraded", "rollout does not finish");
        awaitIngress("h2");
    }

    private static Shell.Outcome dryRun(String manifest, String flag) {
        return server.kubectlWith(manifest, "create", "--dry-run=server", flag, "-f", "-");
    }

    private static String podUrl(String portAndPath) {
        return "http://"
                + site.system("get", "pods", PODS, "-o", "jsonpath={.items[0].status.podIP}")
                        .out()
                + portAndPath;
    }

    private static String doctor() {
        return lab.exec("h1", SOON, Distribution.command("kvorum", "doctor")).out();
    }

    private static String awaitIngress(String node) {
        List<String> curl = List.of("curl", "-sf", "-m", "3", "-H", "Host: plain.example", lab.address(node));
        Await.until(
                "port 80 of " + node,
                SOON.multipliedBy(2),
                () -> lab.exec(CLIENT, SOON, curl).exitCode() == 0,
                site::evidence);
        return lab.exec(CLIENT, SOON, curl).out();
    }

    private static void awaitTraefikOn(String... nodes) {
        Await.until(
                "Traefik on " + List.of(nodes), SOON, () -> nodesWithTraefik().equals(List.of(nodes)), site::evidence);
    }

    private static List<String> nodesWithTraefik() {
        return site.system("get", "pods", PODS, "--no-headers", "-o", "custom-columns=:.spec.nodeName")
                .out()
                .lines()
                .sorted()
                .toList();
    }
}
