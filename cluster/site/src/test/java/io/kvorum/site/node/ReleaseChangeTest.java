package io.kvorum.site.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.site.Change;
import io.kvorum.site.NodeReport;
import io.kvorum.site.NodeReport.State;
import io.kvorum.site.Rollout;
import io.kvorum.site.Rollout.Phase;
import io.kvorum.site.release.Release;
import io.kvorum.site.release.ReleaseFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node's part of an upgrade, with the real rollback script. */
final class ReleaseChangeTest {
    @TempDir
    private Path directory;

    private FakeNode node;
    private ReleaseFiles files;
    private ReleaseChange change;

    @BeforeEach
    void startANode() throws IOException {
        node = new FakeNode(directory);
        node.becomeHealthy();
        files = new ReleaseFiles(Files.createDirectory(directory.resolve("downloads")));
        var sources = new ReleaseChange.Sources(null, _ -> null);
        change = new ReleaseChange("a", Optional.of(node.installation), files, sources);
    }

    /** Returns a rollout whose binary the node has downloaded. */
    private Rollout rollout(String check, boolean isScheduled, boolean skipsRejected, boolean isRejected)
            throws IOException {
        Path binary = FakeNode.release(directory.resolve("download"), 2, check);
        String checksum = ReleaseFiles.checksumOf(binary);
        FakeNode.write(files.file(checksum), Files.readString(binary));
        var sums = new Release.Checksums("%1$s  k3s\n%1$s  k3s-arm64\n".formatted(checksum), "");
        var release = new Release("v2", Map.of(Release.ownArchitecture(), sums));
        return new Rollout(
                "id",
                new Change(release, "b", "https://b", List.of(), "", isScheduled, skipsRejected),
                List.of("a"),
                Phase.PREPARING,
                0,
                Map.of("a", NodeReport.of(State.PREPARING, "unpacking")),
                List.of(),
                "",
                isRejected,
                List.of());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "echo ok user root | PREPARED",
                "echo missing module overlay; exit 1 | PREPARED",
                "echo error token is wrong; exit 1 | FAILED",
                "echo blocked flag is unsupported; exit 1 | FAILED",
                "echo could not be unpacked >&2; exit 1 | FAILED",
                "true | REJECTED",
                "exit 1 | REJECTED",
                "echo ok user root; exit 1 | REJECTED",
                "echo missing module overlay; kill -9 $$ | REJECTED",
                "echo missing module overlay; echo k3s check-config: failure >&2; exit 1 | REJECTED"
            })
    void onlyACompleteCheckWithoutErrorsPreparesTheNode(String check, State state) throws IOException {
        assertThat(change.prepare(rollout(check, false, true, false)).state()).isEqualTo(state);
        assertThat(node.binary).content().contains("hash=1");
    }

    @Test
    void aCheckThatHangsIsAnObjection() throws IOException {
        Path binary = FakeNode.release(directory.resolve("hangs"), 2, "echo ok user root; sleep 600");

        assertThat(ReleaseCheck.run(binary, node.unit, "", Duration.ofMillis(200))
                        .objection()
                        .orElseThrow())
                .contains("took longer");
    }

    @ParameterizedTest
    @CsvSource({"true, false, REJECTED", "false, true, REJECTED", "false, false, PREPARED"})
    void aReleaseThatAnotherPathHasRolledBackNeedsRetry(boolean isScheduled, boolean skipsRejected, State state)
            throws IOException {
        node.installation.replace(FakeNode.release(directory.resolve("bin/new"), 2, FakeNode.HEALTHY), true);
        node.installation.run("start");
        node.installation.rollBack("the service did not start", true);

        assertThat(change.prepare(rollout(FakeNode.HEALTHY, isScheduled, skipsRejected, false))
                        .state())
                .isEqualTo(state);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRevertedReleaseIsRejectedOnlyIfItWasAtFault(boolean isAtFault) throws IOException {
        Rollout rollout = rollout(FakeNode.HEALTHY, true, true, isAtFault);
        assertThat(change.prepare(rollout).state()).isEqualTo(State.PREPARED);
        change.apply(rollout);
        node.installation.run("start");
        assertThat(node.binary).content().contains("hash=2");
        assertThat(node.installation.isOnTrial()).isTrue();
        assertThat(change.failure(rollout)).isEmpty();
        assertThat(change.prepare(rollout).state()).isEqualTo(State.PREPARING);

        change.revert(rollout);

        assertThat(node.binary).content().contains("hash=1");
        assertThat(change.failure(rollout)).contains("the site's upgrade has failed");
        assertThat(change.prepare(rollout).state()).isEqualTo(isAtFault ? State.REJECTED : State.PREPARED);
    }

    @Test
    void onlyANewTroubleCountsAgainstAChange() {
        new NodeHealth(() -> Map.of("Disk", "the disk is full"), Optional.of(node.installation)).saveBaseline();

        assertThat(new NodeHealth(() -> Map.of("Disk", "still full"), Optional.of(node.installation)).trouble())
                .isEmpty();
        assertThat(new NodeHealth(() -> Map.of("Disk", "full", "NotReady", "not Ready"), Optional.of(node.installation))
                        .trouble())
                .contains("not Ready");
    }

    @Test
    void aRollbackIsReportedUnlessARolloutReportsIt() throws IOException {
        try (var trial = new NodeTrial(node.installation, new NodeHealth(Map::of, Optional.empty()), () -> {})) {
            node.installation.rollBack("of a test", true);
            assertThat(trial.problems().getFirst().detail()).contains("because of a test");

            Files.writeString(node.installation.rolloutFile(), "id");
            assertThat(trial.problems()).isEmpty();
        }
    }
}
