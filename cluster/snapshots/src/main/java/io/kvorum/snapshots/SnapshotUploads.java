package io.kvorum.snapshots;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import io.kvorum.snapshot.catalogue.Retention;
import io.kvorum.snapshot.catalogue.SaveProgress;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import io.kvorum.snapshot.catalogue.SnapshotName;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uploads snapshots to S3, and repeats the uploads to the server's own bucket until they succeed, also after a restart. Thread-safe. */
final class SnapshotUploads implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotUploads.class);

    private final SnapshotSettings settings;
    private final String node;
    private final SnapshotCatalogue catalogue;
    private final ServerBucket bucket;
    private final SnapshotObserver observer;
    private final SnapshotGrace grace;
    private final BackgroundTask task;

    /** Held for a whole upload, which the S3 timeout limits, because a new upload deletes unfinished ones as leftovers. */
    private final ReentrantLock uploading = new ReentrantLock(true);

    /** The last snapshot whose failure was reported, so that retries record no further Events. Guarded by the lock. */
    private @Nullable SnapshotName reported;

    SnapshotUploads(
            SnapshotSettings settings,
            String node,
            ServerBucket bucket,
            SnapshotObserver observer,
            SnapshotGrace grace) {
        this.grace = grace;
        this.settings = settings;
        this.node = node;
        this.catalogue = new SnapshotCatalogue(settings.directory());
        this.bucket = bucket;
        this.observer = observer;
        this.task = BackgroundTask.named("snapshot-upload")
                .backoff(Duration.ofSeconds(5), Duration.ofMinutes(10))
                .deadline(Duration.ofHours(12))
                .expecting(SnapshotOperationFailed.class, SnapshotInaccessible.class, UncheckedIOException.class)
                .uninterruptible()
                .build(this::uploadPending);
    }

    void start() {
        if (settings.isForS3()) {
            task.start();
        }
    }

    /** Returns true if the server's own settings suffice to repeat the upload. A request's options may be secret, and are not stored. */
    boolean isRepeatable(SnapshotRequest request) {
        return settings.isForS3()
                && request.bucket().isWanted().orElse(true)
                && request.directory().orElse(settings.directory()).equals(settings.directory())
                && settings.s3().under(request.bucket().options()).hasLocationOf(settings.s3());
    }

    /** Uploads a snapshot that was just saved, and returns the snapshots that this displaced from S3. */
    ServerBucket.Result upload(
            SavedSnapshot saved, BucketRequest request, Optional<Retention> retention, SaveProgress progress) {
        if (!request.isWanted().orElse(settings.isForS3())) {
            return ServerBucket.Result.NONE;
        }
        uploading.lock();
        try {
            return copy(saved, request, retention, progress);
        } finally {
            uploading.unlock();
            task.wake();
        }
    }

    /** This node's snapshots that have yet to be uploaded, newest first. */
    List<SavedSnapshot> pending() {
        return catalogue.list().reversed().stream()
                .filter(each -> each.isOf(node) && catalogue.needsUpload(each))
                .toList();
    }

    /** @throws SnapshotOperationFailed at the first failure */
    void uploadPending() {
        for (SavedSnapshot each : pending()) {
            Optional<String> failure = IdlePriorityThread.call("snapshot-upload", () -> repeat(each))
                    .failure();
            if (failure.isPresent()) {
                throw new SnapshotOperationFailed(failure.get());
            }
        }
    }

    private ServerBucket.Result repeat(SavedSnapshot saved) {
        uploading.lock();
        try {
            if (task.isClosed() || !catalogue.needsUpload(saved)) {
                return ServerBucket.Result.NONE;
            }
            if (!SnapshotCatalogue.isIntact(saved.file())) {
                report(
                        saved,
                        "%s is damaged or unreadable and was not uploaded; delete it and save a new snapshot"
                                .formatted(saved.file()),
                        Duration.ZERO);
                return ServerBucket.Result.NONE;
            }
            Optional<Retention> retention = saved.name()
                    .prefixOn(node)
                    .flatMap(this::retention)
                    .map(rule -> rule.with(grace.at(saved.createdAt())));
            return copy(saved, BucketRequest.AS_SET, retention, (_, _) -> {});
        } finally {
            uploading.unlock();
        }
    }

    /** Returns empty for on-demand snapshots, which only a command prunes. */
    private Optional<Retention> retention(String prefix) {
        if (prefix.equals(settings.prefix())) {
            return Optional.of(new Retention(prefix, node, settings.retention()));
        }
        return switch (prefix) {
            case UpgradeSnapshot.PREFIX -> Optional.of(new Retention(prefix, node, UpgradeSnapshot.KEPT));
            case AutomaticSnapshots.FIRST_PREFIX ->
                Optional.of(new Retention(prefix, node, AutomaticSnapshots.FIRST_KEPT));
            default -> Optional.empty();
        };
    }

    private ServerBucket.Result copy(
            SavedSnapshot saved, BucketRequest request, Optional<Retention> retention, SaveProgress progress) {
        long from = System.nanoTime();
        ServerBucket.Result result = bucket.copy(saved, request, retention, progress, copy -> {
            observer.uploaded(copy, Duration.ofNanos(System.nanoTime() - from));
            if (saved.file().startsWith(settings.directory())) {
                catalogue.clearUploadMarker(saved);
            }
        });
        result.snapshots().forEach(observer::deleted);
        result.failure().ifPresent(reason -> report(saved, reason, Duration.ofNanos(System.nanoTime() - from)));
        return result;
    }

    private void report(SavedSnapshot saved, String reason, Duration took) {
        if (!saved.name().equals(reported)) {
            reported = saved.name();
            LOG.atError().addKeyValue("reason", reason).log("an S3 snapshot operation failed");
            observer.uploadFailed(new FailedSnapshot(saved.name().text(), saved.createdAt(), reason), took);
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
