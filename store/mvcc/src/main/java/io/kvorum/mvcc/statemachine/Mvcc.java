package io.kvorum.mvcc.statemachine;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Alarm;
import io.kvorum.mvcc.Applied;
import io.kvorum.mvcc.Command;
import io.kvorum.mvcc.Lease;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.MemberRecord;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.mvcc.Outcome;
import io.kvorum.mvcc.auth.AuthProblem;
import io.kvorum.mvcc.auth.AuthState;
import io.kvorum.mvcc.storage.Changes;
import io.kvorum.mvcc.storage.StoredState;
import io.kvorum.mvcc.storage.Table;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The MVCC state machine: applies commands and creates revisions. Deterministic, without clock or disk. One thread writes; readers on
 * any thread use {@link #reader()}.
 */
public final class Mvcc {
    /** A new store is at revision 1, as in etcd. */
    private static final long FIRST_REVISION = 1;

    static final Bytes COMPACTED = Bytes.utf8("compacted");
    static final Bytes SWEPT = Bytes.utf8("swept");
    private static final Bytes CLUSTER_VERSION = Bytes.utf8("cluster-version");

    private final KeyIndex index;
    private final LeaseTable leases;
    private final CompactionSweep sweep;
    private final AlarmTable alarms;
    private final MemberTable members;
    private final AuthTable auth;
    private long revision;
    private volatile long compacted;
    private volatile long clusterVersion;

    private Mvcc(StateLoader restored, StoredState disk, long compacted) {
        this.index = restored.index();
        this.leases = restored.leases();
        this.sweep = new CompactionSweep(index);
        this.alarms = new AlarmTable(disk);
        this.members = new MemberTable(disk);
        this.auth = new AuthTable(disk);
        this.revision = Math.max(Math.max(FIRST_REVISION, compacted), restored.newest());
        this.compacted = compacted;
        this.clusterVersion = number(disk.read(Table.META, CLUSTER_VERSION));
    }

    /** Rebuilds the state machine from one scan of the disk. */
    public static Mvcc restore(StoredState disk) {
        Mvcc mvcc = new Mvcc(new StateLoader(disk), disk, number(disk.read(Table.META, COMPACTED)));
        if (number(disk.read(Table.META, SWEPT)) < mvcc.compacted) {
            mvcc.sweep.aimAt(mvcc.compacted);
        }
        return mvcc;
    }

    /** The entries of {@link Table#META} that store the scheduled and the finished compaction revision. */
    public static Map<Bytes, Bytes> compactionFacts(Revision compacted, Revision swept) {
        Map<Bytes, Bytes> facts = new TreeMap<>();
        facts.put(COMPACTED, number(compacted.value()));
        facts.put(SWEPT, number(swept.value()));
        return facts;
    }

    /** The revision of the last requested compaction; {@link Revision#ZERO} if there was none. */
    public static Revision compactedIn(StoredState disk) {
        return new Revision(number(disk.read(Table.META, COMPACTED)));
    }

    /** The revision up to which compacted history is deleted from disk; {@link Revision#ZERO} if there is none. */
    public static Revision sweptIn(StoredState disk) {
        return new Revision(number(disk.read(Table.META, SWEPT)));
    }

    /** Applies a command, and adds its disk writes to the changes. */
    public Applied apply(Command command, Changes changes) {
        return apply(command, changes, true);
    }

    /**
     * Like {@link #apply(Command, Changes)}.
     *
     * @param isAwaited false if no caller needs the response; reads for the response are then skipped, because they may not fit in
     *     memory
     */
    public Applied apply(Command command, Changes changes, boolean isAwaited) {
        Outcome.Rejected rejected = alarms.rejection(command);
        return rejected == null ? carryOut(command, changes, isAwaited) : unchanged(rejected);
    }

    private Applied carryOut(Command command, Changes changes, boolean isAwaited) {
        return switch (command) {
            case Command.Transact transact -> transact(transact, changes, isAwaited);
            case Command.Compact compact -> compact(compact.revision(), changes);
            case Command.LeaseGrant grant -> grant(grant, changes);
            case Command.LeaseRevoke revoke -> revoke(revoke.id(), changes);
            case Command.LeaseExpire expire -> expire(expire, changes);
            case Command.LeaseCheckpoint checkpoint -> checkpoint(checkpoint, changes);
            case Command.LeaseProbe ignored -> unchanged(new Outcome.Changed());
            case Command.ChangeAlarm alarm -> unchanged(alarms.change(alarm, changes));
            case Command.DescribeMember describe -> unchanged(members.describe(describe.member(), changes));
            case Command.ForgetMember forget -> unchanged(members.forget(forget.id(), changes));
            case Command.RaiseClusterVersion raise -> raiseClusterVersion(raise.version(), changes);
            case Command.ChangeAuth change -> unchanged(auth.change(change.change(), changes));
            case Command.Authorized authorized -> authorized(authorized, changes, isAwaited);
        };
    }

    /**
     * Applies a command if the auth revision is unchanged. As in etcd, a caller that was authorized at an older auth revision must be
     * authorized again.
     */
    private Applied authorized(Command.Authorized authorized, Changes changes, boolean isAwaited) {
        AuthState now = auth.state();
        return now.isEnabled() && now.revision() != authorized.authRevision()
                ? unchanged(new Outcome.AuthRejected(AuthProblem.OLD_REVISION))
                : apply(authorized.command(), changes, isAwaited);
    }

    private Applied transact(Command.Transact command, Changes changes, boolean isAwaited) {
        Operation.Txn txn = command.txn();
        RangeReader state = new RangeReader(index, changes::recordAt);
        TxnPath path = TxnPath.decide(txn, index, state, leases);
        Outcome.@Nullable Rejected rejected = command.rules()
                .violation(txn)
                .<Outcome.Rejected>map(Outcome.Malformed::new)
                .orElse(null);
        if (rejected == null) {
            rejected = rejection(path);
        }
        if (rejected != null) {
            return unchanged(rejected);
        }
        RevisionWriter writer = new RevisionWriter(index, leases, changes, revision, isAwaited);
        OperationResult.OfTxn answer = writer.run(path);
        return advance(
                writer, writer.isResponseTooLarge() ? new Outcome.ResponseTooLarge() : new Outcome.Transacted(answer));
    }

    /**
     * Returns the reason to reject the transaction, or null. Validates all selected branches before any write, so that the transaction
     * is atomic.
     */
    private Outcome.@Nullable Rejected rejection(TxnPath path) {
        int nested = 0;
        for (Operation operation : path.branch()) {
            Outcome.Rejected rejected = switch (operation) {
                case Operation.Put put -> rejection(put);
                case Operation.Range range -> rejection(range.at().value());
                case Operation.DeleteRange ignored -> null;
                case Operation.Txn ignored -> rejection(path.nested().get(nested++));
            };
            if (rejected != null) {
                return rejected;
            }
        }
        return null;
    }

    private Outcome.@Nullable Rejected rejection(Operation.Put put) {
        if (!put.lease().equals(LeaseId.NONE) && !leases.has(put.lease())) {
            return new Outcome.LeaseMissing(put.lease());
        }
        if ((put.keepsValue() || put.keepsLease()) && !index.history(put.key()).isAlive()) {
            return new Outcome.Malformed("key not found");
        }
        return null;
    }

    private Outcome.@Nullable Rejected rejection(long at) {
        if (at > revision) {
            return new Outcome.RevisionInFuture(new Revision(at), new Revision(revision));
        }
        return at != 0 && at < compacted ? new Outcome.RevisionCompacted(new Revision(compacted)) : null;
    }

    private Applied compact(Revision to, Changes changes) {
        if (to.value() <= compacted) {
            return unchanged(new Outcome.RevisionCompacted(new Revision(compacted)));
        }
        if (to.value() > revision) {
            return unchanged(new Outcome.RevisionInFuture(to, new Revision(revision)));
        }
        compacted = to.value();
        changes.put(Table.META, COMPACTED, number(compacted));
        sweep.aimAt(compacted);
        return unchanged(new Outcome.Compacted());
    }

    private Applied grant(Command.LeaseGrant grant, Changes changes) {
        if (leases.has(grant.id())) {
            return unchanged(new Outcome.LeaseExists(grant.id()));
        }
        Lease lease = new Lease(grant.id(), grant.ttlSeconds(), 0);
        leases.write(lease, changes);
        return unchanged(new Outcome.LeaseGranted(lease));
    }

    private Applied revoke(LeaseId id, Changes changes) {
        if (!leases.has(id)) {
            return unchanged(new Outcome.LeaseMissing(id));
        }
        RevisionWriter writer = new RevisionWriter(index, leases, changes, revision, false);
        writer.deleteAll(leases.keys(id));
        leases.remove(id, changes);
        return advance(writer, new Outcome.LeaseRevoked());
    }

    private Applied expire(Command.LeaseExpire expire, Changes changes) {
        Lease lease = leases.lease(expire.id());
        boolean isRenewed = lease != null && lease.renewals() != expire.renewals();
        return isRenewed ? unchanged(new Outcome.LeaseKept()) : revoke(expire.id(), changes);
    }

    private Applied checkpoint(Command.LeaseCheckpoint checkpoint, Changes changes) {
        Lease lease = leases.lease(checkpoint.id());
        if (lease == null) {
            return unchanged(new Outcome.LeaseMissing(checkpoint.id()));
        }
        leases.write(lease.checkpointed(checkpoint.remainingSeconds()), changes);
        return unchanged(new Outcome.LeaseCheckpointed());
    }

    private Applied raiseClusterVersion(long version, Changes changes) {
        if (version > clusterVersion) {
            clusterVersion = version;
            changes.put(Table.META, CLUSTER_VERSION, number(version));
        }
        return unchanged(new Outcome.Changed());
    }

    private Applied unchanged(Outcome outcome) {
        return new Applied(new Revision(revision), outcome, List.of());
    }

    private Applied advance(RevisionWriter writer, Outcome outcome) {
        revision = writer.revision();
        return new Applied(new Revision(revision), outcome, writer.events());
    }

    /** Returns true if compacted history is waiting for {@link #sweep}. */
    public boolean hasToSweep() {
        return sweep.hasWork();
    }

    /** Deletes a bounded amount of compacted history from the index and the disk. */
    public void sweep(Changes changes, int maxEntries) {
        sweep.step(changes, maxEntries);
    }

    public Revision revision() {
        return new Revision(revision);
    }

    /** Returns the revision of the last requested compaction. Thread-safe. */
    public Revision compacted() {
        return new Revision(compacted);
    }

    /** Returns the cluster version, or 0 until a version is recorded. Thread-safe. */
    public long clusterVersion() {
        return clusterVersion;
    }

    /** Thread-safe. */
    public List<Lease> leases() {
        return leases.all();
    }

    /** Thread-safe. */
    public List<Key> keysOf(LeaseId lease) {
        return leases.keys(lease);
    }

    /** Thread-safe. */
    public @Nullable Lease lease(LeaseId id) {
        return leases.lease(id);
    }

    /** Thread-safe. */
    public List<Alarm> alarms() {
        return alarms.all();
    }

    /** Thread-safe. */
    public List<MemberRecord> members() {
        return members.all();
    }

    /** Thread-safe. */
    public AuthState auth() {
        return auth.state();
    }

    /** Any thread may use the reader, concurrently with the writing thread. */
    public HistoryReader reader() {
        return new HistoryReader(index);
    }

    static Bytes number(long value) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }

    private static long number(@Nullable Bytes bytes) {
        return bytes == null ? 0 : bytes.asReadOnlyBuffer().getLong();
    }

    /** The estimated heap of the key index and the leases. Any thread may call this method. */
    public long indexBytes() {
        return index.heapBytes() + leases.heapBytes();
    }
}
