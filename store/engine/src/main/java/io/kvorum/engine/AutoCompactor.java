package io.kvorum.engine;

import io.kvorum.engine.config.AutoCompaction;
import io.kvorum.model.Revision;
import io.kvorum.store.Fence;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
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
    private static final Duration LOOK_AT_REVISIONS = Duration.ofMinutes(5);

    private static final int LOOKS_A_PERIOD = 10;

    private final AutoCompaction request;
    private final Consumer<Revision> compact;
    private final Supplier<Revision> newest;
    private final LongSupplier nanoTime;
    private final ArrayDeque<Seen> seen = new ArrayDeque<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean isLeading;

    AutoCompactor(
            AutoCompaction request, Consumer<Revision> compact, Supplier<Revision> newest, LongSupplier nanoTime) {
        this.request = request;
        this.compact = compact;
        this.newest = newest;
        this.nanoTime = nanoTime;
        switch (request) {
            case AutoCompaction.Never ignored -> {}
            case AutoCompaction.Periodic periodic -> start(periodic.period().dividedBy(LOOKS_A_PERIOD));
            case AutoCompaction.Revisions ignored -> start(LOOK_AT_REVISIONS);
        }
    }

    private record Seen(long at, Revision revision) {}

    private void start(Duration pause) {
        Thread.ofVirtual().name("auto-compactor").start(() -> run(pause));
    }

    void leadership(@Nullable Fence fence) {
        isLeading = fence != null;
    }

    private void run(Duration pause) {
        try {
            while (!closed.await(pause.toNanos(), TimeUnit.NANOSECONDS)) {
                look();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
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
        } catch (StoreException e) {
            log.atWarn().setCause(e).addKeyValue("revision", revision).log("failed to compact history");
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
