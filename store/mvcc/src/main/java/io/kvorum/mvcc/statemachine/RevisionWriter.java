package io.kvorum.mvcc.statemachine;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Event;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.mvcc.storage.Changes;
import io.kvorum.mvcc.storage.RecordCodec;
import io.kvorum.mvcc.storage.RevisionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes the changes of one new revision. Single-use and not thread-safe. */
final class RevisionWriter {
    private final KeyIndex index;
    private final LeaseTable leases;
    private final Changes changes;
    private final RangeReader reader;
    private final long before;
    private final boolean isAwaited;
    private final ReadBudget budget = new ReadBudget();
    private final List<Event> events = new ArrayList<>();

    /** @param isAwaited whether a caller needs the results of the operations */
    RevisionWriter(KeyIndex index, LeaseTable leases, Changes changes, long before, boolean isAwaited) {
        this.index = index;
        this.leases = leases;
        this.changes = changes;
        this.reader = new RangeReader(index, changes::recordAt);
        this.before = before;
        this.isAwaited = isAwaited;
    }

    /** Runs the operations of the previously selected branch. */
    OperationResult.OfTxn run(TxnPath path) {
        List<OperationResult> answers = new ArrayList<>();
        int nested = 0;
        for (Operation operation : path.branch()) {
            answers.add(
                    switch (operation) {
                        case Operation.Put put -> put(put);
                        case Operation.DeleteRange delete -> delete(delete);
                        case Operation.Range range -> read(range);
                        case Operation.Txn ignored -> run(path.nested().get(nested++));
                    });
        }
        return new OperationResult.OfTxn(path.succeeds(), answers);
    }

    /** Reads a range. A range without an explicit revision sees the transaction's earlier writes. */
    private OperationResult.OfRange read(Operation.Range range) {
        long at = range.at().equals(Revision.ZERO) ? Long.MAX_VALUE : range.at().value();
        OperationResult.OfRange answer = forResponse(() -> reader.read(range, at, budget));
        return answer == null ? new OperationResult.OfRange(List.of(), 0, false) : answer;
    }

    /**
     * Reads data that only the response needs. Returns null if no caller waits for the response or the response is too large. Writes
     * never depend on this data, because only one member builds the response.
     */
    private <T> @Nullable T forResponse(Supplier<@Nullable T> read) {
        try {
            return isAwaited && !budget.isExceeded() ? read.get() : null;
        } catch (ReadBudget.Exceeded e) {
            return null;
        }
    }

    private @Nullable KeyValue previousForResponse(Key key) {
        return forResponse(() -> {
            KeyValue previous = newest(key, index.history(key));
            return previous == null ? null : budget.charge(previous);
        });
    }

    /** Returns true if parts of the response were omitted. */
    boolean isResponseTooLarge() {
        return budget.isExceeded();
    }

    private OperationResult.OfPut put(Operation.Put put) {
        Key key = put.key();
        boolean wantsPrevious = put.wantsPrevious() && isAwaited;
        KeyValue previous =
                put.keepsValue() ? newest(key, index.history(key)) : wantsPrevious ? previousForResponse(key) : null;
        Bytes value = put.keepsValue() && previous != null ? previous.value() : put.value();
        LeaseId lease = put.keepsLease() ? leases.of(key) : put.lease();
        RevisionKey at = nextPlace();
        KeyHistory after = index.put(key, at);
        KeyValue now = new KeyValue(
                key, value, new Revision(after.created()), new Revision(at.main()), after.version(), lease);
        changes.record(at.ofValue(), RecordCodec.encode(now));
        leases.attach(lease.equals(LeaseId.NONE) ? key : ownCopy(key), lease);
        events.add(new Event(Event.Type.PUT, now, previous));
        return new OperationResult.OfPut(wantsPrevious ? previous : null);
    }

    private OperationResult.OfDelete delete(Operation.DeleteRange delete) {
        List<KeyValue> previous = new ArrayList<>();
        long deleted = 0;
        for (Key key : aliveIn(delete.range())) {
            KeyValue before = delete(key, delete.wantsPrevious() && isAwaited);
            if (before != null) {
                previous.add(before);
            }
            deleted++;
        }
        return new OperationResult.OfDelete(deleted, previous);
    }

    private List<Key> aliveIn(KeyRange range) {
        List<Key> alive = new ArrayList<>();
        for (Map.Entry<Key, KeyHistory> entry : index.in(range).entrySet()) {
            if (entry.getValue().isAlive()) {
                alive.add(entry.getKey());
            }
        }
        return alive;
    }

    /** Deletes the keys of a revoked lease, in order. */
    void deleteAll(List<Key> keys) {
        for (Key key : keys) {
            if (index.history(key).isAlive()) {
                delete(key, false);
            }
        }
    }

    private @Nullable KeyValue delete(Key key, boolean wantsPrevious) {
        KeyValue previous = wantsPrevious ? previousForResponse(key) : null;
        RevisionKey at = nextPlace();
        KeyValue tombstone = tombstone(key, at.main());
        changes.record(at.ofTombstone(), RecordCodec.encode(tombstone(key, 0)));
        index.delete(key, at);
        leases.attach(key, LeaseId.NONE);
        events.add(new Event(Event.Type.DELETE, tombstone, previous));
        return previous;
    }

    static KeyValue tombstone(Key key, long modified) {
        return new KeyValue(key, Bytes.EMPTY, Revision.ZERO, new Revision(modified), 0, LeaseId.NONE);
    }

    private @Nullable KeyValue newest(Key key, KeyHistory history) {
        return history.isAlive() ? reader.item(key, history.revision(history.aliveAt(Long.MAX_VALUE))) : null;
    }

    private RevisionKey nextPlace() {
        return new RevisionKey(before + 1, events.size());
    }

    /** Returns the resulting revision, which is new only if something changed. */
    long revision() {
        return events.isEmpty() ? before : before + 1;
    }

    List<Event> events() {
        return events;
    }

    /** Copies the key, so that it does not retain the request from which it was sliced. */
    static Key ownCopy(Key key) {
        return new Key(Bytes.wrap(key.bytes().toByteArray()));
    }
}
