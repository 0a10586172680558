package io.kvorum.backups;

import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.state.BackupRecords;
import io.kvorum.backups.state.ClusterLock;
import io.kvorum.backups.state.TargetState;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.membership.SharedRecord;
import io.kvorum.snapshot.schedule.SaveRules;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.LongSupplier;

/**
 * Expires the default backups after the last volume is gone, when no new backups advance the retention. It counts days of operation, so
 * that a wrong clock deletes nothing at once. Not thread-safe.
 */
final class RestingTarget {
    /** As long as a nightly backup is listed and then hidden. */
    static final int DAYS = 28;

    /** Servers whose clocks disagree must not count a day at each check. */
    private static final long CHECK_NANOS = Duration.ofHours(6).toNanos();

    /** The days since the backup with this sequence number, or since the last expiry. */
    record Rest(long sequence, int days, Instant counted) {}

    private final BackupContext context;
    private final LongSupplier nanoTime;
    private long checkedNanos;

    RestingTarget(BackupContext context, LongSupplier nanoTime) {
        this.context = context;
        this.nanoTime = nanoTime;
        this.checkedNanos = nanoTime.getAsLong() - CHECK_NANOS;
    }

    /** The expiry is repeated every {@link #DAYS} days, which reaches the servers that were down. */
    void expireIfDue(ClusterLock lock) throws IOException, InterruptedException {
        if (!lock.isIdle() || !countDay()) {
            return;
        }
        lock.call(_ -> {}, () -> {
            if (context.isAtRest(BackupTarget.PEERS)) {
                try (BackupCatalogue catalogue = context.open(BackupTarget.PEERS)) {
                    new Pruning(context, catalogue, _ -> {}).expireAtRest(Duration.ofDays(DAYS));
                }
            }
            return record().update(rest -> new Rest(rest.sequence(), 0, rest.counted()));
        });
    }

    /** Returns true if the time has ended. */
    boolean countDay() throws IOException {
        if (nanoTime.getAsLong() - checkedNanos < CHECK_NANOS || !context.isAtRest(BackupTarget.PEERS)) {
            return false;
        }
        TargetState state = context.state(BackupTarget.PEERS).peek();
        if (state.savedAt().equals(Instant.EPOCH)) {
            return false;
        }
        checkedNanos = nanoTime.getAsLong();
        Instant now = context.server().now();
        Rest current = record().update(rest -> {
            if (rest.sequence() != state.sequence()) {
                return new Rest(state.sequence(), 0, now);
            }
            return SaveRules.hasPassed(Duration.ofDays(1), rest.counted(), now)
                    ? new Rest(rest.sequence(), rest.days() + 1, now)
                    : rest;
        });
        return current.days() >= DAYS;
    }

    private SharedRecord<Rest> record() {
        return BackupRecords.of(
                context.server().store(), "rest", BackupTarget.PEERS, Rest.class, new Rest(-1, 0, Instant.EPOCH));
    }
}
