package io.kvorum.snapshots;

import io.kvorum.snapshot.schedule.SaveRules;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The state of one server's snapshots.
 *
 * @param local the time of the newest verified snapshot in the snapshot directory
 * @param s3 the time of this server's newest snapshot in S3
 * @param interval the longest time between two scheduled snapshots; empty if they are disabled
 * @param isS3Enabled true if scheduled snapshots are uploaded
 * @param restoreTest the result of the last restore test
 */
public record SnapshotHealth(
        Optional<Instant> local,
        Optional<Instant> s3,
        Optional<Duration> interval,
        boolean isS3Enabled,
        Optional<RestoreTestResult> restoreTest) {
    /** Returns the age at which a snapshot is overdue; empty if none is expected yet. */
    public Optional<Duration> maxAge(Duration uptime) {
        return SaveRules.maxAge(interval, Duration.ZERO, uptime);
    }
}
