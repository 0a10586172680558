package io.kvorum.snapshots;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import io.kvorum.snapshot.catalogue.SaveInProgress;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.schedule.CronTimes;
import io.kvorum.snapshot.schedule.SaveSchedule;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Saves the snapshots that nobody requests: the scheduled ones, and the first one of a new or restored cluster. Repeats those that fail
 * or are stale. Thread-safe.
 */
final class AutomaticSnapshots implements AutoCloseable {
    /** A separate prefix, so that the first snapshot after a restore neither displaces nor shadows those that a second restore needs. */
    static final String FIRST_PREFIX = "initial";

    static final int FIRST_KEPT = 2;

    private static final Logger LOG = LoggerFactory.getLogger(AutomaticSnapshots.class);

    /** Lets the node register and the packaged components deploy first. */
    private static final Duration FIRST_DELAY = Duration.ofMinutes(2);

    /** A restore increases the revision by more than this. A cluster that has really written so much needs a snapshot too. */
    private static final long RESTORE_GAP = 10_000_000;

    private static final String SYSTEM_NAMESPACE = "/api/v1/namespaces?fieldSelector=metadata.name%3Dkube-system";

    private final SnapshotService service;
    private final SnapshotSettings settings;
    private final SnapshotApi cluster;
    private final SnapshotHistory history;
    private final BackgroundTask first;
    private final BackgroundTask retries;
    private @Nullable SaveSchedule schedule;

    /** Scheduled times up to this one, in epoch seconds, need no snapshot. Used only by the schedule. */
    private OptionalLong satisfied = OptionalLong.empty();

    private volatile boolean wasAttempted;

    /** The service's count before the last scheduled attempt. A failure after the file was saved, as in pruning, needs no retry. */
    private volatile long savedBefore;

    AutomaticSnapshots(SnapshotService service, SnapshotApi cluster, SnapshotHistory history) {
        this.service = service;
        this.settings = service.settings();
        this.cluster = cluster;
        this.history = history;
        this.first = task("snapshot-first").after(FIRST_DELAY).untilSuccess().build(this::saveFirst);
        this.retries = task("snapshot-retry").build(this::retryScheduled);
    }

    private static BackgroundTask.Builder task(String name) {
        return BackgroundTask.named(name)
                .backoff(Duration.ofSeconds(10), Duration.ofMinutes(10))
                .deadline(Duration.ofHours(12))
                .expecting(
                        IOException.class,
                        UncheckedIOException.class,
                        StoreException.class,
                        SaveInProgress.class,
                        SnapshotInaccessible.class,
                        SnapshotOperationFailed.class)
                .uninterruptible();
    }

    /** Starts the tasks, unless snapshots are disabled. */
    synchronized void start(InstantSource clock) {
        if (settings.isScheduled()) {
            first.start();
            retries.start();
            // An upload over a slow link can take hours.
            schedule = new SaveSchedule(
                    BackgroundTask.named("snapshot-schedule")
                            .deadline(Duration.ofHours(12))
                            .uninterruptible(),
                    Optional.of(CronTimes.parse(settings.cron(), ZoneId.systemDefault())),
                    clock,
                    slot -> saveIfDue(slot.orElseThrow()));
            schedule.start();
        }
    }

    /** A server without snapshots waits for its first scheduled time. After the clock was set back, the next one counts again. */
    void saveIfDue(long slot) {
        OptionalLong before = satisfied;
        satisfied = OptionalLong.of(slot);
        try {
            if (slot
                    > before.orElseGet(
                            () -> latestScheduled().map(Instant::getEpochSecond).orElse(slot))) {
                if (before.isEmpty()) {
                    LOG.atInfo().log("a scheduled snapshot was missed while this server was down; taking it now");
                }
                saveScheduled();
            }
        } catch (RuntimeException e) { // The task snapshot-retry repeats it.
            LOG.atError().setCause(e).log("a scheduled snapshot failed");
        }
    }

    /** Falls back to any snapshot, so that a server that is always off at the scheduled times also catches up. */
    Optional<Instant> latestScheduled() {
        List<SavedSnapshot> own = service.ownConfirmed().reversed();
        return own.stream()
                .filter(each -> each.name().text().startsWith(settings.prefix() + "-"))
                .findFirst()
                .or(() -> own.stream().findFirst())
                .map(SavedSnapshot::createdAt);
    }

    void saveScheduled() {
        wasAttempted = false;
        savedBefore = service.scheduledCount();
        try {
            service.save(request(settings.prefix(), settings.retention()), (_, _) -> {});
        } finally {
            wasAttempted = true;
            retries.wake();
        }
    }

    void retryScheduled() {
        if (lacksScheduled()) {
            service.saveIf(this::lacksScheduled, request(settings.prefix(), settings.retention()));
        }
    }

    private boolean lacksScheduled() {
        return wasAttempted && service.scheduledCount() == savedBefore;
    }

    /** Compares the snapshots with the running cluster, so that no record of a restore is needed. */
    void saveFirst() throws IOException {
        JsonNode list = cluster.find(SYSTEM_NAMESPACE)
                .filter(found -> !found.path("items").isEmpty())
                .orElseThrow(() -> new SnapshotOperationFailed("the namespace kube-system does not exist yet"));
        String uid = list.at("/items/0/metadata/uid").asString("");
        long revision = Long.parseLong(list.at("/metadata/resourceVersion").asString(""));
        service.saveIf(() -> !hasSnapshotOf(uid, revision) || lacksUpload(), request(FIRST_PREFIX, FIRST_KEPT));
    }

    private boolean hasSnapshotOf(String uid, long revision) {
        return service.ownConfirmed().stream()
                .flatMap(each -> each.data().stream())
                .anyMatch(data -> data.cluster().equals(uid) && Math.abs(revision - data.revision()) < RESTORE_GAP);
    }

    private boolean lacksUpload() {
        return settings.isForS3()
                && service.uploads().pending().isEmpty()
                && history.upload().isEmpty();
    }

    private static SnapshotRequest request(String prefix, int kept) {
        return new SnapshotRequest(
                prefix, Optional.empty(), Optional.empty(), Optional.of(kept), BucketRequest.AS_SET, true);
    }

    @Override
    public synchronized void close() {
        first.close();
        retries.close();
        if (schedule != null) {
            schedule.close();
        }
    }
}
