package io.kvorum.engine.defrag;

import io.kvorum.engine.entry.ByteReader;
import io.kvorum.engine.entry.ByteWriter;
import io.kvorum.engine.entry.MemberQuery;
import io.kvorum.model.Bytes;
import io.kvorum.model.task.Threads;
import io.kvorum.store.StoreException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the leader whether this member needs defragmentation, and runs it when the leader requests it. Thread-safe. */
public final class MemberDefragmenter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberDefragmenter.class);

    private static final long MIN_FREE_BYTES = 64L << 20;
    /** The minimum time between two attempts, which limits the writes to flash storage. */
    private static final Duration PAUSE = Duration.ofDays(1);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final DatabaseFile file;
    private final LongSupplier nanoTime;
    private final AtomicLong successes = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong reclaimedBytes = new AtomicLong();

    private volatile boolean isEnabled;
    private volatile long nextAttemptNanos;
    private long nextWarningNanos;
    private long newestTerm;
    private @Nullable Thread worker;

    /** A member's state. Its code is sent to the leader. */
    enum State {
        /** Healthy, and needs no defragmentation now. */
        IDLE(0),
        FRAGMENTED(1),
        /** Unhealthy, or defragmenting: no other member may start. */
        BLOCKING(2);

        private final int code;

        State(int code) {
            this.code = code;
        }

        /** Returns the state with this code. An unknown code, which comes from a later release, is treated as BLOCKING. */
        static State of(long code) {
            return Arrays.stream(values())
                    .filter(each -> each.code == code)
                    .findFirst()
                    .orElse(BLOCKING);
        }
    }

    public MemberDefragmenter(DatabaseFile file, LongSupplier nanoTime) {
        this.file = file;
        this.nanoTime = nanoTime;
        this.nextAttemptNanos = nanoTime.getAsLong();
        this.nextWarningNanos = nextAttemptNanos;
    }

    /** Enables automatic defragmentation of this member. Until this call, the member only reports its health. */
    public void enable() {
        isEnabled = true;
    }

    /** @param isStart true to also start the defragmentation, if the member still needs it */
    static Bytes query(long term, boolean isStart) {
        return MemberQuery.DEFRAGMENTATION.with(term, isStart ? 1 : 0);
    }

    /** Responds with the state and the applied index. */
    public Bytes answer(Bytes query) {
        ByteReader in = MemberQuery.arguments(query);
        long term = in.number();
        boolean isStart = in.number() != 0;
        var answer = new ByteWriter(16);
        answer.number(handle(term, isStart).code);
        answer.number(file.appliedIndex());
        return answer.toBytes();
    }

    /**
     * Returns this member's state, and starts the defragmentation if it is requested and due. Rejects the delayed request of a former
     * leader, because the new leader may have selected another member.
     */
    private synchronized State handle(long term, boolean isStart) {
        newestTerm = Math.max(newestTerm, term);
        boolean isWorking = worker != null && worker.isAlive();
        if (term < newestTerm || isWorking || file.isDefragmenting() || !file.isHealthy()) {
            return State.BLOCKING;
        }
        try {
            if (!isDue()) {
                return State.IDLE;
            }
        } catch (StoreException | UncheckedIOException e) {
            LOG.atDebug().setCause(e).log("failed to read the size of the database");
            return State.BLOCKING;
        }
        if (isStart) {
            // The copy is one long native call, which would occupy the carrier of a virtual thread.
            worker = Threads.startPlatform("defragment", this::defragment);
        }
        return State.FRAGMENTED;
    }

    private boolean isDue() {
        long now = nanoTime.getAsLong();
        if (!isEnabled || now - nextAttemptNanos < 0) {
            return false;
        }
        DatabaseFile.Usage usage = file.usage();
        long freeBytes = usage.sizeBytes() - usage.inUseBytes();
        if (freeBytes < Math.max(MIN_FREE_BYTES, usage.inUseBytes()) || usage.isCompacting()) {
            return false;
        }
        boolean fits = usage.inUseBytes() <= usage.spareBytes();
        if (!fits && now - nextWarningNanos >= 0) {
            nextWarningNanos = now + PAUSE.toNanos();
            LOG.atWarn()
                    .addKeyValue("needed-bytes", usage.inUseBytes())
                    .addKeyValue("spare-bytes", usage.spareBytes())
                    .log("not enough disk space to defragment the database");
        }
        return fits;
    }

    private void defragment() {
        long begun = nanoTime.getAsLong();
        try {
            long before = file.usage().sizeBytes();
            file.defragment();
            long after = file.usage().sizeBytes();
            reclaimedBytes.addAndGet(Math.max(0, before - after));
            successes.incrementAndGet();
            LOG.atInfo()
                    .addKeyValue("bytes-before", before)
                    .addKeyValue("bytes-after", after)
                    .addKeyValue(
                            "millis",
                            Duration.ofNanos(nanoTime.getAsLong() - begun).toMillis())
                    .log("defragmented the database");
        } catch (StoreException.Occupied e) {
            // Nothing was written, so the attempt does not count.
            LOG.atDebug().addKeyValue("reason", e.getMessage()).log("postponed the defragmentation");
            return;
        } catch (RuntimeException e) {
            failures.incrementAndGet();
            LOG.atWarn().setCause(e).log("failed to defragment the database; retrying in a day");
        }
        nextAttemptNanos = begun + PAUSE.toNanos();
    }

    public long successes() {
        return successes.get();
    }

    public long failures() {
        return failures.get();
    }

    public long reclaimedBytes() {
        return reclaimedBytes.get();
    }

    /** Waits a limited time for a running defragmentation. */
    void awaitWorker() {
        Thread running;
        synchronized (this) {
            running = worker;
        }
        try {
            if (running != null && !running.join(STOP_TIMEOUT)) {
                LOG.atWarn().log("a defragmentation is still in progress at shutdown; the next start cleans it up");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        isEnabled = false;
        awaitWorker();
    }
}
