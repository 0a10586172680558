package io.kvorum.e2e.network;

import static io.kvorum.e2e.network.EchoSite.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Routes, middlewares and ports of the packaged Traefik with its default values. */
@Tag("traefik")
class TraefikRoutesTest {
    @RegisterExtension
    private static final Lab lab = new Lab("routes", "10.131.0", 1);

    private static EchoSite site;
    private static OneServer server;

    @BeforeAll
    static void start() throws IOException {
        site = EchoSite.start(lab);
        server = site.server();
        server.kubectl(
                "create",
                "secret",
                "generic",
                "users",
                "--from-literal=users=" + IngressClients.user("anna", "secret"));
        site.traefikObject("Middleware", "password", "{basicAuth: {secret: users}}");
    }

    @Test
    void theObjectsHaveTheNamesOfK3s() {
        assertThat(site.system(
                                "get",
                                "deployment,service,serviceaccount,ingressclass,clusterrole",
                                "-o",
                                "name",
                                "-l",
                                "app.kubernetes.io/name=traefik,app.kubernetes.io/instance=traefik-kube-system")
                        .out()
                        .lines())
                .containsExactly(
                        "deployment.apps/traefik",
                        "service/traefik",
                        "serviceaccount/traefik",
                        "ingressclass.networking.k8s.io/traefik",
                        "clusterrole.rbac.authorization.k8s.io/traefik-kube-system");
        assertThat(server.kubectl("api-resources", "--api-group=traefik.io", "-o", "name")
                        .lines())
                .hasSize(10);
        assertThat(site.system("exec", "deployment/traefik", "--", "traefik", "version")
                        .out())
                .contains("3.7.1");
    }

    @Test
    void anUnusualOrBrokenMiddlewareAffectsNoOtherRoute() {
        site.behind(
                "pages",
                "{errors: {status: ['499', '599-500'], query: '/{status}_page.html', service: {name: echo, port: 80}}}");
        site.behind("broadcast", "{ipAllowList: {sourceRange: [255.255.255.255/32]}}");
        site.behind("types", "{compress: {includedContentTypes: ['text/%s']}}".formatted("ü".repeat(35)));
        site.behind("broken", "{redirectRegex: {regex: '(', replacement: x}}");

        site.awaitStatus(403, "http://broadcast.example/");
        site.expectNewIngressToBeServed("after-middlewares");
        site.system("delete", "pods", "-l", "app.kubernetes.io/name=traefik").expectSuccess();
        site.awaitStatus(200, "http://after-middlewares.example/");
        assertThat(site.status("http://broken.example/")).isEqualTo(404);
    }

    @Test
    void anObjectThatTraefikCouldNotDecodeIsRejected() {
        assertThatThrownBy(() -> site.traefikObject("Middleware", "typed", "{errors: {status: [499]}}"))
                .hasMessageContaining("spec.errors.status[0]");
        assertThatThrownBy(() ->
                        site.traefikObject("Middleware", "misspelt", "{ipAllowlist: {sourceRange: [10.0.0.0/8]}}"))
                .hasMessageContaining("ipAllowlist");
    }

    @Test
    void aSecretWithAnImpossibleNameAffectsNoOtherRoute() {
        String ingress = """
                apiVersion: networking.k8s.io/v1
                kind: Ingress
                metadata: {name: odd-secrets}
                spec:
                  tls: [{secretName: my cert}, {secretName: a%b}, {secretName: "cert?x"}]
                  rules: [{host: odd.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: echo, port: {number: 80}}}}]}}]
                """;
        assertThat(server.kubectlWith(ingress, "apply", "-f", "-").err())
                .contains("spec.tls[0].secretName: Invalid value");
        // the API does not check this name in Traefik's own kinds
        site.traefikObject(
                "IngressRoute",
                "odd-secret",
                "{tls: {secretName: my cert}, routes: [{match: 'Host(`odd.example`)', services: [{name: echo, port: 80}]}]}");
        site.expectNewIngressToBeServed("after-secrets");
    }

    @Test
    void protectedRoutesRequireTheirPasswordForEveryNotationOfRuleAndPath() {
        String route = "{match: 'Host(`app.example`)%s', services: [{name: echo, port: 80}], middlewares: [%s]}";
        String guarded = Stream.of(
                        " && PathRegexp(`^/report/(?P<id>[0-9]+)`)",
                        " && PathPrefix(`/debug`) && Query(`trace`)",
                        " && PathPrefix(`/admin`)")
                .map(rule -> route.formatted(rule, "{name: password}"))
                .collect(Collectors.joining(", "));
        site.traefikObject("IngressRoute", "app", "{routes: [%s, %s]}".formatted(route.formatted("", ""), guarded));
        site.awaitStatus(200, "http://app.example/");

        assertThat(site.status("http://app.example/report/1")).isEqualTo(401);
        assertThat(site.status("http://app.example/debug?trace")).isEqualTo(401);
        assertThat(site.status("http://app.example/report/1", "-u", "anna:secret"))
                .isEqualTo(200);
        assertThat(site.status("http://app.example/admin/..%2Fx", "--path-as-is"))
                .isEqualTo(401);
        assertThat(site.get("http://app.example/admin/../x", "--path-as-is")).startsWith("uri=/x ");
    }

    @Test
    void forwardAuthReceivesTheRequestedHost() {
        site.behind("secret", "{forwardAuth: {address: 'http://echo.default/open-only'}}");
        site.awaitStatus(401, "http://secret.example/");

        assertThat(site.status(
                        "http://secret.example/",
                        "--request-target",
                        "http://secret.example/",
                        "-H",
                        "Host: open.example"))
                .isEqualTo(401);
    }

    @Test
    void forwardAuthWorksAsAutheliaNeedsIt() {
        site.behind(
                "rd",
                "{forwardAuth: {address: 'http://echo.default/verify?rd=https://login.example/', maxResponseBodySize: 8192}}");
        site.behind("cookies", "{forwardAuth: {address: 'http://echo.default/login'}}");

        site.awaitStatus(200, "http://rd.example/");
        site.awaitStatus(302, "http://cookies.example/");
        assertThat(site.get("http://cookies.example/", "-i").lines()).contains("Set-Cookie: a=1", "Set-Cookie: b=2");
    }

    @Test
    void aClientCertificateOfAnotherCaIsRejectedWithoutSni() {
        for (String ca : List.of("a", "b")) {
            site.selfSigned(ca);
            server.kubectl(
                    "create",
                    "secret",
                    "generic",
                    "ca-" + ca,
                    "--from-file=ca.crt=" + lab.path("h1", "/run/" + ca + ".crt"));
        }
        site.traefikObject(
                "TLSOption", "mtls", "{clientAuth: {secretNames: [ca-a], clientAuthType: RequireAndVerifyClientCert}}");
        site.traefikObject(
                "TLSOption", "default", "{clientAuth: {secretNames: [ca-b], clientAuthType: VerifyClientCertIfGiven}}");
        site.traefikObject(
                "IngressRoute",
                "mtls",
                "{tls: {options: {name: mtls}}, routes: [{match: 'Host(`mtls.example`)', services: [{name: echo, port: 80}]}]}");
        site.awaitStatus(200, "https://mtls.example/", "--cert", "/run/a.crt", "--key", "/run/a.key");

        for (String version : List.of("--http1.1", "--http2")) {
            assertThat(site.status(
                            "https://" + lab.address("h1") + "/",
                            version,
                            "--cert",
                            "/run/b.crt",
                            "--key",
                            "/run/b.key",
                            "-H",
                            "Host: mtls.example"))
                    .isEqualTo(421);
        }
        server.kubectl("delete", "tlsoption", "default");
    }

    @Test
    void strippingAPrefixKeepsTheEncodingAndInjectsNoHeader() {
        site.behind("strip", "{stripPrefix: {prefixes: [/mq]}}");
        site.behind("regex", "{stripPrefixRegex: {regex: ['/shop/[^/]+']}}");
        site.awaitStatus(200, "http://regex.example/shop/a/x");

        assertThat(site.get("http://strip.example/mq/queues/%2F/a")).startsWith("uri=/queues/%2F/a ");
        assertThat(site.get("http://regex.example/shop/a%0D%0AX-Marker:%20marker/x"))
                .doesNotContain("marker=marker");
    }

    @Test
    void largeCertificatesDisplaceNoIngress() throws IOException {
        site.selfSigned("large");
        String certificate = Files.readString(lab.path("h1", "/run/large.crt"));
        Path chain =
                Files.writeString(lab.path("h1", "/run/chain.crt"), certificate.repeat(95_000 / certificate.length()));
        for (int i = 0; i < 11; i++) {
            server.kubectl(
                    "create",
                    "secret",
                    "tls",
                    "large" + i,
                    "--cert=" + chain,
                    "--key=" + lab.path("h1", "/run/large.key"));
            server.kubectl(
                    "create", "ingress", "large" + i, "--rule=large%d.example/*=echo:80,tls=large%d".formatted(i, i));
        }
        site.awaitStatus(200, "http://large10.example/");
        assertThat(site.status("http://plain.example/")).isEqualTo(200);
    }

    @Test
    void ruleWithoutAHostDoesNotOverrideTheRoutesOfOtherHosts() {
        server.kubectl("create", "ingress", "all", "--rule=/api*=echo:81");
        Await.until("the rule", SOON, () -> site.get("http://any.example/api").equals("other"));

        assertThat(site.get("http://plain.example/api/x")).startsWith("uri=/api/x ");
        server.kubectl("delete", "ingress", "all");
    }

    @Test
    void headersAreTreatedAsTraefikDocumentsIt() {
        assertThat(site.get("http://plain.example/", "-H", "api_key: s3", "-H", "X-Forwarded-Tls-Client-Cert: forged"))
                .contains("key=s3 ", "cert= ");
        assertThat(site.status("http://plain.example/cookies?c=" + "0".repeat(800)))
                .isEqualTo(200);
        assertThat(site.status("http://plain.example/", "-b", "a=" + "0".repeat(9000)))
                .isEqualTo(200);
        assertThat(site.get("http://plain.example/accelerated")).isEqualTo("first response");

        site.behind("limited", "{rateLimit: {average: 1, period: 1h, sourceCriterion: {requestHeaderName: X-Key}}}");
        site.awaitStatus(429, "http://limited.example/");
    }

    @Test
    void aRequestToAnUnreachablePodIsRetriedWithItsPathRewrittenOnce() {
        String pod = server.kubectl("get", "pods", "-l", "app=echo", "-o", "jsonpath={.items[0].status.podIP}");
        server.apply("""
                apiVersion: v1
                kind: Service
                metadata: {name: half}
                spec: {ports: [{port: 80}]}
                ---
                apiVersion: discovery.k8s.io/v1
                kind: EndpointSlice
                metadata: {name: half, labels: {kubernetes.io/service-name: half}}
                addressType: IPv4
                ports: [{name: "", port: 8080}]
                endpoints: [{addresses: [%s], conditions: {ready: true}}, {addresses: [%s], conditions: {ready: true}}]
                """.formatted(pod, lab.address("h1")));
        site.traefikObject("Middleware", "prefix", "{addPrefix: {prefix: /once}}");
        site.traefikObject(
                "IngressRoute",
                "half",
                "{routes: [{match: 'Host(`half.example`)', services: [{name: half, port: 80}], middlewares: [{name: prefix}]}]}");
        site.awaitStatus(200, "http://half.example/");

        for (int i = 0; i < 4; i++) {
            assertThat(site.get("http://half.example/x", "-d", "order")).startsWith("uri=/once/x ");
        }
    }

    @Test
    void aNetworkPolicySelectsTraefikByItsInstanceLabel() {
        String policy = """
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: from-traefik}
                spec:
                  podSelector: {}
                  ingress:
                  - from: [{namespaceSelector: {}, podSelector: {matchLabels: {app.kubernetes.io/instance: %s}}}]
                """;
        try {
            server.apply(policy.formatted("another"));
            Await.until("a closed application", SOON, () -> site.status("http://plain.example/") != 200);
            server.apply(policy.formatted("traefik-kube-system"));
            site.awaitStatus(200, "http://plain.example/");
        } finally {
            server.kubectl("delete", "networkpolicy", "from-traefik");
        }
    }

    @Test
    void thePortsListenOnAllAddressesOfTheNodeUnlessRestricted() {
        lab.exec("h1", SOON, "ip", "address", "add", "100.64.0.1/32", "dev", "lo")
                .expectSuccess();
        site.awaitStatus(200, "http://127.0.0.1/", "-H", "Host: plain.example");
        site.awaitStatus(200, "http://100.64.0.1/", "-H", "Host: plain.example");

        server.kubectl("annotate", "node", "h1", "kvorum.io/servicelb-addresses=" + lab.subnet() + ".0/24");
        site.awaitStatus(0, "http://100.64.0.1/", "-H", "Host: plain.example");
        assertThat(site.status("http://plain.example/")).isEqualTo(200);
    }

    @Test
    void aHostPortCannotTakePort80() {
        String pod = """
                apiVersion: v1
                kind: Pod
                metadata: {name: %s}
                spec: {nodeName: "%s", containers: [{name: main, image: nginx, ports: [{containerPort: 80, hostPort: 80}]}]}
                """;
        server.apply(pod.formatted("scheduled", ""));
        Await.until(
                "a pending pod",
                SOON,
                () -> server.kubectl("describe", "pod", "scheduled").contains("didn't have free ports"));
        server.apply(pod.formatted("bound", "h1"));
        server.kubectl("wait", "--for=condition=Ready", "pod/bound", "--timeout=100s");

        assertThat(site.get("http://plain.example/")).startsWith("uri=/ ");
        server.kubectl("delete", "pod", "scheduled", "bound");
    }

    @Test
    void localPathRunsTheSetupAndTeardownScripts() throws IOException {
        site.system("patch", "configmap", "local-path-config", "-p", """
                        {"data": {"setup": "mkdir -p $VOL_DIR && echo $VOL_SIZE_BYTES >$VOL_DIR/size",
                          "teardown": "mv $VOL_DIR $(dirname $VOL_DIR)/archived"}}""").expectSuccess();
        server.apply("""
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: data}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
                ---
                apiVersion: v1
                kind: Pod
                metadata: {name: writer}
                spec:
                  restartPolicy: Never
                  containers: [{name: main, image: busybox, command: [cp, /data/size, /data/copy], volumeMounts: [{name: data, mountPath: /data}]}]
                  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
                """);
        server.kubectl("wait", "--for=jsonpath={.status.phase}=Succeeded", "pod/writer", "--timeout=100s");
        server.kubectl("delete", "pod/writer", "pvc/data");

        Await.until(
                "the end of volume and helper pod",
                SOON,
                () -> !site.system("get", "pv,pods", "-o", "name").out().contains("pvc-"),
                site::evidence);
        assertThat(Files.readString(lab.path("h1", "/var/lib/rancher/k3s/storage/archived/copy")))
                .isEqualTo("1048576\n");
    }
}
