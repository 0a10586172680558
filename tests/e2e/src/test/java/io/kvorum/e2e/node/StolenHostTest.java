package io.kvorum.e2e.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Follows docs/operating/stolen-host.md with two servers and an agent. */
@Tag("thorough")
class StolenHostTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final List<String> SERVERS = List.of("h1", "h2");
    private static final List<String> CERTIFICATES = List.of("kubelet", "kube-proxy", "k3s-controller");
    private static final String AGENT = "/var/lib/rancher/k3s/agent";
    private static final String STOLEN = "/var/lib/rancher/stolen";

    @RegisterExtension
    private static final Lab lab = new Lab("stolen", "10.89.210", 3);

    private final ServerCluster cluster = new ServerCluster(lab);

    @Test
    void stolenCredentialsStopWorking() {
        cluster.form(SERVERS);
        startAgent();
        awaitLog("h2", "node tunnel opened");
        copyCredentials();

        assertThat(cluster.command("h1", "kvorum", "node", "revoke", "h2").err())
                .contains("h2 is a server");
        assertThat(cluster.kvorum("h1", "node", "revoke", "h3"))
                .contains("k3s token rotate")
                .doesNotContain("not recorded", "Warning");
        for (String server : SERVERS) {
            assertStatus(server, STOLEN, "401");
            awaitLog(server, "node tunnel closed");
        }
        assertThat(cluster.kubectl("h2", "get", "nodes", "-o", "name")).doesNotContain("h3");
        awaitLog("h3", "stopped this node's containers");
        Await.until("the exit of the agent", LIMIT, () -> !cluster.isRunning("h3"));
        replaceAgent();
        restartWithoutQuorum();
        replaceCas();
    }

    private void replaceAgent() {
        cluster.kvorum("h1", "token", "rotate");
        cluster.kvorum("h2", "node", "allow", "h3");
        onAgent("rm " + AGENT + "/*.crt /etc/rancher/node/password");
        startAgent();
    }

    private void restartWithoutQuorum() {
        SERVERS.forEach(this::kill);
        cluster.startAgain("h1");
        Await.until(
                "a response without a quorum",
                LIMIT,
                () -> status("h1", AGENT, "kubelet").equals("200"));
        assertStatus("h1", AGENT, "200");
        assertStatus("h1", STOLEN, "401");
        cluster.startAgain("h2");
        Await.until(
                "a quorum",
                LIMIT,
                () -> cluster.tryKubectl("h2", "label", "--overwrite", "node", "h3", "a=b")
                                .exitCode()
                        == 0);
    }

    private void replaceCas() {
        copyCredentials();
        String token = cluster.kubectl("h1", "create", "token", "default").strip();
        assertThat(curl("h1", "--oauth2-bearer", token)).isEqualTo("200");
        cluster.kvorum("h1", "certificate", "rotate-ca", "--discard-current");
        awaitLog("h2", "the cluster has new CA certificates");
        List.of("h1", "h2", "h3").forEach(this::kill);
        cluster.startAgain("h1");
        cluster.start("h2", List.of("--server", "https://" + lab.address("h1") + ":6443"));
        for (String server : SERVERS) {
            Await.until(
                    "a rejected token",
                    LIMIT,
                    () -> curl(server, "--oauth2-bearer", token).equals("401"),
                    () -> cluster.log(server));
            assertThat(status(server, STOLEN, "kubelet")).isIn("000", "401");
        }
        onAgent("rm /var/lib/rancher/k3s/agent/*.crt");
        startAgent();
    }

    private void startAgent() {
        lab.spawn(
                "h3",
                "kvorum",
                Distribution.command(
                        "kvorum",
                        "agent",
                        "--server",
                        "https://" + lab.address("h1") + ":6443",
                        "--token",
                        cluster.token("h1")));
        Await.until(
                "the agent's kubelet to respond",
                LIMIT,
                () -> cluster.command("h1", "kubectl", "get", "--raw", "/api/v1/nodes/h3/proxy/healthz")
                                .exitCode()
                        == 0,
                () -> cluster.log("h3"));
        assertStatus("h2", AGENT, "200");
    }

    private void kill(String host) {
        cluster.kill(host, "KILL");
        Await.until("the exit of " + host, LIMIT, () -> !cluster.isRunning(host));
    }

    private static void copyCredentials() {
        onAgent("mkdir -p %1$s && cp %2$s/client-* %1$s".formatted(STOLEN, AGENT));
    }

    private static void onAgent(String script) {
        lab.exec("h3", LIMIT, "sh", "-c", script).expectSuccess();
    }

    private void awaitLog(String host, String text) {
        Await.until(text, LIMIT, () -> lab.log(host, "kvorum").contains(text), () -> cluster.log(host));
    }

    private static void assertStatus(String server, String directory, String expected) {
        assertThat(CERTIFICATES.stream().map(name -> status(server, directory, name)))
                .as("%s at %s", directory, server)
                .containsOnly(expected);
    }

    private static String status(String server, String directory, String certificate) {
        String file = directory + "/client-" + certificate;
        return curl(server, "--cert", file + ".crt", "--key", file + ".key");
    }

    private static String curl(String server, String... credentials) {
        List<String> command =
                new ArrayList<>(List.of("curl", "-skm20", "--noproxy", "*", "-o/dev/null", "-w%{http_code}"));
        command.addAll(List.of(credentials));
        command.add("https://" + lab.address(server) + ":6443/api");
        return lab.exec("h3", LIMIT, command).out();
    }
}
