package io.kvorum.status;

import io.kvorum.snapshots.RestoreTestResult;
import io.kvorum.snapshots.RestoreTestResult.Outcome;
import io.kvorum.snapshots.SnapshotHealth;
import io.kvorum.status.ClusterStatus.RestoreTest;
import io.kvorum.status.ClusterStatus.Snapshots;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** One server's snapshots. A location is overdue if it has no snapshot from the last two intervals of the schedule. */
record SnapshotState(Snapshots latest, boolean isLocalOverdue, boolean isS3Overdue) {
    static final SnapshotState NONE = new SnapshotState(new Snapshots(null, null, null), false, false);

    static SnapshotState of(SnapshotHealth health, Instant now, Duration uptime) {
        Optional<Instant> dueSince = health.maxAge(uptime).map(now::minus);
        return new SnapshotState(
                new Snapshots(
                        health.local().orElse(null),
                        health.s3().orElse(null),
                        health.restoreTest().map(SnapshotState::summary).orElse(null)),
                isOverdue(health.local(), dueSince),
                health.isS3Enabled() && isOverdue(health.s3(), dueSince));
    }

    private static boolean isOverdue(Optional<Instant> last, Optional<Instant> dueSince) {
        return dueSince.isPresent() && last.orElse(Instant.MIN).isBefore(dueSince.get());
    }

    private static RestoreTest summary(RestoreTestResult result) {
        return new RestoreTest(
                result.time(),
                result.snapshot(),
                result.outcome() == Outcome.PASSED,
                result.outcome() == Outcome.SKIPPED,
                result.message());
    }
}
