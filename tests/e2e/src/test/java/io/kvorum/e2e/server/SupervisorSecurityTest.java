package io.kvorum.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.JoinedAgent;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the supervisor's audit events and serving certificates with two servers and an agent. */
class SupervisorSecurityTest {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String DATA = "/var/lib/rancher/k3s/";
    private static final String TOKEN = "join-secret";

    @RegisterExtension
    private static final Lab lab = new Lab("super", "10.89.216", 3);

    private static OneServer server;

    @BeforeAll
    static void start() throws IOException {
        Files.writeString(Files.createDirectories(lab.path("h1", DATA)).resolve("audit.yaml"), """
                apiVersion: audit.k8s.io/v1
                kind: Policy
                rules: [{level: RequestResponse, nonResourceURLs: ["*"]}]
                """);
        server = OneServer.start(
                lab,
                "--cluster-init",
                "--token=" + TOKEN,
                "--kube-apiserver-arg=audit-policy-file=" + DATA + "audit.yaml",
                "--kube-apiserver-arg=audit-log-path=" + DATA + "audit.log");
        lab.spawn(
                "h2",
                "kvorum",
                server.serverCommand(
                        "--server=" + url(""),
                        "--token=" + TOKEN,
                        "--disable=traefik",
                        "--disable-agent",
                        "--tls-san=" + lab.address("h3")));
        Await.until(
                "the second server",
                SOON,
                () -> lab.log("h2", "kvorum").contains("the server is ready"),
                () -> lab.log("h2", "kvorum"));
        JoinedAgent.join(server, "h3").awaitReady();
    }

    @Test
    void agentGetsNoCertificateForANameOfAnyServer() throws Exception {
        String addresses = String.join(",", lab.address("h1"), lab.address("h2"), "10.43.0.1", "10.89.216.99");
        String issued = curl(
                "/v1-k3s/serving-kubelet.crt",
                "-unode:" + TOKEN,
                "-Hk3s-Node-Name: kubernetes.default.svc",
                "-Hk3s-Node-Password: node-secret",
                "-Hk3s-Node-IP: " + addresses);

        assertThat(sans(issued)).containsExactly("localhost", "127.0.0.1", "10.89.216.99");
        assertThat(sans(read("h3", "agent/serving-kubelet.crt"))).containsExactly("h3", "localhost", "127.0.0.1");
        assertThat(sans(read("h1", "agent/serving-kubelet.crt"))).contains(lab.address("h1"));
    }

    @Test
    void authenticatedRequestsHaveAuditEventsWithoutSecrets() {
        curl("/ping");
        curl("/v1-k3s/config?token=" + TOKEN, "-unode:wrong");
        curl(
                "/v1-k3s/status-link",
                "-XPOST",
                "--cert",
                DATA + "server/tls/client-admin.crt",
                "--key",
                DATA + "server/tls/client-admin.key",
                "-HImpersonate-User: jane");

        for (String event : List.of(
                "ResponseComplete.*/v1-k3s/server-bootstrap.*'username':'server'.*'code':200",
                "ResponseComplete.*/v1-k3s/client-kubelet.crt.*'username':'node'.*node-name':'h3'",
                "ResponseStarted.*/v1-k3s/connect.*'username':'system:node:h3'.*'code':101",
                "ResponseStarted.*/v1-k3s/config.*'code':401",
                "ResponseComplete.*/v1-k3s/status-link.*system:admin.*impersonatedUser.*jane.*'code':403")) {
            Pattern pattern = Pattern.compile(event.replace('\'', '"'));
            Await.until(
                    event,
                    Duration.ofSeconds(30),
                    () -> pattern.matcher(read("h1", "audit.log")).find(),
                    server::log);
        }
        assertThat(read("h1", "audit.log"))
                .doesNotContain(TOKEN, "node-secret", "requestObject", "responseObject", "/ping");
    }

    private static String url(String path) {
        return "https://" + lab.address("h1") + ":6443" + path;
    }

    private static String curl(String path, String... arguments) {
        return lab.exec(
                        "h1",
                        SOON,
                        Stream.concat(Stream.of("curl", "-sSk", url(path)), Stream.of(arguments))
                                .toList())
                .expectSuccess();
    }

    private static String read(String host, String file) {
        try {
            return Files.readString(lab.path(host, DATA + file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> sans(String pem) throws CertificateException {
        var certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8)));
        return certificate.getSubjectAlternativeNames().stream()
                .map(name -> name.get(1).toString())
                .filter(name -> !name.startsWith("kvorum://node/"))
                .toList();
    }
}
