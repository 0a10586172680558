package io.kvorum.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.Main;
import io.kvorum.model.health.HealthProblem.Severity;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.ClusterStatus.Certificate;
import io.kvorum.status.ClusterStatus.Datastore;
import io.kvorum.status.ClusterStatus.Health;
import io.kvorum.status.ClusterStatus.Node;
import io.kvorum.status.ClusterStatus.Quorum;
import io.kvorum.status.ClusterStatus.RestoreTest;
import io.kvorum.status.ClusterStatus.Server;
import io.kvorum.status.ClusterStatus.Snapshots;
import io.kvorum.status.StatusJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class StatusCommandTest {
    private static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");

    @TempDir
    private Path directory;

    private final StringWriter errors = new StringWriter();

    @Test
    void statusOutputShowsEveryFieldWithoutControlCharacters() {
        assertThat(new StatusText(status(new Datastore("etcd", 300L << 20, 2L << 30))).text())
                .isEqualTo("""
                        Cluster:       degraded (reported by a)
                        Quorum:        2 of 3 servers reachable, leader a, tolerates no failure
                        Nodes:         1 of 2 ready, 1 on v1, 1 on v2
                        Workloads:     3 of 4 available
                        Datastore:     embedded etcd, 300.0 MiB of 2.0 GiB (14%)
                        Snapshots:     local 3 hours ago, S3 none
                        Restore test:  passed 1 minute ago (nightly)
                        Next expiry:   certificate client.crt on a, in 200 days
                        Retrying:      snapshots on a

                        SERVER  ADDRESS   ROLE      STATE        LAG  VERSION
                        a       10.0.0.1  leader    reachable    0    v2
                        b       10.0.0.2  follower  unreachable  -    -

                        Problems:
                        - First line second line.
                          Correct the reported cause. Without one, check the host's power and network, and run `k3s doctor` on it. [NodeNotReady/b]
                        Run `k3s doctor` for the causes and fixes.""");
    }

    @Test
    void failoverLineCountsTheSurvivingWorkloads() {
        var json = StatusJson.write(status(new Datastore("etcd", null, null)));
        json.putObject("failover").put("total", 5).put("surviving", 4);
        assertThat(new StatusText(StatusJson.read(json)).text())
                .contains("\nFailover:      4 of 5 workloads survive the loss of any host\n");

        assertThat(new StatusText(StatusJson.read(json.putNull("failover"))).text())
                .contains("\nFailover:      unknown\n");
    }

    @Test
    void externalDatastoreHasNeitherQuorumNorSnapshots() {
        assertThat(new StatusText(status(new Datastore("PostgreSQL", 2048L, null))).text())
                .contains("PostgreSQL, 2.0 KiB\n", "not supported with an external datastore")
                .doesNotContain("Quorum", "Restore test");
    }

    @Test
    void agentIsDirectedToAServer() throws IOException {
        Files.createDirectory(directory.resolve("agent"));

        assertThat(run("-o", "json")).isEqualTo(1);
        assertThat(errors.toString()).contains("this node is an agent");
    }

    @Test
    void missingDataDirectoryIsExplained() {
        assertThat(run("-o", "text")).isEqualTo(1);
        assertThat(errors.toString()).contains("run this command as root on a server");
    }

    @Test
    void unknownFormatIsAUsageError() {
        assertThat(run("-o", "xml")).isEqualTo(2);
    }

    @Test
    void serverWithoutHttpsIsRejected() {
        assertThat(run("--server", "localhost")).isEqualTo(1);
        assertThat(errors.toString()).contains("--server must be a URL");
    }

    @ParameterizedTest
    @EnumSource(ProblemKind.class)
    void everyKindOfProblemIsShownWithItsRemedyAndIsDocumented(ProblemKind kind) throws IOException {
        var json = StatusJson.write(status(new Datastore("etcd", null, null)));
        json.putArray(kind.severity() == Severity.ADVICE ? "advice" : "problemDetails")
                .add(StatusJson.write(kind.of("b", "Marker.")));

        assertThat(new StatusText(StatusJson.read(json)).text())
                .contains("Marker.\n  %s [%s/b]".formatted(kind.of("", "").action(), kind.id()));
        assertThat(Files.readString(Path.of("../../docs/reference/status.md"))).contains("`" + kind.id() + "`");
    }

    @Test
    void durationWithoutAProblemOrWithAnUnknownUnitIsAUsageError() {
        assertThat(run("--for", "1h")).isEqualTo(2);
        assertThat(run("--acknowledge=x", "--for=3d")).isEqualTo(2);
    }

    private int run(String flag, String value) {
        return Main.commandLine()
                .setErr(new PrintWriter(errors))
                .execute("status", "--data-dir", directory.toString(), flag, value);
    }

    private static ClusterStatus status(Datastore datastore) {
        return new ClusterStatus(
                NOW,
                "a",
                Health.DEGRADED,
                List.of(ProblemKind.NODE_NOT_READY.of("b", "First line\nsecond line.")),
                new Quorum(true, "a", 3, 2, 0),
                List.of(
                        new Server(
                                "a",
                                "10.0.0.1",
                                "leader",
                                true,
                                "v2",
                                0L,
                                List.of(new ClusterStatus.Task("snapshots", "retrying", "disk full"))),
                        new Server("b", "10.0.0.2", "follower", false, null, null, null)),
                List.of(new Node("a", true, "etcd", "v2"), new Node("b", true, "etcd", "v1")),
                datastore,
                new Snapshots(
                        NOW.minus(Duration.ofHours(3)),
                        null,
                        new RestoreTest(NOW.minusSeconds(70), "nightly", true, "")),
                new Certificate("client.crt on a", NOW.plus(Duration.ofDays(200))),
                new ClusterStatus.Workloads(4, 3));
    }
}
