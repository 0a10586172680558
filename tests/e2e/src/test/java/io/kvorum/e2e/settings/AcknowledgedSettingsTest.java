package io.kvorum.e2e.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.JoinedAgent;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Follows an unsupported restriction from a rejected first start to its acknowledgement. */
@Tag("settings")
final class AcknowledgedSettingsTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String NAME = "kubelet-arg:enable-server";
    private static final String RESTRICTION = "kubelet-arg: [enable-server=false]\n";
    private static final String ACKNOWLEDGED = RESTRICTION + "acknowledge-unsupported:\n- " + NAME;

    @RegisterExtension
    private static final Lab lab = new Lab("acked", "10.231.0", 2);

    @Test
    void restrictionStopsNewNodesAndIsReportedByExistingOnes() throws IOException {
        configure("h1", RESTRICTION);
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(k3s("h1", "server").expectFailure()).contains("--acknowledge-unsupported=" + NAME);
        }
        configure("h1", ACKNOWLEDGED);
        OneServer server = OneServer.start(lab, "--rootless");
        configure("h2", RESTRICTION);
        assertThat(run("h2", server.agentCommand()).expectFailure()).contains(NAME);
        configure("h2", "");
        JoinedAgent agent = JoinedAgent.join(server, "h2");
        agent.awaitReady();

        configure("h2", RESTRICTION);
        agent.restart();
        Await.until("the agent's report", LIMIT, () -> k3s("h1", "status").out().contains("Node h2 has settings"));
        assertThat(k3s("h1", "doctor").out()).contains("on h1, rootless has no effect", NAME);
        assertThat(k3s("h2", "doctor").out()).contains("on h2, " + NAME);
        assertThat(k3s("h2", "check-config").out()).containsPattern("warning .*" + NAME);

        configure("h2", ACKNOWLEDGED);
        agent.restart();
        Await.until("only the server's report", LIMIT, () -> {
            String status = k3s("h1", "status").out();
            return status.contains("Node h1 has settings that have no effect: rootless.") && !status.contains(NAME);
        });
    }

    private static void configure(String host, String text) throws IOException {
        Files.writeString(
                Files.createDirectories(lab.path(host, "/etc/rancher/k3s")).resolve("config.yaml"), text);
    }

    private static Shell.Outcome k3s(String host, String command) {
        return run(host, Distribution.command("kvorum", command));
    }

    private static Shell.Outcome run(String host, List<String> command) {
        return lab.exec(host, LIMIT, command.toArray(String[]::new));
    }
}
