package io.kvorum.engine;

import io.kvorum.backend.BackendException;
import io.kvorum.backend.ReadView;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.engine.request.IndexLimit;
import io.kvorum.engine.request.Proposer;
import io.kvorum.engine.state.CurrentReplica;
import io.kvorum.engine.state.LayeredState;
import io.kvorum.engine.state.Replica;
import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Alarm;
import io.kvorum.mvcc.Command;
import io.kvorum.mvcc.storage.Table;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.zip.CRC32C;

/** Maintenance operations on a member: hash, defragment, alarms and leadership transfer. Thread-safe; calls block. */
public final class Maintenance {
    /** The time to wait for a snapshot that is being saved. */
    private static final Duration DEFRAGMENT_TIMEOUT = Duration.ofSeconds(30);

    private final CurrentReplica currentReplica;
    private final Proposer proposer;
    private final ReplicatedLog log;
    private final EngineConfig config;
    private final IndexLimit indexLimit;

    Maintenance(CurrentReplica currentReplica, Proposer proposer, ReplicatedLog log, EngineConfig config) {
        this.currentReplica = currentReplica;
        this.proposer = proposer;
        this.log = log;
        this.config = config;
        this.indexLimit = new IndexLimit(
                config.indexBytes(), () -> currentReplica.get().mvcc().indexBytes());
    }

    /** Makes this member's writes wait until the latch opens. Without a leader, they fail at once. */
    public void holdWritesUntil(CountDownLatch permission) {
        proposer.holdUntil(permission);
    }

    /** Rejects all further requests with this reason. The caller then closes the store. */
    public void stopServing(String reason) {
        proposer.stop(reason);
    }

    /** @param revision the last revision to hash; {@link Revision#ZERO} means the newest */
    public HistoryHash hashHistory(Revision revision) {
        Replica replica = currentReplica.get();
        while (true) {
            Revision newest = replica.newest();
            Revision compacted = replica.compacted();
            Revision upTo = revision.equals(Revision.ZERO) ? newest : revision;
            if (newest.isBefore(upTo)) {
                throw new StoreException.FutureRevision(upTo, newest);
            }
            if (!revision.equals(Revision.ZERO) && upTo.isBefore(compacted)) {
                throw new StoreException.Compacted(compacted);
            }
            try (LayeredState state = replica.state(config.requestDeadline())) {
                int hash = replica.reader().hash(upTo, compacted, state);
                if (replica.compacted().equals(compacted)) {
                    return new HistoryHash(hash, newest, upTo, compacted);
                }
            } catch (BackendException.TooManyViews e) {
                throw new StoreException.Busy();
            } catch (BackendException.Closed e) {
                replica = currentReplica.get();
            }
        }
    }

    /** Computes etcd's hash over all tables, in order. It is equal only on members that have removed the same history. */
    public int hashEverything() {
        CRC32C hash = new CRC32C();
        try (ReadView view = currentReplica.get().fileView(config.requestDeadline())) {
            Arrays.stream(Table.values())
                    .map(Table::text)
                    .sorted(Comparator.naturalOrder())
                    .forEach(table -> {
                        hash.update(Bytes.utf8(table).asReadOnlyBuffer());
                        view.scan(table, Bytes.EMPTY, (key, value) -> {
                            hash.update(key.asReadOnlyBuffer());
                            hash.update(value.asReadOnlyBuffer());
                            return true;
                        });
                    });
        } catch (BackendException e) {
            throw new StoreException.Busy();
        }
        return (int) hash.getValue();
    }

    /**
     * Releases the disk space that compaction freed. Reads and writes continue.
     *
     * @throws StoreException.Occupied if a snapshot that is being saved takes too long
     */
    public void defragment() {
        defragment(DEFRAGMENT_TIMEOUT);
    }

    void defragment(Duration timeout) {
        try {
            currentReplica.defragment(timeout);
        } catch (BackendException e) {
            throw new StoreException.Stopped("defragmentation failed: " + e.getMessage());
        }
    }

    public List<Alarm> alarms() {
        return currentReplica.get().mvcc().alarms();
    }

    public void raise(Alarm alarm) {
        raise(alarm, AuthCheck.ANYONE);
    }

    public void raise(Alarm alarm, AuthCheck allowance) {
        proposer.propose(allowance.of(new Command.ChangeAlarm(alarm, true)), null);
    }

    public void end(Alarm alarm) {
        end(alarm, AuthCheck.ANYONE);
    }

    public void end(Alarm alarm, AuthCheck allowance) {
        proposer.propose(allowance.of(new Command.ChangeAlarm(alarm, false)), null);
    }

    public MemberId self() {
        return log.self();
    }

    public IndexLimit indexLimit() {
        return indexLimit;
    }

    public long quotaBytes() {
        return config.quotaBytes();
    }

    /** Transfers leadership to another voter. Works only on the leader. */
    public void moveLeader(MemberId to) {
        if (!log.leadership().isSelf()) {
            throw new StoreException.MembersRejected(
                    StoreException.MembersRejected.Reason.NOT_LEADER, "only the leader can transfer leadership");
        }
        boolean canLead = log.members().stream().anyMatch(member -> member.id().equals(to) && !member.isLearner());
        if (!canLead) {
            throw new StoreException.MembersRejected(
                    StoreException.MembersRejected.Reason.BAD_SUCCESSOR, "member " + to + " is not a voting member");
        }
        if (to.equals(log.self())) {
            return;
        }
        try {
            log.transferLeadership(to, config.requestDeadline());
        } catch (LogUnavailable | IllegalArgumentException e) {
            throw new StoreException.MembersRejected(
                    StoreException.MembersRejected.Reason.UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }

    /**
     * A hash of the history.
     *
     * @param newest the store's revision at that time
     * @param upTo the last revision that the hash covers
     */
    public record HistoryHash(int hash, Revision newest, Revision upTo, Revision compacted) {}
}
