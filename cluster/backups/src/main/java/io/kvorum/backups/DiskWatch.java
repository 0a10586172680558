package io.kvorum.backups;

import io.kvorum.backups.state.ClusterLock;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.DiskShare;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.restic.BackupFailed;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;

/**
 * Notices that other files fill the disk on which this server stores backups. It costs one system call until then. It has its own task,
 * because the schedule may wait for an upload for hours. Thread-safe.
 */
final class DiskWatch implements AutoCloseable {
    /** The end of a grace period makes more backups expendable. */
    private static final long MEASUREMENT_NANOS = Duration.ofDays(1).toNanos();

    /** Lets the interrupted operation advance, also if deletions fail or free nothing. */
    private static final long INTERRUPTION_NANOS = Duration.ofMinutes(15).toNanos();

    private final BackupContext context;
    private final ClusterLock lock;
    private final BackgroundTask task;

    /** Measuring runs restic, so its result holds until the next backup is saved. The remaining fields belong to the task. */
    private Instant measuredBackup = Instant.MIN;

    private long measuredNanos;
    private long expendableBytes;
    private long interruptedNanos = System.nanoTime() - INTERRUPTION_NANOS;

    DiskWatch(BackupContext context, ClusterLock lock) {
        this.context = context;
        this.lock = lock;
        this.task = BackgroundTask.named("backup-disk")
                .every(Duration.ofSeconds(20))
                .deadline(Duration.ofDays(1))
                .expecting(BackupFailed.class, IOException.class, StoreException.class)
                .backoff(Duration.ofSeconds(20), Duration.ofMinutes(2))
                .build(this::check);
    }

    void start() {
        if (context.settings().targets().contains(BackupTarget.PEERS)) {
            task.start();
        }
    }

    private void check() throws IOException, InterruptedException {
        if (!context.targets().isOwnDiskTight() || !context.targetsInUse().contains(BackupTarget.PEERS)) {
            return;
        }
        long now = System.nanoTime();
        Instant backup = context.state(BackupTarget.PEERS).peek().savedAt();
        boolean isMeasured = backup.equals(measuredBackup) && now - measuredNanos < MEASUREMENT_NANOS;
        DiskShare share = context.targets().ownShare();
        if (share.toFree(isMeasured ? expendableBytes : Long.MAX_VALUE) == 0) {
            return;
        }
        Callable<Long> freeSpace = () -> new PeerSpace(context, _ -> {}).relieveOwnDisk();
        if (lock.isFree()) {
            expendableBytes = lock.call(_ -> {}, freeSpace);
        } else if (share.isUrgent() && now - interruptedNanos >= INTERRUPTION_NANOS) {
            interruptedNanos = now;
            expendableBytes = lock.callUrgently(freeSpace);
        } else {
            return;
        }
        measuredBackup = backup;
        measuredNanos = now;
    }

    @Override
    public void close() {
        task.close();
    }
}
