package io.kvorum.engine.request;

import io.kvorum.engine.state.CurrentReplica;
import io.kvorum.model.task.Threads;
import io.kvorum.mvcc.Alarm;
import io.kvorum.mvcc.Command;
import io.kvorum.raft.MemberId;
import io.kvorum.store.StoreException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the space quota. Any member that exceeds it raises the cluster-wide NOSPACE alarm, regardless of which member received the
 * write. Thread-safe.
 */
public final class Quota {
    private static final Logger logger = LoggerFactory.getLogger(Quota.class);

    private final long quotaBytes;
    private final CurrentReplica currentReplica;
    private final Proposer proposer;
    private final MemberId self;
    private final AtomicBoolean raising = new AtomicBoolean();

    public Quota(long quotaBytes, CurrentReplica currentReplica, Proposer proposer, MemberId self) {
        this.quotaBytes = quotaBytes;
        this.currentReplica = currentReplica;
        this.proposer = proposer;
        this.self = self;
    }

    /** @throws StoreException.Full if the quota is exceeded; the alarm is then raised */
    public void rejectWhenFull() {
        long used = currentReplica.get().sizeInUseBytes();
        if (used >= quotaBytes) {
            Alarm alarm = new Alarm(self.value(), Alarm.Kind.NO_SPACE);
            if (!currentReplica.get().mvcc().alarms().contains(alarm)) {
                proposer.propose(new Command.ChangeAlarm(alarm, true), null);
            }
            throw new StoreException.Full(used, quotaBytes);
        }
    }

    /** Checks the quota after any applied write that adds data. Does not block. */
    public void grew() {
        if (currentReplica.get().sizeInUseBytes() < quotaBytes || isAlarmOn() || !raising.compareAndSet(false, true)) {
            return;
        }
        Threads.start("quota-alarm", () -> {
            try {
                proposer.propose(new Command.ChangeAlarm(new Alarm(self.value(), Alarm.Kind.NO_SPACE), true), null);
                logger.atError()
                        .addKeyValue("quota-bytes", quotaBytes)
                        .log("database space exceeded; delete unneeded objects or raise the quota");
            } catch (StoreException e) {
                logger.atDebug().setCause(e).log("failed to raise the NOSPACE alarm; the next write retries");
            } finally {
                raising.set(false);
            }
        });
    }

    private boolean isAlarmOn() {
        return currentReplica.get().mvcc().alarms().stream().anyMatch(alarm -> alarm.kind() == Alarm.Kind.NO_SPACE);
    }

    /** @throws StoreException.Corrupt if the members' data is known to differ */
    public void rejectWhenCorrupt() {
        for (Alarm alarm : currentReplica.get().mvcc().alarms()) {
            if (alarm.kind() == Alarm.Kind.CORRUPT) {
                throw new StoreException.Corrupt();
            }
        }
    }
}
