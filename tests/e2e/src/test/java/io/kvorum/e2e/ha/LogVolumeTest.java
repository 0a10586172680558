package io.kvorum.e2e.ha;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Counts the log lines of three servers with the default components and an application, at rest and without a quorum. */
@Tag("logs")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LogVolumeTest {
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    /** Longer than every period of one minute or less. */
    private static final Duration REST = Duration.ofSeconds(150);

    private static final Duration OUTAGE = Duration.ofMinutes(Long.getLong("logs.minutes", 15));

    @RegisterExtension
    private static final Lab lab = new Lab("logs", "10.105.0", 3);

    private static final ServerCluster cluster = new ServerCluster(lab).withTraefik();
    private static final WebSite site = new WebSite(lab, cluster);

    @BeforeAll
    static void start() {
        cluster.form(HOSTS);
        site.create("h1");
        HOSTS.forEach(Distribution.hasTraefik() ? site::awaitIngress : site::awaitService);
    }

    private static List<String> lines(String host) {
        return lab.log(host, "kvorum").lines().toList();
    }

    private static List<String> allLines() {
        return HOSTS.stream().flatMap(host -> lines(host).stream()).toList();
    }

    /** Observes a log for the given time, or until it has too many new lines, and returns those lines. */
    private static List<String> newLines(Duration time, int tooMany, Supplier<List<String>> log) {
        List<String> before = log.get();
        long begun = System.nanoTime();
        Await.until(
                "the end of the observation",
                time.multipliedBy(2),
                () -> System.nanoTime() - begun > time.toNanos() || log.get().size() - before.size() >= tooMany);
        return log.get().stream().filter(line -> !before.contains(line)).toList();
    }

    @Test
    @Order(1)
    void aHealthyIdleClusterLogsNothing() {
        Await.until(
                "the first snapshot of each server",
                ServerCluster.START_LIMIT,
                () -> HOSTS.stream()
                        .allMatch(host -> lines(host).stream().anyMatch(line -> line.contains("snapshot=\"initial-"))));
        Await.until(
                "the end of the startup messages",
                ServerCluster.START_LIMIT,
                () -> newLines(Duration.ofSeconds(30), 1, LogVolumeTest::allLines)
                        .isEmpty());

        assertThat(newLines(REST, 1, LogVolumeTest::allLines)).isEmpty();
    }

    @Test
    @Order(2)
    void anOutageWithoutAQuorumLogsEachConditionOnce() {
        int before = lines("h1").size();
        lab.powerOff("h2");
        lab.powerOff("h3");

        newLines(OUTAGE, 30, () -> lines("h1"));

        List<String> outage = lines("h1").stream().skip(before).toList();
        System.out.printf("%d lines in %s without a quorum:%n%s%n", outage.size(), OUTAGE, String.join("\n", outage));
        assertThat(outage).hasSizeLessThan(30).noneMatch(line -> line.contains("a background task failed"));
        assertThat(String.join("\n", outage))
                .contains("quorum", "h2", "h3")
                .doesNotContainPattern("\\b[0-9a-f]{15,16}\\b");
        site.awaitService("h1");

        cluster.powerOn("h2");
        cluster.powerOn("h3");
        Await.until(
                "the end of each logged problem",
                ServerCluster.START_LIMIT,
                () -> count("a background task has recovered") == count("a background task cannot proceed"),
                () -> cluster.log("h1"));
    }

    private static long count(String message) {
        return lines("h1").stream().filter(line -> line.contains(message)).count();
    }
}
