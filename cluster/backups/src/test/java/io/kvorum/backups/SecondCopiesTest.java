package io.kvorum.backups;

import static io.kvorum.backups.Samples.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.repository.Misfit;
import io.kvorum.backups.state.Placements;
import io.kvorum.backups.state.Placements.Placement;
import io.kvorum.backups.state.TargetState;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.model.health.HealthProblem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class SecondCopiesTest {
    private static final List<LocalVolume> VOLUMES = List.of(Samples.volume("a"));
    private static final BackupTarget USB = new BackupTarget("/mnt/usb");
    private static final Instant SAVED = NOW.plus(Duration.ofHours(1));
    private static final Instant LATER = SAVED.plus(Duration.ofMinutes(2));

    @Test
    void aNewVolumeIsDueAfterAMinuteAndIsOnlyAdvice() {
        SecondCopies copies = site(Set.of("h1", "h2"), peers(TargetState.INITIAL, Placements.NONE));

        assertThat(isDue(copies, NOW.plusSeconds(30))).isFalse();
        assertThat(isDue(copies, NOW.plusSeconds(60))).isTrue();
        assertThat(problems(copies)).containsExactly("pending ADVICE");
    }

    @Test
    void aSingleServerGetsAdviceAndNoFurtherBackup() {
        SecondCopies copies =
                site(Set.of("h1"), stored(BackupTarget.PEERS, new Placement("h1", "h1", "first", false, 0)));

        assertThat(problems(copies)).containsExactly("same-device ADVICE");
        assertThat(isDue(copies, LATER)).isFalse();
    }

    @Test
    void aSingleServerPromisesACopyOnlyWithAnotherTarget() {
        SecondCopies.Target peers = peers(TargetState.INITIAL, Placements.NONE);
        var disk = new SecondCopies.Target(USB, TargetState.INITIAL, Placements.NONE, true);

        assertThat(problems(site(Set.of("h1"), peers))).containsExactly("no-peer ADVICE");
        assertThat(isDue(site(Set.of("h1"), peers), LATER)).isTrue();
        assertThat(problems(site(Set.of("h1"), peers, disk))).containsExactly("pending ADVICE");
    }

    @Test
    void theCopyMovesToANewServer() {
        SecondCopies copies =
                site(Set.of("h1", "h2"), stored(BackupTarget.PEERS, new Placement("h1", "h1", "first", false, 0)));

        assertThat(problems(copies)).containsExactly("pending ADVICE");
        assertThat(isDue(copies, LATER)).isTrue();
    }

    @Test
    void aServerThatKeepsRejectingTheCopyIsAWarningWithSpacedAttempts() {
        SecondCopies copies =
                site(Set.of("h1", "h2"), stored(BackupTarget.PEERS, new Placement("h1", "h1", "first", false, 3)));

        assertThat(problems(copies)).containsExactly("same-device WARNING");
        assertThat(isDue(copies, LATER)).isFalse();
        assertThat(isDue(copies, LATER.plus(Duration.ofHours(1)))).isTrue();
    }

    @Test
    void aCopyOnAServerThatIsDownCountsButNotOneOnARemovedOrReplacedServer() {
        SecondCopies.Target onPeer = stored(BackupTarget.PEERS, new Placement("h1", "h2", "first", true, 0));

        assertThat(problems(
                        new SecondCopies(List.of(onPeer), Map.of("h1", "first", "h2", "first"), Set.of("h1"), true)))
                .isEmpty();
        assertThat(problems(new SecondCopies(
                        List.of(onPeer), Map.of("h1", "first", "h2", "second"), Set.of("h1", "h2"), true)))
                .containsExactly("pending ADVICE");
        assertThat(problems(site(Set.of("h1", "h3"), onPeer))).containsExactly("pending ADVICE");
        assertThat(isDue(site(Set.of("h1", "h3"), onPeer), LATER)).isTrue();
    }

    @Test
    void aVolumeThatMovedToItsBackupNeedsAnotherCopy() {
        SecondCopies copies =
                site(Set.of("h1", "h3"), stored(BackupTarget.PEERS, new Placement("h2", "h1", "first", true, 0)));

        assertThat(isDue(copies, LATER)).isTrue();
    }

    @Test
    void aDirectoryCountsOnlyOnAnotherDrive() {
        assertThat(problems(site(Set.of("h1"), stored(USB, new Placement("h1", "h1", "first", true, 0)))))
                .isEmpty();
        assertThat(problems(site(Set.of("h1"), stored(USB, new Placement("h1", "h1", "first", false, 0)))))
                .containsExactly("same-device ADVICE");
    }

    @Test
    void failuresBecomeAWarningOnlyWhenTheyPersist() {
        TargetState once = TargetState.INITIAL.attempted(SAVED, List.of("node h1 is not Ready"));
        TargetState thrice = once.attempted(SAVED, List.of("x")).attempted(SAVED, List.of("x"));

        assertThat(problems(site(Set.of("h1"), peers(once, Placements.NONE)))).containsExactly("failing ADVICE");
        assertThat(problems(site(Set.of("h1"), peers(thrice, Placements.NONE)))).containsExactly("failing WARNING");
        assertThat(isDue(site(Set.of("h1"), peers(once, Placements.NONE)), LATER))
                .isFalse();
        assertThat(ofDefault(once, true)).containsExactly("BackupFailed ADVICE");
        assertThat(ofDefault(thrice, true)).containsExactly("BackupFailed WARNING");
        assertThat(ofDefault(thrice, false)).containsExactly("BackupFailed ADVICE");
    }

    @Test
    void theFirstVolumeOfAnOldClusterMakesNothingOverdue() {
        assertThat(ofDefault(TargetState.INITIAL, true)).isEmpty();
    }

    @Test
    void aVolumeThatDoesNotFitIsAWarningAndIsNotRepeated() {
        var misfit = new Placements(Map.of(), Map.of("a", new Misfit("h2", 5 << 20, SAVED)));
        SecondCopies copies = site(Set.of("h1", "h2"), peers(TargetState.INITIAL, misfit));

        assertThat(problems(copies)).containsExactly("no-space WARNING");
        assertThat(BackupHealth.missingCopies(copies, VOLUMES).getFirst().message())
                .contains("shop/a (it needs at least 5 MiB on h2)");
        assertThat(isDue(copies, LATER)).isFalse();
    }

    @Test
    void withoutAnyTargetTheVolumeIsNamed() {
        assertThat(problems(site(Set.of("h1")))).containsExactly(" ADVICE");
    }

    private static SecondCopies site(Set<String> servers, SecondCopies.Target... targets) {
        return new SecondCopies(
                List.of(targets),
                servers.stream().collect(Collectors.toMap(name -> name, _ -> "first")),
                servers,
                true);
    }

    private static SecondCopies.Target peers(TargetState state, Placements placements) {
        return new SecondCopies.Target(BackupTarget.PEERS, state, placements, true);
    }

    private static SecondCopies.Target stored(BackupTarget target, Placement placement) {
        TargetState state = TargetState.INITIAL
                .saved(SAVED, Map.of("a", new TargetState.Copy(SAVED, "frozen")))
                .attempted(SAVED, List.of());
        return new SecondCopies.Target(target, state, new Placements(Map.of("a", placement), Map.of()), true);
    }

    private static boolean isDue(SecondCopies copies, Instant now) {
        return copies.isDue(BackupTarget.PEERS, VOLUMES, now);
    }

    private static List<String> problems(SecondCopies copies) {
        return BackupHealth.missingCopies(copies, VOLUMES).stream()
                .map(problem -> problem.object() + " " + problem.severity())
                .toList();
    }

    private static List<String> ofDefault(TargetState state, boolean isOnlyTarget) {
        return BackupHealth.problemsOfDefault(state, VOLUMES, Optional.of(Duration.ofHours(49)), isOnlyTarget, LATER)
                .stream()
                .map((HealthProblem problem) -> problem.kind() + " " + problem.severity())
                .toList();
    }
}
