package io.kvorum.snapshots;

import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.s3.BucketSnapshot;
import io.kvorum.snapshot.schedule.CronTimes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Derives {@link SnapshotHealth} from the snapshot directory and from the results of S3 operations. Never calls S3. Thread-safe. */
final class SnapshotMonitor implements SnapshotObserver {
    private final SnapshotSettings settings;
    private final NewestSnapshot newest;
    private final SnapshotHistory history;
    private final InstantSource clock;
    private final Pattern ownName;

    private volatile Optional<Duration> interval = Optional.empty();

    SnapshotMonitor(
            SnapshotSettings settings,
            String node,
            NewestSnapshot newest,
            SnapshotHistory history,
            InstantSource clock) {
        this.settings = settings;
        this.newest = newest;
        this.history = history;
        this.clock = clock;
        this.ownName = Pattern.compile(".*-" + Pattern.quote(node) + "-\\d+(\\.zip)?");
    }

    SnapshotHealth health() {
        return new SnapshotHealth(local(), s3(), interval(), isS3Enabled(), restoreTest());
    }

    Optional<Instant> local() {
        return newest.find().map(SavedSnapshot::createdAt);
    }

    Optional<Instant> s3() {
        return history.upload();
    }

    boolean isS3Enabled() {
        return settings.isForS3();
    }

    /**
     * Returns the result of the last restore test; empty while the tests are disabled, because no new result would replace an old
     * failure.
     */
    Optional<RestoreTestResult> restoreTest() {
        return settings.restoreTestInterval().isZero() ? Optional.empty() : history.restoreTest();
    }

    Optional<Duration> interval() {
        if (settings.isScheduled() && interval.isEmpty()) {
            interval = CronTimes.parse(settings.cron(), ZoneId.systemDefault()).longestInterval(clock.instant());
        }
        return interval;
    }

    /** Lists the bucket and corrects the time of the last upload, because snapshots can be deleted from S3. */
    ServerBucket.Result observeListing(Supplier<ServerBucket.Result> listing) {
        Optional<Instant> before = history.upload();
        ServerBucket.Result result = listing.get();
        if (result.location().isPresent() && history.upload().equals(before)) {
            history.recordUpload(result.snapshots().stream()
                    .filter(each -> ownName.matcher(each.name().text()).matches())
                    .filter(each -> !each.isStale())
                    .map(SnapshotMonitor::takenAt)
                    .max(Comparator.naturalOrder()));
        }
        return result;
    }

    private static Instant takenAt(BucketSnapshot copy) {
        return copy.name().takenAt().orElse(copy.createdAt());
    }

    @Override
    public void uploaded(BucketSnapshot copy, Duration took) {
        // A repeated upload can be older than the last one.
        if (!copy.isStale() && history.upload().filter(takenAt(copy)::isBefore).isEmpty()) {
            history.recordUpload(Optional.of(takenAt(copy)));
        }
    }
}
