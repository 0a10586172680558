package io.kvorum.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.kvorum.files.Directories;
import io.kvorum.jraft.storage.LogEntryCodec;
import io.kvorum.jraft.storage.MembershipHistory;
import io.kvorum.jraft.transfer.StateFiles;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.model.Bytes;
import io.kvorum.model.Invariant;
import io.kvorum.model.task.Threads;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the entries that JRaft commits to the state machine in batches, each exactly once, also across restarts and loaded snapshots.
 * JRaft calls it from one thread, and a timer checks the membership; a lock serializes the calls to the state machine.
 */
final class StateMachineDriver extends StateMachineAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(StateMachineDriver.class);

    /** Receives the applier's events; must not block. */
    interface Listener {
        void leadershipChanged(Leadership leadership);

        /** JRaft's name for the leader; null while there is none. */
        void leaderIs(com.alipay.sofa.jraft.entity.@Nullable PeerId leader);

        /** Also called for a leader that has not committed an entry, and was therefore never reported. */
        void steppedDown();

        void appliedUpTo(long index);

        void membersSeen();

        void broken(String reason);
    }

    private final MemberId self;
    private final StateMachine machine;
    private final JRaftLogConfig.Limits limits;
    private final MembershipHistory memberships;
    private final Listener listener;
    /** Held during each call to the state machine, however long it takes. */
    private final ReentrantLock calls = new ReentrantLock();

    private final AtomicBoolean failed = new AtomicBoolean();
    private volatile LogPosition applied;
    private final AtomicLong passedBytes = new AtomicLong();
    private List<Member> members = List.of();
    private long lastTerm;

    StateMachineDriver(
            MemberId self,
            StateMachine machine,
            JRaftLogConfig.Limits limits,
            MembershipHistory memberships,
            Listener listener) {
        this.self = self;
        this.machine = machine;
        this.limits = limits;
        this.memberships = memberships;
        this.listener = listener;
        this.applied = machine.applied();
    }

    LogPosition applied() {
        return applied;
    }

    /** Returns true during a call to the state machine. */
    boolean isBusy() {
        return calls.isLocked();
    }

    /** The bytes of all entries since the start, including those that the state already had. */
    long passedBytes() {
        return passedBytes.get();
    }

    @Override
    public void onApply(Iterator entries) {
        calls.lock();
        try {
            applyAll(entries);
        } catch (RuntimeException | Error e) {
            fail("the state machine failed after entry %d".formatted(applied.index()), e);
            throw e;
        } finally {
            calls.unlock();
        }
        listener.appliedUpTo(applied.index());
    }

    private void applyAll(Iterator entries) {
        var batch = new Batch();
        while (entries.hasNext()) {
            batch.add(entries);
            entries.next();
            if (batch.isFull()) {
                batch.apply();
            }
        }
        batch.apply();
    }

    /** Entries to apply, with the callbacks that wait for them. */
    private final class Batch {
        private final List<StateMachine.Committed> committed = new ArrayList<>();
        private final List<Closure> waiting = new ArrayList<>();
        private long bytes;

        void add(Iterator entries) {
            var position = new LogPosition(entries.getTerm(), entries.getIndex());
            passedBytes.addAndGet(entries.getData().remaining());
            if (entries.done() != null) {
                waiting.add(entries.done());
            }
            if (position.index() <= applied.index()) {
                Invariant.check(
                        position.term() <= applied.term(),
                        "cannot apply entry %s because the state machine is already at %s: the Raft log does not match "
                                + "the state",
                        position,
                        applied);
                return;
            }
            Bytes entry = Bytes.copyOf(entries.getData());
            committed.add(new StateMachine.Committed(position, entry));
            bytes += entry.length();
        }

        boolean isFull() {
            return committed.size() >= limits.batchEntries() || bytes >= limits.batchBytes();
        }

        void apply() {
            if (!committed.isEmpty()) {
                machine.apply(List.copyOf(committed));
                applied = committed.getLast().position();
            }
            waiting.forEach(done -> done.run(Status.OK()));
            committed.clear();
            waiting.clear();
            bytes = 0;
        }
    }

    @Override
    public void onLeaderStart(long term) {
        listener.leaderIs(null);
        tell(new Leadership(term, self, true));
    }

    @Override
    public void onLeaderStop(Status status) {
        listener.steppedDown();
        tell(new Leadership(lastTerm, null, false));
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        listener.leaderIs(context.getLeaderId());
        tell(new Leadership(context.getTerm(), PeerName.id(context.getLeaderId()), false));
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        listener.leaderIs(null);
        tell(new Leadership(context.getTerm(), null, false));
    }

    private void tell(Leadership leadership) {
        calls.lock();
        try {
            lastTerm = leadership.term();
            listener.leadershipChanged(leadership);
            machine.leadershipChanged(leadership);
        } finally {
            calls.unlock();
        }
    }

    /** Reports the members at the index to the state machine if they changed. Does nothing while the state machine is busy. */
    List<Member> showMembers(long appliedIndex) {
        if (calls.tryLock()) {
            try {
                List<Member> now = memberships.at(appliedIndex).orElse(members);
                if (!now.equals(members)) {
                    members = now;
                    machine.membersChanged(now);
                }
                return now;
            } finally {
                calls.unlock();
            }
        }
        return memberships.at(appliedIndex).orElse(List.of());
    }

    /**
     * Saves only a marker file instead of the state; see {@code SnapshotDirectory}. JRaft truncates the log before the marker's
     * position, so the marker is written only after the state machine has persisted those entries. Entries continue to be applied in the
     * meantime.
     */
    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        Threads.startPlatform("snapshot-mark", () -> done.run(mark(writer)));
    }

    private Status mark(SnapshotWriter writer) {
        long index = applied.index();
        try {
            long persisted = machine.persist().index();
            Invariant.check(persisted >= index, "the state machine persisted %d of %d entries", persisted, index);
            StateFiles.writeMark(Path.of(writer.getPath()));
            writer.addFile(StateFiles.MARK);
            return Status.OK();
        } catch (IOException | RuntimeException e) {
            // Not EIO, which would stop this member. The only effect is that the log is not truncated yet.
            return new Status(RaftError.EBUSY, "could not write the snapshot marker file: %s", e);
        }
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        SnapshotMeta meta = reader.load();
        Path directory = Path.of(reader.getPath());
        calls.lock();
        try {
            if (applied.index() < meta.getLastIncludedIndex()) {
                load(directory, meta);
            }
            noteMembers(meta);
        } catch (IOException | RuntimeException e) {
            fail("could not load the snapshot in " + directory, e);
            return false;
        } finally {
            calls.unlock();
        }
        listener.membersSeen();
        listener.appliedUpTo(applied.index());
        return true;
    }

    private void load(Path directory, SnapshotMeta meta) throws IOException {
        machine.loadSnapshot(StateFiles.state(directory));
        LogPosition position = machine.applied();
        if (position.index() < meta.getLastIncludedIndex()) {
            throw new MemberDamaged(directory, "its state ends with entry " + position.index());
        }
        applied = position;
        Directories.delete(StateFiles.state(directory));
        LOG.atInfo().addKeyValue("position", position).log("loaded a snapshot from another member");
    }

    void noteMembers(SnapshotMeta meta) {
        if (meta.getOldPeersCount() == 0) {
            var peers = meta.getPeersList().stream().map(LogEntryCodec::parsed).toList();
            var learners =
                    meta.getLearnersList().stream().map(LogEntryCodec::parsed).toList();
            memberships.note(meta.getLastIncludedIndex(), new Configuration(peers, learners));
        }
    }

    @Override
    public void onError(RaftException error) {
        fail("the Raft log stopped: " + error.getStatus().getErrorMsg(), error);
    }

    void fail(String reason, Throwable cause) {
        if (failed.compareAndSet(false, true)) {
            listener.broken(reason + ": " + cause.getMessage());
            machine.failed(reason, cause);
        }
    }
}
