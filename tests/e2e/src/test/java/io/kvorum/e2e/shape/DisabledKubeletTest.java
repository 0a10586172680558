package io.kvorum.e2e.shape;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A server that ran pods restarts with {@code --disable-agent}. */
@Tag("shapes")
final class DisabledKubeletTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @RegisterExtension
    private final Lab lab = new Lab("nokub", "10.77.5", 1);

    @Test
    void itsStandbyEnds() throws IOException {
        OneServer server = OneServer.start(lab);
        Await.until(
                "the watchdog",
                LIMIT,
                () -> lab.exec("h1", LIMIT, "pgrep", "-f", "kvorum-[w]atchdog").exitCode() == 0,
                server::log);
        server.kill("TERM");
        Await.until("the server's exit", LIMIT, () -> !server.isRunning(), server::log);
        Path standby = lab.path("h1", "/run/k3s/standby/pid");
        assertThat(standby).exists();

        lab.spawn("h1", "kvorum", server.serverCommand("--disable=traefik", "--disable-agent"));

        Await.until("the API", LIMIT, () -> server.tryKubectl("get", "nodes").exitCode() == 0, server::log);
        assertThat(standby).doesNotExist();
    }
}
