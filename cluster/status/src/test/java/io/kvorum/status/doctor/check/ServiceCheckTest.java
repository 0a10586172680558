package io.kvorum.status.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.pki.Pem;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.HostPlan;
import io.kvorum.status.doctor.facts.LocalNode;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

class ServiceCheckTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private static List<String> problems(Callable<?> request) {
        var agent = new LocalNode(
                "a",
                new HostPlan("10.0.0.1", Path.of("data"), null),
                null,
                URI.create("https://b:6443"),
                new LocalNode.Service("k3s-agent", true, "", List.of(), List.of(), ""));
        return ServiceCheck.rejectedAgent(agent, Fact.gather(LIMIT, request).map(JsonMapper.shared()::valueToTree))
                .stream()
                .map(Finding::problem)
                .toList();
    }

    private static List<String> problemsAfter(Exception failure) {
        return problems(() -> {
            throw failure;
        });
    }

    @Test
    void theLogOfAFailedStartOmitsTheLinesOfSystemd() {
        var stopped = new LocalNode.Service("k3s-agent", false, "", List.of(), List.of(), "this host's disk is a copy");

        assertThat(ServiceCheck.judge("a", stopped, null, Fact.unknown("no server"))
                        .findings())
                .hasSize(2)
                .allMatch(finding -> finding.command().contains("journalctl -u k3s-agent -t k3s "));
    }

    @Test
    void anAgentWithoutCredentialsHasNotJoined(@TempDir Path directory) {
        assertThat(problems(() -> Pem.privateKey(directory.resolve("client-kube-proxy.key"))))
                .containsExactly("a has not joined a cluster");
    }

    @Test
    void aRejectedCertificateIsAnError() {
        assertThat(problemsAfter(new ServerRequestFailed(401, "", "Unauthorized")))
                .containsExactly("the servers reject the certificate of a");
    }

    @Test
    void aServerOfAnotherClusterIsAnError() {
        var failure = new ServerRequestFailed(0, "", "no response");
        failure.initCause(new SSLHandshakeException("failed", new CertPathBuilderException()));

        assertThat(problemsAfter(failure)).singleElement().asString().startsWith("a rejects its server");
    }

    @Test
    void aServerThatClosesTheConnectionIsAnError() {
        assertThat(problemsAfter(new ServerRequestFailed(0, "no response from 10.0.0.2:401: ", "Broken pipe")))
                .containsExactly("a cannot use any server: no response from 10.0.0.2:401: Broken pipe");
    }
}
