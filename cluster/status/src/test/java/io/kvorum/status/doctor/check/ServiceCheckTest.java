package io.kvorum.status.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.HostPlan;
import io.kvorum.status.doctor.facts.LocalNode;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServiceCheckTest {
    private static List<String> problems(String reason) {
        var agent = new LocalNode(
                "a",
                new HostPlan("10.0.0.1", Path.of("data"), null),
                null,
                URI.create("https://b:6443"),
                new LocalNode.Service("k3s-agent", true, "", List.of(), List.of(), ""));
        return ServiceCheck.rejectedAgent(agent, Fact.unknown(reason)).stream()
                .map(Finding::problem)
                .toList();
    }

    @Test
    void anAgentWithoutCredentialsHasNotJoined() {
        assertThat(problems("/data/agent/client-kube-proxy.key: is missing"))
                .containsExactly("a has not joined a cluster");
    }

    @Test
    void aServerOfAnotherClusterIsAnError() {
        assertThat(problems("no response from b:6443: " + ServerRequestFailed.UNKNOWN_CA))
                .singleElement()
                .asString()
                .startsWith("a rejects its server");
    }

    @Test
    void anUnreachableServerIsLeftToTheNetworkChecks() {
        assertThat(problems("no response from b:6443: connection refused")).isEmpty();
    }
}
