package io.kvorum.snapshots;

import io.kvorum.apimachinery.type.BuiltInCatalogue;
import io.kvorum.files.DataMount;
import io.kvorum.model.linux.DiskSpace;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.snapshot.catalogue.Retention;
import io.kvorum.snapshot.catalogue.SaveInProgress;
import io.kvorum.snapshot.catalogue.SaveOptions;
import io.kvorum.snapshot.catalogue.SaveProgress;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import io.kvorum.snapshot.catalogue.SnapshotName;
import io.kvorum.snapshots.SnapshotMessages.RestoreResult;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves, lists and deletes the snapshots of this server. Thread-safe; calls block. */
public final class SnapshotService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotService.class);

    /** The default prefix of on-demand snapshots. */
    public static final String ON_DEMAND = "on-demand";

    static final Grounds DELETE = new Grounds.Command("k3s etcd-snapshot delete");
    static final String PRUNE = "k3s etcd-snapshot prune";

    /** More on-demand snapshots than these must leave {@link #RESERVE_PERCENT} free, because a script may request one every minute. */
    private static final int FEW_ON_DEMAND = 10;

    /** Stays above the 5 % at which the kubelet evicts pods. */
    private static final int RESERVE_PERCENT = 7;

    /** The free space that a snapshot must leave on its disk, which often also holds the store. */
    private static final long SPARE_BYTES = 64L << 20;

    /** A save waits this long for earlier ones, unless too many are already waiting. */
    private static final Duration QUEUE_TIMEOUT = Duration.ofMinutes(30);

    private static final int MAX_QUEUED = 8;

    private final Supplier<PointInTimeContent> store;
    private final SnapshotSettings settings;
    private final Naming naming;
    private final InstantSource clock;
    private final SnapshotObserver observer;
    private final SnapshotCatalogue catalogue;
    private final ServerBucket bucket;
    private final NamespaceRestore namespaces;
    private final SnapshotUploads uploads;
    private final SnapshotGrace grace;
    private final AtomicLong scheduledCount = new AtomicLong();

    /** Held while a snapshot is written and older ones are pruned, but not during an upload. */
    private final ReentrantLock saving = new ReentrantLock(true);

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

    /** @param store supplies the store's current content */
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
        this.namespaces = new NamespaceRestore(
                cluster.objects(), cluster.password(), settings.serverDirectory(), BuiltInCatalogue.load());
        this.grace = new SnapshotGrace(settings.serverDirectory(), settings.cron());
        this.uploads = new SnapshotUploads(settings, naming.node(), bucket, observer, grace);
    }

    /**
     * The result of a save.
     *
     * @param deleted older snapshots with the same prefix that exceeded the retention
     * @param bucket those that were deleted from S3, or the reason why a requested upload failed
     */
    record Saved(SavedSnapshot snapshot, List<SavedSnapshot> deleted, ServerBucket.Result bucket) {
        Saved {
            deleted = List.copyOf(deleted);
        }
    }

    /** Saves a snapshot, then deletes the snapshots with the same prefix that exceed the retention limit. Waits for earlier saves. */
    Saved save(SnapshotRequest request, SaveProgress progress) {
        return upload(exclusively(() -> saveLocally(request, store, progress)), request, progress);
    }

    /** Saves a snapshot if it is still needed after earlier saves have finished. Fails instead of saving a stale one. */
    void saveIf(BooleanSupplier isNeeded, SnapshotRequest request) {
        Optional<Saved> saved = exclusively(() -> isNeeded.getAsBoolean()
                ? Optional.of(saveLocally(request, this::confirmedContent, (_, _) -> {}))
                : Optional.empty());
        saved.ifPresent(local -> upload(local, request, (_, _) -> {}));
    }

    private PointInTimeContent confirmedContent() {
        PointInTimeContent content = store.get();
        if (content.isStale()) {
            content.close();
            throw new SnapshotOperationFailed("cannot save a current snapshot without a quorum");
        }
        return content;
    }

    private <T> T exclusively(Supplier<T> work) {
        try {
            if (saving.getQueueLength() >= MAX_QUEUED || !saving.tryLock(QUEUE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new SaveInProgress();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SnapshotOperationFailed("interrupted while waiting for another snapshot", e);
        }
        try {
            return IdlePriorityThread.call("snapshot-save", work);
        } finally {
            saving.unlock();
        }
    }

    private Saved saveLocally(SnapshotRequest request, Supplier<PointInTimeContent> source, SaveProgress progress) {
        long from = System.nanoTime();
        Instant now = clock.instant();
        try {
            SnapshotCatalogue target = catalogueOf(request.directory());
            boolean isCompressed = request.isCompressed().orElse(settings.isCompressed());
            SavedSnapshot saved;
            try (PointInTimeContent content = source.get()) {
                rejectWithoutSpace(target.directory(), content.sizeBytes(), isCompressed);
                if (request.retention().filter(count -> count > 0).isEmpty() && !request.isAutomatic()) {
                    File disk = target.directory().toFile();
                    rejectNearPressure(target, disk.getUsableSpace() - content.sizeBytes(), disk.getTotalSpace());
                }
                var order = new SaveOptions(
                        request.prefix(),
                        naming.node(),
                        isCompressed,
                        naming.tokenHash(),
                        uploads.isRepeatable(request));
                saved = target.save(order, content, now, progress);
            }
            if (!saved.isStale() && request.prefix().equals(settings.prefix())) {
                scheduledCount.incrementAndGet();
            }
            tell(saved, since(from));
            return new Saved(saved, prune(target, retention(request, saved)), ServerBucket.Result.NONE);
        } catch (RuntimeException e) {
            String name = "%s-%s-%d".formatted(request.prefix(), naming.node(), now.getEpochSecond());
            observer.failed(new FailedSnapshot(name, now, String.valueOf(e.getMessage())), since(from));
            throw e;
        }
    }

    private Saved upload(Saved local, SnapshotRequest request, SaveProgress progress) {
        SavedSnapshot saved = local.snapshot();
        // The server's --etcd-s3-retention does not limit on-demand snapshots.
        Optional<Retention> inBucket = Optional.of(retention(request, saved))
                .filter(_ -> request.retention().isPresent()
                        || request.bucket().options().hasRetention());
        ServerBucket.Result result = IdlePriorityThread.call(
                "snapshot-upload", () -> uploads.upload(saved, request.bucket(), inBucket, progress));
        return new Saved(saved, local.deleted(), result);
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
        warnIfStale(saved);
        observer.saved(saved, took);
    }

    static void warnIfStale(SavedSnapshot saved) {
        if (saved.isStale()) {
            LOG.atWarn()
                    .addKeyValue("snapshot", saved.name())
                    .log("the snapshot is stale: it was saved without a quorum and may lack recent changes");
        }
    }

    private Retention retention(SnapshotRequest request, SavedSnapshot saved) {
        int kept = Retention.limit(request.retention().orElse(0));
        Retention rule = new Retention(request.prefix(), naming.node(), kept).after(saved.name());
        return request.isAutomatic()
                ? rule.with(grace.at(saved.createdAt()))
                : rule.orderedBy("the retention flag of k3s etcd-snapshot save");
    }

    private SnapshotCatalogue catalogueOf(Optional<Path> requested) {
        Path directory = requested.orElse(settings.directory());
        requireDirectory(settings, directory);
        return directory.equals(settings.directory()) ? catalogue : new SnapshotCatalogue(directory);
    }

    static void requireDirectory(SnapshotSettings settings, Path directory) {
        boolean isConfigured = directory.equals(settings.directory());
        (isConfigured ? DataMount.OF_HOST.check(directory) : DataMount.OF_HOST.problem(directory))
                .ifPresent(problem -> {
                    throw new SnapshotOperationFailed("the snapshot directory " + problem);
                });
        boolean isOwn = settings.isOwnDirectory() && isConfigured;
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

    /** Keeps an archive that nothing prunes from causing the eviction of pods. */
    void rejectNearPressure(SnapshotCatalogue target, long leftBytes, long totalBytes) {
        if (leftBytes >= totalBytes / 100 * RESERVE_PERCENT) {
            return;
        }
        List<String> automatic = List.of(settings.prefix(), AutomaticSnapshots.FIRST_PREFIX, UpgradeSnapshot.PREFIX);
        long count = target.list().stream()
                .flatMap(each -> each.name().prefixOn(naming.node()).stream())
                .filter(prefix -> !automatic.contains(prefix))
                .count();
        if (count >= FEW_ON_DEMAND) {
            throw new SnapshotOperationFailed(
                    ("%s has %d on-demand snapshots, and another one would leave less than %d%% of its disk free; delete "
                                    + "some with k3s etcd-snapshot prune or delete")
                            .formatted(target.directory(), count, RESERVE_PERCENT));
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
            found.filter(each -> target.delete(each.name(), DELETE)).ifPresent(deleted::add);
        }
        deleted.forEach(observer::deleted);
        return deleted;
    }

    /** @return the deleted snapshots */
    public List<SavedSnapshot> prune(String prefix, int keep, Optional<Path> directory) {
        return prune(catalogueOf(directory), new Retention(prefix, naming.node(), keep).orderedBy(PRUNE));
    }

    private List<SavedSnapshot> prune(SnapshotCatalogue target, Retention retention) {
        List<SavedSnapshot> deleted = target.prune(retention);
        deleted.forEach(observer::deleted);
        return deleted;
    }

    /** Restores one namespace from a snapshot into the running cluster. */
    RestoreResult restoreNamespace(Path file, String namespace, boolean isDryRun) {
        RestoreResult outcome = namespaces.run(file, namespace, isDryRun);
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

    /** This node's snapshots that are not stale, oldest first. */
    List<SavedSnapshot> ownConfirmed() {
        return catalogue.list().stream()
                .filter(each -> each.isOf(naming.node()) && !each.isStale())
                .toList();
    }

    /** The number of snapshots with the schedule's prefix that this process saved with a quorum. */
    long scheduledCount() {
        return scheduledCount.get();
    }

    SnapshotUploads uploads() {
        return uploads;
    }

    public SnapshotSettings settings() {
        return settings;
    }

    @Override
    public void close() {
        uploads.close();
    }
}
