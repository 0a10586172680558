package io.kvorum.engine;

import io.kvorum.engine.config.AutoCompaction;
import io.kvorum.model.Revision;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.store.Fence;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compacts history automatically on a dedicated thread while this member is the leader. Starts no thread if disabled. */
final class AutoCompactor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AutoCompactor.class);
    /** As in etcd, revision mode checks every five minutes, and periodic mode ten times per period. */
    private static final Duration REVISION_CHECK_INTERVAL = Duration.ofMinutes(5);

    private static final int CHECKS_PER_PERIOD = 10;

    private final AutoCompaction request;
    private final Consumer<Revision> compact;
    private final Supplier<Revision> newest;
    private final LongSupplier nanoTime;
    private final ArrayDeque<Seen> seen = new ArrayDeque<>();
    private final BackgroundTask task;
    private volatile boolean isLeading;

    AutoCompactor(
            AutoCompaction request, Consumer<Revision> compact, Supplier<Revision> newest, LongSupplier nanoTime) {
        this.request = request;
        this.compact = compact;
        this.newest = newest;
        this.nanoTime = nanoTime;
        Duration interval = request instanceof AutoCompaction.Periodic periodic
                ? periodic.period().dividedBy(CHECKS_PER_PERIOD)
                : REVISION_CHECK_INTERVAL;
        this.task = BackgroundTask.named("auto-compaction")
                .after(interval)
                .every(interval)
                .expecting(StoreException.class, LogUnavailable.class)
                .build(this::look);
        if (!(request instanceof AutoCompaction.Never)) {
            task.start();
        }
    }

    private record Seen(long at, Revision revision) {}

    void leadership(@Nullable Fence fence) {
        isLeading = fence != null;
    }

    /**
     * Samples the current revision, and compacts if this member is the leader. Every member samples, so that a new leader knows the
     * times of earlier revisions.
     */
    void look() {
        Revision now = newest.get();
        switch (request) {
            case AutoCompaction.Never ignored -> {}
            case AutoCompaction.Periodic periodic -> {
                long time = nanoTime.getAsLong();
                seen.add(new Seen(time, now));
                Revision oldest = null;
                while (!seen.isEmpty()
                        && time - seen.getFirst().at() >= periodic.period().toNanos()) {
                    oldest = seen.removeFirst().revision();
                }
                if (oldest != null) {
                    compact(oldest);
                }
            }
            case AutoCompaction.Revisions revisions -> {
                if (now.value() > revisions.kept()) {
                    compact(new Revision(now.value() - revisions.kept()));
                }
            }
        }
    }

    private void compact(Revision revision) {
        if (!isLeading) {
            return;
        }
        try {
            compact.accept(revision);
            log.atInfo().addKeyValue("revision", revision).log("compacted history");
        } catch (StoreException.Compacted e) {
            // Nothing was written since, or another client compacted first.
            log.atDebug().addKeyValue("revision", revision).log("history is already compacted");
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
