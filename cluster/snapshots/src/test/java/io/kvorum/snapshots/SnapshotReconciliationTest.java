package io.kvorum.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.snapshot.EtcdBucket;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import io.kvorum.snapshot.s3.BucketSnapshot;
import io.kvorum.snapshots.restore.BucketDownload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Tests that the snapshots on disk and in S3 converge after failures, and that no good one is lost on the way. */
@Tag("slow")
@Timeout(300)
class SnapshotReconciliationTest implements SnapshotObserver {
    private static final String UID = "00000000-0000-0000-0000-000000000001";

    @TempDir
    private Path server;

    private final MemoryCluster cluster = new MemoryCluster();
    private final List<String> failedUploads = new CopyOnWriteArrayList<>();
    private final Semaphore uploaded = new Semaphore(0);
    private MemoryBucket bucket;
    private SnapshotService service;
    private long second = 100;
    private long revision = 10;
    private boolean isStale;
    private String cron = "@daily";
    private int retention = 5;
    private String s3Retention = "";

    private record Content(Path scratch, long sizeBytes, long revision, boolean isStale) implements PointInTimeContent {
        @Override
        public void scan(EtcdBucket bucket, Visitor visitor) {
            new FakeSnapshotContent(Map.of("/registry/namespaces/kube-system", Bytes.utf8(UID)), new Revision(revision))
                    .scan(bucket, visitor);
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void start() throws IOException {
        bucket = new MemoryBucket();
        service = service(true);
    }

    @AfterEach
    void stop() {
        service.close();
        bucket.close();
    }

    @Override
    public void uploadFailed(FailedSnapshot failed, Duration took) {
        failedUploads.add(failed.name());
    }

    @Override
    public void uploaded(BucketSnapshot copy, Duration took) {
        uploaded.release();
    }

    @Test
    void failedAndPreUpgradeUploadsAreRepeatedAfterARestart() throws InterruptedException {
        bucket.isRejecting = true;
        assertThat(save(5).bucket().failure()).isPresent();
        assertThatThrownBy(service.uploads()::uploadPending).hasMessageContaining("403");
        assertThat(failedUploads).containsExactly("nightly-h1-101");
        UpgradeSnapshot.save(service.settings(), "h1", "token", this::content, Instant.ofEpochSecond(200));

        bucket.isRejecting = false;
        service = service(true);
        service.uploads().start();
        uploaded.acquire(2);

        assertThat(bucket.objects).containsOnlyKeys("nightly-h1-101", "pre-upgrade-h1-200");
    }

    @Test
    void snapshotsThatAreDeletedFromTheBucketOrNotMeantForItAreNotUploadedLater() {
        save(5);
        bucket.objects.clear();
        bucket.isRejecting = true;
        save(5, new BucketRequest(Optional.of(false), S3Options.of(Map.of())));
        save(5, new BucketRequest(Optional.empty(), S3Options.of(Map.of("folder", "other"))));

        assertThat(service.uploads().pending()).isEmpty();
    }

    @Test
    void damagedUploadsAndFilesDoNotRemainInTheBucket() throws IOException {
        save(1);
        bucket.isTruncating = true;
        Files.writeString(save(1).snapshot().file(), "damaged");
        bucket.isTruncating = false;

        service.uploads().uploadPending();

        assertThat(bucket.objects).containsOnlyKeys("nightly-h1-101");
    }

    @Test
    void staleSnapshotInTheBucketIsMarkedAndNeitherSelectedNorCounted() {
        save(1);
        isStale = true;
        revision = 5;
        save(1);

        assertThat(service.listBucket(BucketRequest.AS_SET).snapshots())
                .extracting(each ->
                        SnapshotObjects.warning(SnapshotObjects.of(each)).isPresent())
                .containsExactly(false, true);
        assertThat(fetch("nightly")).hasFileName("nightly-h1-101");
    }

    @Test
    void downloadDoesNotReplaceAnIntactSnapshot() {
        Path file = save(1, new BucketRequest(Optional.of(false), S3Options.of(Map.of())))
                .snapshot()
                .file();
        bucket.objects.put("nightly-h1-101", new byte[1]);

        assertThatThrownBy(() -> fetch("nightly")).hasMessageContaining("differs from the intact snapshot");
        assertThat(SnapshotCatalogue.isIntact(file)).isTrue();
    }

    @Test
    void retentionBelowOneDeletesNothing() {
        save(0);
        save(0, new BucketRequest(Optional.empty(), S3Options.of(Map.of("retention", "0"))));
        save(0, new BucketRequest(Optional.empty(), S3Options.of(Map.of("retention", "-1"))));

        assertThat(names()).hasSize(3);
        assertThat(save(1).bucket().snapshots()).hasSize(3);
    }

    @Test
    void onDemandSnapshotsAreAllKept() {
        s3Retention = "2";
        service = service(true);
        for (int count = 0; count < 12; count++) {
            service.save(
                    new SnapshotRequest(
                            "on-demand",
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            BucketRequest.AS_SET,
                            false),
                    (_, _) -> {});
        }

        assertThat(names()).hasSize(12);
        assertThat(bucket.objects).hasSize(12);
        var catalogue = new SnapshotCatalogue(service.settings().directory());
        service.rejectNearPressure(catalogue, 70, 1000);
        assertThatThrownBy(() -> service.rejectNearPressure(catalogue, 69, 1000))
                .hasMessageContaining("12 on-demand snapshots");
        assertThat(service.prune("on-demand", 9, Optional.empty())).hasSize(3);
        service.rejectNearPressure(catalogue, 0, 1000);
    }

    @Test
    void historyOutlastsALowerRetentionBySevenDays() {
        saveDaily(6);
        List<String> history = names().subList(1, 4);
        assertThat(names()).hasSize(5);
        saveDaily(1);

        retention = 1;
        service = service(true);
        saveDaily(1);
        second += Duration.ofDays(400).toSeconds(); // a wrong clock
        service = service(true);
        saveDaily(6);

        assertThat(names()).hasSize(6).containsAll(history);
        assertThat(bucket.objects).containsOnlyKeys(names());
        saveDaily(1);
        assertThat(names()).hasSize(1);
        assertThat(bucket.objects).containsOnlyKeys(names());
    }

    @Test
    void historyOutlastsAFasterSchedule() {
        saveDaily(5);
        List<String> history = names();

        cron = "* * * * *";
        service = service(true);
        for (int count = 0; count < 7; count++) {
            automatic().saveScheduled();
        }

        assertThat(names()).hasSize(10).containsAll(history);
        assertThat(bucket.objects).containsOnlyKeys(names());
    }

    private void saveDaily(int days) {
        for (int day = 0; day < days; day++) {
            second += Duration.ofDays(1).toSeconds();
            automatic().saveScheduled();
        }
    }

    @Test
    void firstSnapshotIsSavedOnceAndAgainAfterARestore() throws IOException {
        service = service(false);
        saveFirst();
        revision += 1000;
        saveFirst();
        assertThat(names()).containsExactly("initial-h1-101");
        assertThat(automatic().latestScheduled()).contains(Instant.ofEpochSecond(101));

        revision += 1_000_000_000;
        saveFirst();
        assertThat(names()).containsExactly("initial-h1-101", "initial-h1-102");

        service = service(true);
        saveFirst();
        assertThat(bucket.objects).containsOnlyKeys("initial-h1-103");
    }

    @Test
    void missedScheduledTimesCauseOneSnapshot() {
        service = service(false);
        AutomaticSnapshots fresh = automatic();
        fresh.saveIfDue(50);
        assertThat(names()).as("before the first scheduled time").isEmpty();
        fresh.saveIfDue(100);
        automatic().saveIfDue(100);
        assertThat(names()).as("after a restart without a missed time").hasSize(1);

        AutomaticSnapshots restarted = automatic();
        restarted.saveIfDue(90_000);
        restarted.saveIfDue(90_000);

        assertThat(names()).hasSize(2);
    }

    @Test
    void staleScheduledSnapshotIsRepeatedOnceThereIsAQuorum() {
        AutomaticSnapshots automatic = automatic();
        isStale = true;
        automatic.saveScheduled();
        assertThatThrownBy(automatic::retryScheduled).hasMessageContaining("quorum");

        isStale = false;
        automatic.retryScheduled();
        automatic.retryScheduled();

        assertThat(service.list(Optional.empty()))
                .extracting(SavedSnapshot::isStale)
                .containsExactly(true, false);
    }

    @Test
    void saveWaitsForAnAutomaticOne() throws Exception {
        var requested = new FutureTask<>(() -> save(5));
        BooleanSupplier onceAnotherWaits = () -> {
            Thread other = Thread.ofPlatform().start(requested);
            while (other.isAlive() && other.getState() != Thread.State.TIMED_WAITING) {
                LockSupport.parkNanos(1_000_000);
            }
            return true;
        };

        service.saveIf(onceAnotherWaits, request(5, BucketRequest.AS_SET));

        assertThat(requested.get().snapshot().name().text()).isEqualTo("nightly-h1-102");
    }

    private void saveFirst() throws IOException {
        ObjectNode list = JsonMapper.shared().createObjectNode();
        list.putObject("metadata").put("resourceVersion", Long.toString(revision));
        list.putArray("items").addObject().putObject("metadata").put("uid", UID);
        cluster.objects.put("/api/v1/namespaces?fieldSelector=metadata.name%3Dkube-system", list);
        automatic().saveFirst();
    }

    private AutomaticSnapshots automatic() {
        return new AutomaticSnapshots(service, cluster, new SnapshotHistory(server.resolve("history")));
    }

    private Path fetch(String text) {
        return new BucketDownload(bucket.options(), _ -> {})
                .fetch(text, service.settings().directory())
                .file();
    }

    private List<String> names() {
        return service.list(Optional.empty()).stream()
                .map(each -> each.name().text())
                .toList();
    }

    private SnapshotService.Saved save(int kept) {
        return save(kept, BucketRequest.AS_SET);
    }

    private SnapshotService.Saved save(int kept, BucketRequest s3) {
        return service.save(request(kept, s3), (_, _) -> {});
    }

    private static SnapshotRequest request(int kept, BucketRequest s3) {
        return new SnapshotRequest("nightly", Optional.empty(), Optional.empty(), Optional.of(kept), s3, false);
    }

    private PointInTimeContent content() {
        return new Content(server, 100, revision, isStale);
    }

    private SnapshotService service(boolean isForS3) {
        var settings = new SnapshotSettings(
                true,
                "nightly",
                cron,
                retention,
                server.resolve("snapshots"),
                true,
                false,
                isForS3,
                s3Retention.isEmpty()
                        ? bucket.options()
                        : bucket.options().under(S3Options.of(Map.of("retention", s3Retention))),
                server,
                Duration.ZERO);
        return new SnapshotService(
                this::content,
                settings,
                new SnapshotService.Naming("h1", ""),
                () -> Instant.ofEpochSecond(++second),
                new SnapshotService.Cluster(cluster, this, () -> "token"));
    }
}
