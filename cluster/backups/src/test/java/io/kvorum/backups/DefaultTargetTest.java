package io.kvorum.backups;

import static io.kvorum.backups.Samples.NOW;
import static io.kvorum.backups.storage.BackupTarget.PEERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.lost.SiteIdentity;
import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.backups.repository.BackupHistory;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.BackupRetention;
import io.kvorum.backups.repository.DataLoss;
import io.kvorum.backups.repository.RepositorySetup;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.restore.RestoreRequest;
import io.kvorum.backups.state.TargetState;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.BandwidthLimit;
import io.kvorum.backups.storage.DiskShare;
import io.kvorum.backups.storage.OpenTarget;
import io.kvorum.backups.storage.Targets;
import io.kvorum.inmemory.InMemoryStore;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.release.ReleaseWindow;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import io.kvorum.snapshots.SnapshotSettings;
import io.kvorum.status.workload.ObjectSource;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class DefaultTargetTest implements ObjectSource {
    private static final String CURRENT = "v1.36.0+kvorum" + ReleaseWindow.CURRENT.firstBuild();
    private static final String VOLUME = """
            {"metadata": {"name": "a", "annotations": {"pv.kubernetes.io/provisioned-by": "rancher.io/local-path"}},
             "spec": {"local": {"path": "/storage/a"}}}""";

    private final InMemoryStore store = new InMemoryStore(1 << 20, InstantSource.system());
    private final Map<String, List<String>> objects = new HashMap<>();
    private Instant now = NOW;

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void itBeginsOnlyWhenNoReadyNodeRunsThePreviousRelease(@TempDir Path directory) throws IOException {
        BackupContext context = context(directory);
        objects.put("persistentvolumes", List.of(VOLUME));

        objects.put("nodes", List.of(node(CURRENT, "True"), node(ReleaseWindow.PREVIOUS_VERSION, "True")));
        assertThat(context.targetsInUse()).isEmpty();

        objects.put("nodes", List.of(node(CURRENT, "True"), node(ReleaseWindow.PREVIOUS_VERSION, "Unknown")));
        assertThat(context.targetsInUse()).containsExactly(PEERS);

        context.state(PEERS).update(state -> state.saved(NOW, Map.of("a", new TargetState.Copy(NOW, "frozen"))));
        objects.put("nodes", List.of(node(ReleaseWindow.PREVIOUS_VERSION, "True")));
        assertThat(context.isAtRest(PEERS)).isFalse();
    }

    @Test
    void itHasMetricsOnlyWithVolumes(@TempDir Path directory) {
        var registry = new PrometheusRegistry();
        new BackupHealth(context(directory)).register(registry);
        String name = "kvorum_backup_last_success_timestamp_seconds";

        assertThat(registry.scrape(name::equals).get(0).getDataPoints()).isEmpty();
        objects.put("persistentvolumes", List.of(VOLUME));
        assertThat(registry.scrape(name::equals).get(0).getDataPoints()).hasSize(1);
    }

    @Test
    void aVerificationBeforeItsFirstBackupIsNoFailedRestoreTest(@TempDir Path directory) throws InterruptedException {
        BackupContext context = context(directory);

        assertThat(new BackupOperations(context, PEERS, _ -> {}).verify("").problems())
                .isNotEmpty();
        assertThat(context.state(PEERS).read()).isEqualTo(TargetState.INITIAL);
    }

    @Test
    void itNamesTheServersThatAnErasureCannotReach(@TempDir Path directory) throws IOException {
        try (OpenTarget open = context(directory).targets().open(PEERS)) {
            assertThat(open.absentOf(List.of("h1", "h2"))).containsExactly("h2");
        }
        var bucket = new OpenTarget(new BackupTarget("s3"), List.of(), directory, directory, () -> {});
        assertThat(bucket.absentOf(List.of("h1", "h2"))).isEmpty();
    }

    @Test
    void theLastCopyOfAnEmptiedVolumeIsProtectedForTwoWeeks(@TempDir Path directory) throws IOException {
        BackupContext context = context(directory);
        SavedVolume full = Samples.frozen("a")
                .with(new VolumeResult("a", "c".repeat(64), VolumeResult.FROZEN, 1 << 20, 0, "", null, ""));
        List<BackupManifest> backups = List.of(Samples.backup(2, 2, Samples.frozen("a")), Samples.backup(1, 1, full));
        BackupHistory history = BackupHistory.of(backups, "", "", NOW);
        context.state(PEERS).update(state -> state.with(history));
        DataLoss loss = history.losses().getFirst();

        now = NOW.plus(Duration.ofDays(13));
        assertThat(context.protects(PEERS, loss)).isTrue();
        assertThat(severities(context, ProblemKind.VOLUME_DATA_LOST)).containsExactly(HealthProblem.Severity.WARNING);

        now = NOW.plus(Duration.ofDays(14));
        var later = new BackupManifest(1, "b3", "cluster", 3, now, 3, true, List.of(Samples.frozen("a")), null);
        assertThat(history.lossesWith(later)).containsExactly(loss);
        assertThat(context.protects(PEERS, loss)).isFalse();
        assertThat(context.protects(new BackupTarget("/mnt/usb"), loss)).isTrue();
        assertThat(severities(context, ProblemKind.VOLUME_DATA_LOST)).containsExactly(HealthProblem.Severity.ADVICE);
    }

    @Test
    void aRestoreEndsTheReportOfALossUntilALaterBackupLacksTheData(@TempDir Path directory) {
        BackupContext context = context(directory);
        SavedVolume full = Samples.frozen("a")
                .with(new VolumeResult("a", "c".repeat(64), VolumeResult.FROZEN, 1 << 20, 0, "", null, ""));
        BackupHistory history = BackupHistory.of(
                List.of(Samples.backup(3, 3, Samples.frozen("a")), Samples.backup(2, 2, full)), "", "", NOW);

        for (String source : List.of("b2", "b1", "kept.0123456789")) {
            now = now.plusSeconds(60);
            context.state(PEERS).update(state -> state.saved(now, Map.of()).with(history));
            now = now.plusSeconds(60);
            context.endLosses(List.of(
                    restore("a", "b3", 1, ""),
                    restore("a", source, 1 << 20, "failed"),
                    restore("b", source, 1 << 20, "")));
            assertThat(context.openLosses()).hasSize(1);

            context.endLosses(List.of(restore("a", source, 1 << 20, "")));
            // A restore test or a prune reads the history again.
            context.state(PEERS).update(state -> state.with(history));
            assertThat(context.openLosses()).as(source).isEmpty();
        }
    }

    private static RestoreRequest restore(String claim, String source, long bytes, String error) {
        return new RestoreRequest(
                "id",
                new RestoreRequest.Source("peers", source, claim, NOW, VolumeResult.FROZEN, bytes),
                Samples.volume(claim),
                "h1",
                new RestoreRequest.Options(NodeJob.Existing.REPLACE, false, false, false, false),
                RestoreRequest.Stage.CLEAN_UP,
                error,
                List.of(),
                VolumeResult.REPLACED,
                claim);
    }

    @Test
    void itNeedsNoCopyOfAVolumeWhoseNodeWasDeleted(@TempDir Path directory) throws IOException {
        BackupContext context = context(directory);
        objects.put("persistentvolumes", List.of("""
                {"metadata": {"name": "a", "annotations": {"pv.kubernetes.io/provisioned-by": "rancher.io/local-path"}},
                 "spec": {"local": {"path": "/storage/a"}, "nodeAffinity": {"values": ["node"]}}}"""));
        List<LocalVolume> volumes = context.site().volumes();
        context.state(PEERS).update(state -> state.saved(NOW, Map.of("b", new TargetState.Copy(NOW, "frozen"))));

        objects.put("nodes", List.of(node(CURRENT, "Unknown")));
        assertThat(context.withoutOrphans(PEERS, volumes)).hasSize(1);
        assertThat(severities(context, ProblemKind.VOLUME_BACKUP_MISSING)).isNotEmpty();

        objects.put("nodes", List.of());
        assertThat(context.withoutOrphans(PEERS, volumes)).isEmpty();
        assertThat(context.withoutOrphans(new BackupTarget("/mnt/usb"), volumes))
                .hasSize(1);
        assertThat(severities(context, ProblemKind.VOLUME_BACKUP_MISSING)).isEmpty();
    }

    @Test
    void withoutVolumesItsBackupsExpireAfterFourWeeksOfOperation(@TempDir Path directory) throws IOException {
        BackupContext context = context(directory);
        var nanos = new AtomicLong();
        var resting = new RestingTarget(context, nanos::get);
        context.state(PEERS).update(state -> state.saved(NOW, Map.of()).withSequence(5));

        for (int day = 0; day < RestingTarget.DAYS; day++) {
            assertThat(resting.countDay()).isFalse();
            now = now.plus(Duration.ofDays(1000));
            assertThat(resting.countDay()).as("after a jump of the clock").isFalse();
            nanos.addAndGet(Duration.ofDays(1).toNanos());
        }
        objects.put("persistentvolumes", List.of(VOLUME));
        assertThat(resting.countDay()).as("with a volume").isFalse();
        objects.clear();
        assertThat(resting.countDay()).isTrue();

        context.state(PEERS).update(state -> state.withSequence(6));
        nanos.addAndGet(Duration.ofDays(1).toNanos());
        assertThat(resting.countDay()).as("after a new backup").isFalse();
    }

    private static List<HealthProblem.Severity> severities(BackupContext context, ProblemKind kind) throws IOException {
        return new BackupHealth(context)
                .report().problems().stream()
                        .filter(problem -> problem.is(kind))
                        .map(HealthProblem::severity)
                        .toList();
    }

    @Override
    public <T> Callable<List<T>> summaries(
            String group, String resource, String namespace, Function<JsonNode, T> summarizer) {
        return () -> objects.getOrDefault(resource, List.of()).stream()
                .map(text -> summarizer.apply(JsonMapper.shared().readTree(text)))
                .toList();
    }

    private static String node(String version, String ready) {
        return """
                {"metadata": {"name": "node"},
                 "status": {"nodeInfo": {"kubeletVersion": "%s"},
                            "conditions": [{"type": "Ready", "status": "%s"}]}}""".formatted(version, ready);
    }

    /** Returns a server without an API, nodes to run jobs on, or other servers. */
    private BackupContext context(Path directory) {
        var settings = new BackupSettings(
                List.of(PEERS),
                true,
                BackupSettings.SPREAD,
                BackupRetention.DEFAULT,
                0,
                Duration.ZERO,
                directory,
                false,
                false,
                SiteIdentity.UNNAMED);
        var server = new BackupServer(
                "h1",
                List.of(),
                directory,
                new SnapshotSettings(false, "", "", 0, directory, true, false, false, null, directory, Duration.ZERO),
                store,
                null,
                () -> "token",
                null,
                this,
                null,
                List::of,
                List::of,
                null,
                "ca",
                name -> name,
                null,
                () -> false,
                () -> now);
        var host = new Targets.Host(
                "h1", directory, directory, directory.resolve("tmp"), false, DiskShare.Rules.CONFIGURED);
        var targets = new Targets(host, settings.targets(), new BandwidthLimit(0), null, _ -> List.of());
        return new BackupContext(
                settings,
                server,
                targets,
                new SiteInventory(this),
                null,
                new RepositorySetup(System::nanoTime),
                new HashMap<>());
    }
}
