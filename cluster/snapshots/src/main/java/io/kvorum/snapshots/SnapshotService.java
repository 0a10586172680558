package io.kvorum.snapshots;

import io.kvorum.apimachinery.type.BuiltInCatalogue;
import io.kvorum.model.linux.DiskSpace;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.snapshot.catalogue.Retention;
import io.kvorum.snapshot.catalogue.SaveInProgress;
import io.kvorum.snapshot.catalogue.SaveOptions;
import io.kvorum.snapshot.catalogue.SaveProgress;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import io.kvorum.snapshot.catalogue.SnapshotName;
import io.kvorum.snapshot.schedule.CronTimes;
import io.kvorum.snapshot.schedule.SnapshotSchedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves, lists and deletes the snapshots of this server. Thread-safe; calls block. */
public final class SnapshotService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotService.class);

    /** The default prefix of on-demand snapshots. */
    public static final String ON_DEMAND = "on-demand";

    /**
     * The minimum retention of on-demand snapshots. They need a retention limit too, because a script may request one every five
     * minutes.
     */
    private static final int LEAST_KEPT_ON_DEMAND = 10;

    /** The free space that a snapshot must leave on its disk, which often also holds the store. */
    private static final long SPARE_BYTES = 64L << 20;

    private final Supplier<PointInTimeContent> store;
    private final SnapshotSettings settings;
    private final Naming naming;
    private final InstantSource clock;
    private final SnapshotObserver observer;
    private final SnapshotCatalogue catalogue;
    private final ServerBucket bucket;
    private final NamespaceRestore namespaces;
    private final @Nullable SnapshotSchedule schedule;

    /**
     * The origin of the snapshots.
     *
     * @param tokenHash a hash that identifies the cluster's token
     */
    public record Naming(String node, String tokenHash) {}

    /**
     * The service's access to the running cluster, in which it records snapshots and their results.
     *
     * @param password the server token's password, which decrypts the secrets encryption keys in a snapshot
     */
    public record Cluster(SnapshotApi objects, SnapshotObserver observer, Supplier<String> password) {}

    /**
     * Starts the schedule, if it is enabled.
     *
     * @param store supplies the store's current content
     */
    public SnapshotService(
            Supplier<PointInTimeContent> store,
            SnapshotSettings settings,
            Naming naming,
            InstantSource clock,
            Cluster cluster) {
        this.store = store;
        this.settings = settings;
        this.naming = naming;
        this.clock = clock;
        this.observer = cluster.observer();
        this.catalogue = new SnapshotCatalogue(settings.directory());
        this.bucket = new ServerBucket(settings, naming.node(), new S3ConfigSecret(cluster.objects()));
        this.namespaces = new NamespaceRestore(cluster.objects(), cluster.password(), BuiltInCatalogue.load());
        this.schedule = settings.isScheduled()
                ? new SnapshotSchedule(
                        CronTimes.parse(settings.cron(), ZoneId.systemDefault()),
                        clock,
                        this::latestScheduled,
                        this::saveScheduled)
                : null;
    }

    private Optional<Instant> latestScheduled() {
        return catalogue.list().stream()
                .filter(each -> each.name().text().startsWith(settings.prefix() + "-"))
                .reduce((earlier, later) -> later)
                .map(SavedSnapshot::createdAt);
    }

    private void saveScheduled() {
        var request = new SnapshotRequest(
                settings.prefix(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(settings.retention()),
                BucketRequest.AS_SET);
        save(request, (step, done) -> {});
    }

    /**
     * The result of a save.
     *
     * @param deleted older snapshots with the same prefix that exceeded the retention
     * @param bucketFailure the reason why a requested S3 upload failed
     */
    public record Saved(SavedSnapshot snapshot, List<SavedSnapshot> deleted, Optional<String> bucketFailure) {
        public Saved {
            deleted = List.copyOf(deleted);
        }
    }

    /** Saves a snapshot, then deletes the snapshots with the same prefix that exceed the retention limit. */
    public Saved save(SnapshotRequest request, SaveProgress progress) {
        return IdlePriorityThread.call("snapshot-save", () -> saveNow(request, progress));
    }

    private Saved saveNow(SnapshotRequest request, SaveProgress progress) {
        long from = System.nanoTime();
        Instant now = clock.instant();
        try {
            SnapshotCatalogue target = catalogueOf(request.directory());
            boolean isCompressed = request.isCompressed().orElse(settings.isCompressed());
            SavedSnapshot saved;
            try (PointInTimeContent content = store.get()) {
                rejectWithoutSpace(target.directory(), content.sizeBytes(), isCompressed);
                var order = new SaveOptions(request.prefix(), naming.node(), isCompressed, naming.tokenHash());
                saved = target.save(order, content, now, progress);
            }
            tell(saved, since(from));
            var retention = new Retention(request.prefix(), naming.node(), kept(request));
            List<SavedSnapshot> deleted = prune(target, retention.after(saved.name()));
            return new Saved(saved, deleted, upload(saved, request, progress));
        } catch (RuntimeException e) {
            if (!(e instanceof SaveInProgress)) {
                String name = "%s-%s-%d".formatted(request.prefix(), naming.node(), now.getEpochSecond());
                observer.failed(new FailedSnapshot(name, now, String.valueOf(e.getMessage())), since(from));
            }
            throw e;
        }
    }

    /** @return the reason why a requested upload failed */
    private Optional<String> upload(SavedSnapshot saved, SnapshotRequest request, SaveProgress progress) {
        long from = System.nanoTime();
        ServerBucket.Result result =
                bucket.copy(saved, request, kept(request), progress, copy -> observer.uploaded(copy, since(from)));
        result.snapshots().forEach(observer::deleted);
        result.failure()
                .ifPresent(reason -> observer.uploadFailed(
                        new FailedSnapshot(saved.name().text(), saved.createdAt(), reason), since(from)));
        return result.failure();
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private void tell(SavedSnapshot saved, Duration took) {
        LOG.atInfo()
                .addKeyValue("snapshot", saved.name())
                .addKeyValue("bytes", saved.sizeBytes())
                .addKeyValue("millis", took.toMillis())
                .log("snapshot saved and verified");
        observer.saved(saved, took);
    }

    private int kept(SnapshotRequest request) {
        return request.retention().orElse(Math.max(LEAST_KEPT_ON_DEMAND, settings.retention()));
    }

    private SnapshotCatalogue catalogueOf(Optional<Path> requested) {
        Path directory = requested.orElse(settings.directory());
        requireDirectory(settings, directory);
        return directory.equals(settings.directory()) ? catalogue : new SnapshotCatalogue(directory);
    }

    static void requireDirectory(SnapshotSettings settings, Path directory) {
        boolean isOwn = settings.isOwnDirectory() && directory.equals(settings.directory());
        if (!isOwn && !Files.isDirectory(directory)) {
            throw new SnapshotOperationFailed(
                    "the snapshot directory %s does not exist; create it, or use the default directory"
                            .formatted(directory));
        }
    }

    /** Rejects the snapshot if disk space is insufficient, because a full disk would stop the datastore. */
    static void rejectWithoutSpace(Path directory, long stateBytes, boolean isCompressed) {
        Path present = directory.toAbsolutePath();
        while (present.getParent() != null && !Files.exists(present)) {
            present = present.getParent();
        }
        try {
            long needed = stateBytes * (isCompressed ? 3 : 1) + SPARE_BYTES;
            long there = DiskSpace.freeBytes(present);
            if (there < needed) {
                throw new SnapshotOperationFailed(
                        ("a snapshot may need %d MiB and must leave free space for the datastore, but the disk of %s has "
                                        + "%d MiB left; free some space or set another --etcd-snapshot-dir")
                                .formatted(needed >> 20, directory, there >> 20));
            }
        } catch (IOException e) {
            throw new SnapshotOperationFailed(
                    "cannot determine the free disk space of %s: %s".formatted(directory, e), e);
        }
    }

    /** Lists the snapshots, oldest first. */
    public List<SavedSnapshot> list(Optional<Path> directory) {
        return catalogueOf(directory).list();
    }

    /** @return the deleted snapshots; unknown names are ignored */
    public List<SavedSnapshot> delete(List<String> names, Optional<Path> directory) {
        SnapshotCatalogue target = catalogueOf(directory);
        List<SavedSnapshot> deleted = new ArrayList<>();
        for (String name : names) {
            Optional<SavedSnapshot> found = target.named(new SnapshotName(name));
            found.filter(each -> target.delete(each.name())).ifPresent(deleted::add);
        }
        deleted.forEach(observer::deleted);
        return deleted;
    }

    /** @return the deleted snapshots */
    public List<SavedSnapshot> prune(String prefix, int keep, Optional<Path> directory) {
        return prune(catalogueOf(directory), new Retention(prefix, naming.node(), keep));
    }

    private List<SavedSnapshot> prune(SnapshotCatalogue target, Retention retention) {
        List<SavedSnapshot> deleted = target.prune(retention);
        deleted.forEach(observer::deleted);
        return deleted;
    }

    /** Restores one namespace from a snapshot into the running cluster. */
    NamespaceRestore.Outcome restoreNamespace(Path file, String namespace, boolean isDryRun) {
        NamespaceRestore.Outcome outcome = namespaces.run(file, namespace, isDryRun);
        LOG.atInfo()
                .addKeyValue("namespace", namespace)
                .addKeyValue("snapshot", file.getFileName())
                .addKeyValue("created", outcome.created().size())
                .addKeyValue("failed", outcome.failed().size())
                .addKeyValue("dryRun", isDryRun)
                .log("namespace restored from a snapshot");
        return outcome;
    }

    ServerBucket.Result listBucket(BucketRequest request) {
        return bucket.list(request);
    }

    ServerBucket.Result deleteInBucket(List<String> names, BucketRequest request) {
        ServerBucket.Result result = bucket.delete(names, request);
        result.snapshots().forEach(observer::deleted);
        return result;
    }

    ServerBucket.Result pruneBucket(String prefix, int keep, BucketRequest request) {
        ServerBucket.Result result = bucket.prune(prefix, keep, request);
        result.snapshots().forEach(observer::deleted);
        return result;
    }

    public SnapshotSettings settings() {
        return settings;
    }

    @Override
    public void close() {
        if (schedule != null) {
            schedule.close();
        }
    }
}
