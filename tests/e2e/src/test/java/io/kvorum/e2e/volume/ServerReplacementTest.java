package io.kvorum.e2e.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A blank host replaces the server on which a database runs, without a command. */
@Tag("volumes")
class ServerReplacementTest {
    private static final int REPLACE_AFTER_SECONDS = 60;

    @RegisterExtension
    final Lab lab = new Lab("volrp", "10.89.171", 4);

    private String command(String host) {
        return "server --disable traefik,metrics-server --token 6f1c0b7a94d25e38c7a1f04b9d62e853 --bootstrap-expect 3 --virtual-ip %s.100 --replace-server-after %ds --node-name %s"
                .formatted(lab.subnet(), REPLACE_AFTER_SECONDS, host);
    }

    @Test
    void theNewServerGetsAVoteAndACopyWithEveryCommit() {
        var site = new GuestSite(lab);
        site.start("h1", (command("h1") + " --disable-agent").split(" "));
        site.add("h2", command("h2"));
        site.add("h3", command("h3"));
        site.awaitNodes();
        site.deployDatabase("replicated");
        try (var ledger = new Ledger(site, "h2", "h3", "h4")) {
            ledger.awaitCommit("h2", "h3");
            site.awaitHealthy();
            String failed = site.owner();
            String survivor = site.peer();

            long startNanos = System.nanoTime();
            lab.powerOff(failed);
            site.add("h4", command("h4"));
            ledger.awaitCommit(survivor);
            site.awaitOutput(
                    "etcdctl member list | grep -v ' %s-' | grep -c ', started.*false$'".formatted(failed), "3");
            report("three voters", startNanos);
            site.until("a copy on the new server", () -> site.peer().equals("h4"));
            site.awaitHealthy();
            report("two current copies", startNanos);

            lab.powerOff(survivor);
            ledger.awaitCommit("h4");
            assertThat(ledger.missing()).as("of %d commits", ledger.commits()).isEmpty();
        }
    }

    private static void report(String event, long startNanos) {
        System.out.printf(
                "   %s, %d s after replace-server-after%n",
                event, Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() - REPLACE_AFTER_SECONDS);
    }
}
