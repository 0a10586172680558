package io.kvorum.e2e.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ResultTable;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code ./dev bench failover}; tests/bench/README.md has the method. */
@Tag("volumes")
class FailoverBenchmark {
    private static final int RUNS = Integer.getInteger("site.runs", 5);

    @RegisterExtension
    final Lab lab = new Lab("volfo", "10.89.160", 3);

    private final ResultTable table = new ResultTable("Database failover on three servers", InstantSource.system());

    @Test
    void measure() throws IOException {
        var site = new GuestSite(lab);
        site.startServer();
        for (String host : List.of("h2", "h3")) {
            site.add(host, "server " + GuestSite.SERVER_FLAGS + "--server " + lab.url("h1"));
            site.awaitNodes();
        }
        site.await(
                "h1",
                "sed 's/ --wal-segsize 1//; s/ -c shared_buffers=8MB//' %s | kubectl apply -f -"
                        .formatted(Lab.repository().resolve("tests/e2e/src/test/resources/volumes/postgres.yaml")));
        try (var ledger = new Ledger(site, "h2", "h3")) {
            for (int run = 0; run < RUNS; run++) {
                ledger.awaitCommit("h2", "h3");
                site.awaitHealthy();
                failOver(site, ledger);
            }
            assertThat(ledger.missing()).isEmpty();
        }
        table.write(Lab.repository().resolve("tests/bench/results"), "failover");
    }

    private void failOver(GuestSite site, Ledger ledger) {
        String owner = site.owner();
        String peer = site.peer();
        site.await(
                "h1",
                "etcdctl move-leader $(etcdctl member list | awk -F, '/ %s-/ { print $1 }') --endpoints $(etcdctl endpoint status --cluster | awk -F, '/, true, false,/ { print $1 }')"
                        .formatted(owner));
        ledger.awaitCommit(owner);
        long start = System.nanoTime();
        lab.powerOff(owner);
        site.on(peer, "timeout 120 sh -c 'until grep -q ro:Primary /proc/drbd; do sleep 0.2; done'");
        record("takeover", start);
        ledger.awaitCommit(peer);
        record("next commit", start);
        site.powerOn(owner);
        site.awaitNodes();
    }

    private void record(String event, long startNanos) {
        table.add("power loss of the leader, until the " + event, Duration.ofNanos(System.nanoTime() - startNanos));
    }
}
