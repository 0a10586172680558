package io.kvorum.notifications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.host.DebianPackages;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.snapshot.s3.ProxyRules;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends alerts to Debian's Alertmanager, which listens on the loopback interface with clustering disabled. */
class AlertmanagerTest {
    private static final Path PROGRAM = DebianPackages.program("prometheus-alertmanager");
    private static final Pattern LISTENING = Pattern.compile("Listening on.*address=(127\\.0\\.0\\.1:\\d+)");
    private static final List<HealthProblem> NONE = List.of();
    private static final List<HealthProblem> SHOP =
            List.of(ProblemKind.WORKLOAD_UNAVAILABLE.of("a/\"shop\"", "No pod."));

    private static Process process;
    private static String url;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        assumeTrue(Files.isExecutable(PROGRAM), "Alertmanager is not installed (./check --full provides it)");
        Path config = Files.writeString(
                directory.resolve("config.yaml"), "{route: {receiver: none}, receivers: [{name: none}]}");
        process = new ProcessBuilder(
                        PROGRAM.toString(),
                        "--config.file=" + config,
                        "--storage.path=" + directory,
                        "--web.listen-address=127.0.0.1:0",
                        "--cluster.listen-address=")
                .directory(DebianPackages.root("prometheus-alertmanager").toFile())
                .start();
        url = BoundedCall.start(
                        Duration.ofSeconds(60),
                        () -> process.errorReader()
                                .lines()
                                .map(LISTENING::matcher)
                                .filter(Matcher::find)
                                .map(line -> "http://" + line.group(1))
                                .findFirst()
                                .orElseThrow())
                .result();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (process != null) {
            assertThat(process.destroyForcibly().waitFor(60, TimeUnit.SECONDS)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1970", "2099"})
    void alertFiresRepeatsAndResolvesWithAWrongClock(String year) throws IOException {
        Instant time = Instant.parse(year + "-01-01T00:00:00Z");

        client(year).send(notification(time, SHOP, SHOP, NONE), false);
        JsonNode first = alerts(year).path(0);
        assertThat(first.at("/labels/alertname").asString()).isEqualTo("KvorumWorkloadUnavailable");
        assertThat(first.at("/labels/object").asString()).isEqualTo("a/\"shop\"");

        client(year).send(notification(time, SHOP, NONE, NONE), false);
        assertThat(alerts(year).findValues("startsAt")).containsExactly(first.path("startsAt"));

        client(year).send(notification(time, NONE, NONE, SHOP), false);
        assertThat(alerts(year).size()).isZero();
    }

    @Test
    void delayedAlertIsNotResolvedBeforeAlertmanagerCanForwardIt() throws IOException {
        client("delayed").send(notification(Instant.EPOCH, SHOP, SHOP, NONE), false);
        client("delayed").send(notification(Instant.EPOCH, NONE, NONE, SHOP), true);

        assertThat(alerts("delayed").size()).isOne();
    }

    private static Notification notification(
            Instant time, List<HealthProblem> open, List<HealthProblem> started, List<HealthProblem> resolved) {
        return new Notification("1", Notification.Event.PROBLEM, time, "h1", open, started, resolved);
    }

    private static ReceiverClient client(String site) {
        return new ReceiverClient(
                Receiver.ofNotifyUrl(1, "alertmanager=" + url).orElseThrow(), site, List::of, ProxyRules.NONE);
    }

    private static JsonNode alerts(String site) throws IOException {
        try (InputStream body = ProxyRules.NONE
                .connections(URI.create(url + "/api/v2/alerts?filter=site%3D" + site))
                .get()
                .getInputStream()) {
            return JsonMapper.shared().readTree(body);
        }
    }
}
