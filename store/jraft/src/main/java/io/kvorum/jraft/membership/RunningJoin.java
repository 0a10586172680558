package io.kvorum.jraft.membership;

import io.kvorum.jraft.transfer.IncomingState;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.raft.Join;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the progress of a joining member, and logs the index that it has applied. Thread-safe. */
public final class RunningJoin implements Join {
    private static final Logger LOG = LoggerFactory.getLogger(RunningJoin.class);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(15);

    private final PeerDiscovery discovery;
    private final IncomingState incoming;
    private final LongSupplier appliedIndex;
    private final BooleanSupplier isBusy;
    private final AtomicLong busySamples = new AtomicLong();
    private final BackgroundTask task;
    private long loggedIndex;

    /**
     * @param appliedIndex JRaft's index, which also advances over the entries that a received state already contains
     * @param isBusy true during a call to the state machine, which reports no progress while it loads a state
     */
    public RunningJoin(
            PeerDiscovery discovery, IncomingState incoming, LongSupplier appliedIndex, BooleanSupplier isBusy) {
        this.discovery = discovery;
        this.incoming = incoming;
        this.appliedIndex = appliedIndex;
        this.isBusy = isBusy;
        this.loggedIndex = appliedIndex.getAsLong();
        discovery.setJoining(true);
        this.task = BackgroundTask.named("join-progress")
                .after(LOG_INTERVAL)
                .every(LOG_INTERVAL)
                .start(this::log);
    }

    @Override
    public long progress() {
        return incoming.steps() + appliedIndex.getAsLong() + busySamples.addAndGet(isBusy.getAsBoolean() ? 1 : 0);
    }

    private void log() {
        long index = appliedIndex.getAsLong();
        if (index != loggedIndex) {
            loggedIndex = index;
            LOG.atInfo().addKeyValue("index", index).log("catching up with the leader's log");
        }
    }

    @Override
    public void close() {
        task.cancel();
        discovery.setJoining(false);
    }
}
