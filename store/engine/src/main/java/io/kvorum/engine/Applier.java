package io.kvorum.engine;

import io.kvorum.engine.lease.LeaseExpiry;
import io.kvorum.engine.request.AppliedIndex;
import io.kvorum.engine.request.Quorum;
import io.kvorum.engine.request.Quota;
import io.kvorum.engine.request.Waiters;
import io.kvorum.engine.state.CurrentReplica;
import io.kvorum.engine.state.Health;
import io.kvorum.engine.state.Replica;
import io.kvorum.engine.watch.RevisionEvents;
import io.kvorum.engine.watch.WatchHub;
import io.kvorum.mvcc.Applied;
import io.kvorum.mvcc.Command;
import io.kvorum.mvcc.Lease;
import io.kvorum.mvcc.MemberRecord;
import io.kvorum.mvcc.Outcome;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.StateMachine;
import io.kvorum.store.Fence;
import io.kvorum.store.LeadershipListeners;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft state machine: applies committed entries in memory. Responses and events are sent immediately, because the entries are
 * already durable on a quorum. The {@link Committer} writes them to the database file later. Called by the Raft log's threads.
 */
final class Applier implements StateMachine {
    private static final Logger log = LoggerFactory.getLogger(Applier.class);

    /** The same threshold as etcd's. */
    static final Duration SLOW = Duration.ofMillis(100);

    private final LongAdder slowApplies = new LongAdder();
    private final CurrentReplica currentReplica;
    private final Parts parts;

    Applier(CurrentReplica currentReplica, Parts parts) {
        this.currentReplica = currentReplica;
        this.parts = parts;
    }

    /** The components that are notified of applied entries. */
    record Parts(
            Waiters waiters,
            Committer committer,
            WatchHub hub,
            AppliedIndex appliedIndex,
            Health health,
            Quorum quorum,
            LeadershipListeners leadershipListeners,
            Sweeper sweeper,
            LeaseExpiry leaseClock,
            AuthTokens tokens,
            Quota quota,
            Consumer<MemberDamaged> damaged) {}

    @Override
    public LogPosition applied() {
        return currentReplica.get().durable();
    }

    long slowApplies() {
        return slowApplies.sum();
    }

    @Override
    public LogPosition persist() {
        return parts.committer().flush();
    }

    @Override
    public void apply(List<Committed> batch) {
        Replica replica = currentReplica.get();
        try {
            int done = 0;
            while (done < batch.size()) {
                long begun = System.nanoTime();
                done = applySome(batch, done, replica);
                if (System.nanoTime() - begun > SLOW.toNanos()) {
                    slowApplies.increment();
                }
            }
        } catch (RuntimeException | Error e) {
            failed("failed to apply entries", e);
            throw e;
        }
    }

    /** Returns the total number of entries of the batch that are applied after this call. */
    private int applySome(List<Committed> batch, int from, Replica replica) {
        parts.committer().makeSpace(replica);
        AppliedBatch[] applied = new AppliedBatch[1];
        replica.write(writer -> {
            applied[0] = new AppliedBatch(batch, from, writer, parts.waiters(), writer::apply);
            applied[0].apply();
            writer.publish();
            if (writer.hasToSweep()) {
                parts.sweeper().wake();
            }
        });
        publish(applied[0].results(), replica);
        if (applied[0].hasChanged()) {
            parts.committer().changed(replica, applied[0]::hasOnlyHeartbeats);
        }
        return applied[0].next();
    }

    private void publish(List<AppliedBatch.Result> results, Replica replica) {
        List<RevisionEvents> pages = new ArrayList<>();
        for (AppliedBatch.Result result : results) {
            Applied applied = result.applied();
            if (applied != null && !applied.events().isEmpty()) {
                pages.add(new RevisionEvents(applied.revision(), applied.events()));
            }
            if (applied != null) {
                tell(result.entry().command(), applied.outcome());
            }
        }
        parts.hub().publish(pages);
        parts.appliedIndex().moveTo(replica.applied().index());
        for (AppliedBatch.Result result : results) {
            parts.waiters().answer(result.entry().id(), result.result());
        }
    }

    private void tell(Command command, Outcome outcome) {
        if (outcome instanceof Outcome.Rejected) {
            return;
        }
        switch (command) {
            case Command.Transact transact -> {
                if (transact.txn().puts()) {
                    parts.quota().grew();
                }
            }
            case Command.Compact ignored -> {}
            case Command.LeaseGrant grant -> {
                parts.leaseClock().granted(grant.id(), grant.ttlSeconds());
                parts.quota().grew();
            }
            case Command.LeaseRevoke revoke -> parts.leaseClock().revoked(revoke.id());
            case Command.LeaseExpire expire -> {
                if (outcome instanceof Outcome.LeaseRevoked) {
                    parts.leaseClock().revoked(expire.id());
                }
            }
            case Command.LeaseCheckpoint checkpoint -> tellCheckpoint(checkpoint);
            case Command.LeaseProbe probe -> parts.leaseClock().probed(probe.id());
            case Command.ChangeAlarm ignored -> {}
            case Command.DescribeMember ignored -> {}
            case Command.ForgetMember ignored -> {}
            case Command.RaiseClusterVersion ignored -> {}
            case Command.ChangeAuth change -> parts.tokens().changed(change.change());
            case Command.Authorized authorized -> tell(authorized.command(), outcome);
        }
    }

    private void tellCheckpoint(Command.LeaseCheckpoint checkpoint) {
        Lease lease = currentReplica.get().lease(checkpoint.id());
        if (lease != null) {
            parts.leaseClock().checkpointed(lease);
        }
    }

    @Override
    public void leadershipChanged(Leadership leadership) {
        parts.quorum().heard(leadership);
        parts.leadershipListeners().changed(leadership.isSelf() ? new Fence(leadership.term()) : null);
    }

    @Override
    public void membersChanged(List<Member> members) {
        List<String> described = members.stream()
                .map(each -> "%s at %s%s"
                        .formatted(
                                nameOf(each.id()),
                                each.peerAddress().getHostString(),
                                each.isLearner() ? " (learner)" : ""))
                .toList();
        log.atInfo().addKeyValue("members", described).log("current cluster members");
    }

    @Override
    public String nameOf(MemberId member) {
        return currentReplica.get().mvcc().members().stream()
                .filter(record ->
                        record.id() == member.value() && !record.name().isEmpty())
                .map(MemberRecord::name)
                .findFirst()
                .orElseGet(member::toString);
    }

    @Override
    public long stateBytes() {
        return currentReplica.get().sizeInUseBytes();
    }

    @Override
    public LogPosition saveSnapshot(Path directory) {
        parts.committer().flush();
        return currentReplica.save(directory);
    }

    @Override
    public void loadSnapshot(Path directory) {
        try {
            parts.committer().patiently(() -> currentReplica.replace(directory));
        } catch (RuntimeException | Error e) {
            failed("failed to load a snapshot", e);
            throw e;
        }
        parts.hub().restart();
        parts.appliedIndex().moveTo(applied().index());
        parts.sweeper().wake();
        // Entries covered by the snapshot are never applied here, so their waiters would never be notified.
        parts.waiters().loseAll("the state was replaced by a snapshot from another member");
    }

    @Override
    public void failed(String reason, Throwable cause) {
        if (!parts.health().isStopped()) {
            log.atError().setCause(cause).addKeyValue("reason", reason).log("the datastore stopped serving requests");
        }
        MemberDamaged.in(cause).ifPresent(parts.damaged());
        parts.health().stop(reason + ": " + cause.getMessage());
        parts.waiters().loseAll(reason);
        parts.appliedIndex().stop();
        parts.hub().stop();
    }
}
