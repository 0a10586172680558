package io.kvorum.sql.table;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.mvcc.TxnRules;
import io.kvorum.mvcc.statemachine.ReadBudget;
import io.kvorum.store.StoreException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one transaction on the table. Unlike in etcd, each row has its own revision, so writing several keys creates several revisions,
 * which become visible atomically. The last of these revisions is assigned to the first write operation and is returned in the response.
 * A caller that writes an object first and other keys after it therefore gets the object's revision, as with etcd. Single-use and not
 * thread-safe.
 */
public final class TxnRun {
    private final PendingRows rows;
    private final long newest;
    private final long compacted;
    private final Map<Key, Long> ids = new HashMap<>();
    private final Map<Key, Row> before = new HashMap<>();
    private final Set<Key> put = new HashSet<>();
    private final List<KeyRange> deleted = new ArrayList<>();
    private final ReadBudget budget = new ReadBudget();

    /** True if a key is both deleted and put, which only an unbounded delete allows. Rows then get IDs in write order. */
    private boolean writesTwice;

    private final List<Row> written = new ArrayList<>();

    /** @param newest the ID of the last row; new rows follow it */
    public TxnRun(PendingRows rows, long newest, long compacted) {
        this.rows = rows;
        this.newest = newest;
        this.compacted = compacted;
    }

    /**
     * The result of the transaction.
     *
     * @param rows the written rows, ordered by ID
     * @param newest the ID of the table's last row afterwards
     */
    public record Done(OperationResult.OfTxn answer, List<Row> rows, long newest) {}

    /** @throws StoreException if the transaction is rejected; nothing is written then */
    public Done run(Operation.Txn txn) throws SQLException {
        TxnRules.ETCD.violation(txn).ifPresent(violation -> {
            throw new StoreException.Invalid(violation);
        });
        Path path = decide(txn);
        List<List<Key>> writes = new ArrayList<>();
        plan(path, writes);
        rejectTwice(isPutIn(deleted.stream().filter(range -> range.end() != null)));
        writesTwice = isPutIn(deleted.stream());
        giveIds(writes);
        OperationResult.OfTxn answer = run(path);
        written.sort((one, other) -> Long.compare(one.id(), other.id()));
        return new Done(answer, written, newest + written.size());
    }

    private boolean isPutIn(Stream<KeyRange> ranges) {
        return ranges.anyMatch(range -> put.stream().anyMatch(range::contains));
    }

    /** The chosen branches, all decided on the state before the first operation runs. */
    private record Path(boolean succeeds, List<Operation> branch, List<Path> nested) {}

    private Path decide(Operation.Txn txn) throws SQLException {
        boolean succeeds = true;
        for (Compare compare : txn.compares()) {
            succeeds = succeeds && holds(compare);
        }
        List<Operation> branch = succeeds ? txn.success() : txn.failure();
        List<Path> nested = new ArrayList<>();
        for (Operation operation : branch) {
            if (operation instanceof Operation.Txn inner) {
                nested.add(decide(inner));
            }
        }
        return new Path(succeeds, branch, nested);
    }

    private boolean holds(Compare compare) throws SQLException {
        KeyRange range = compare.range();
        if (range.isSingle()) {
            Row row = standing(new Key(range.start()));
            return compare.holdsFor(row == null ? null : row.toKeyValue());
        }
        rows.inserted().charge(new Operation.Range(range), KineTable.NEWEST, new ReadBudget());
        List<Row> standing = rows.inserted().standing(range, KineTable.NEWEST, Long.MAX_VALUE);
        return standing.isEmpty()
                ? compare.holdsFor(null)
                : standing.stream().map(Row::toKeyValue).allMatch(compare::holdsFor);
    }

    private @Nullable Row standing(Key key) throws SQLException {
        Row last = last(key);
        return last == null || last.isDeletion() ? null : last;
    }

    /** Returns the key's last row before this transaction. */
    private @Nullable Row last(Key key) throws SQLException {
        if (!before.containsKey(key)) {
            Row row = rows.last(key);
            charge(row);
            before.put(key, row);
        }
        return before.get(key);
    }

    /** Counts the row's value against the read budget. All reads are counted while the transaction is planned, before it writes. */
    private void charge(@Nullable Row row) {
        try {
            budget.charge(row == null ? 0 : row.value().length());
        } catch (ReadBudget.Exceeded e) {
            throw new StoreException.ResponseTooLarge(String.valueOf(e.getMessage()));
        }
    }

    private void charge(Operation.Range range) throws SQLException {
        if (range.range().isSingle()) {
            charge(rows.last(new Key(range.range().start())));
        } else {
            rows.inserted()
                    .charge(
                            range,
                            range.at().equals(Revision.ZERO)
                                    ? KineTable.NEWEST
                                    : range.at().value(),
                            budget);
        }
    }

    /** Validates all operations of the selected branches before any write, so that the transaction is atomic. */
    private void plan(Path path, List<List<Key>> writes) throws SQLException {
        int nested = 0;
        for (Operation operation : path.branch()) {
            switch (operation) {
                case Operation.Put put -> {
                    rows.rejectUnwritable(put.key());
                    rejectMissing(put);
                    last(put.key());
                    rejectTwice(!this.put.add(put.key()));
                    writes.add(List.of(put.key()));
                }
                case Operation.DeleteRange delete -> {
                    deleted.add(delete.range());
                    writes.add(keysIn(delete.range()));
                }
                case Operation.Range range -> {
                    rejectUnreadable(range.at().value());
                    charge(range);
                }
                case Operation.Txn ignored -> plan(path.nested().get(nested++), writes);
            }
        }
    }

    /** Rejects a transaction that writes a key twice. Nested transactions can do so in ways that etcd's validation rules do not detect. */
    private static void rejectTwice(boolean isTwice) {
        if (isTwice) {
            throw new StoreException.Invalid("duplicate key given in txn request");
        }
    }

    private void rejectMissing(Operation.Put put) throws SQLException {
        if ((put.keepsValue() || put.keepsLease()) && standing(put.key()) == null) {
            throw new StoreException.Invalid("key not found");
        }
    }

    private void rejectUnreadable(long at) {
        if (at > newest) {
            throw new StoreException.FutureRevision(new Revision(at), new Revision(newest));
        }
        if (at != 0 && at < compacted) {
            throw new StoreException.Compacted(new Revision(compacted));
        }
    }

    private List<Key> keysIn(KeyRange range) throws SQLException {
        if (range.isSingle()) {
            Row row = standing(new Key(range.start()));
            return row == null ? List.of() : List.of(row.key());
        }
        charge(new Operation.Range(range));
        List<Key> keys = new ArrayList<>();
        for (Row row : rows.inserted().standing(range, KineTable.NEWEST, Long.MAX_VALUE)) {
            before.put(row.key(), row);
            keys.add(row.key());
        }
        return keys;
    }

    /**
     * Assigns a row ID to each written key. The keys of the first write operation get the last IDs. A key that two operations delete is
     * deleted once.
     */
    private void giveIds(List<List<Key>> writes) {
        for (int i = 1; i <= writes.size(); i++) {
            for (Key key : writes.get(i % writes.size())) {
                ids.putIfAbsent(key, newest + ids.size() + 1);
            }
        }
    }

    private OperationResult.OfTxn run(Path path) throws SQLException {
        List<OperationResult> answers = new ArrayList<>();
        int nested = 0;
        for (Operation operation : path.branch()) {
            answers.add(
                    switch (operation) {
                        case Operation.Put put -> put(put);
                        case Operation.DeleteRange delete -> delete(delete);
                        case Operation.Range range -> range(range);
                        case Operation.Txn ignored -> run(path.nested().get(nested++));
                    });
        }
        return new OperationResult.OfTxn(path.succeeds(), answers);
    }

    /** Reads a range. A range without an explicit revision sees the transaction's earlier writes. */
    private OperationResult.OfRange range(Operation.Range range) throws SQLException {
        if (!range.at().equals(Revision.ZERO)) {
            return rows.inserted().range(range, range.at().value());
        }
        return range.range().isSingle()
                ? KineTable.answer(range, rows.last(new Key(range.range().start())))
                : rows.inserted().range(range, KineTable.NEWEST);
    }

    private OperationResult.OfPut put(Operation.Put put) throws SQLException {
        Row last = last(put.key());
        Row previous = last == null || last.isDeletion() ? null : last;
        long id = writesTwice ? nextId() : ids.getOrDefault(put.key(), 0L);
        long ttlSeconds = previous != null && put.keepsLease()
                ? previous.ttlSeconds()
                : put.lease().value();
        write(
                previous == null
                        ? Row.creation(id, put.key(), put.value(), ttlSeconds, last)
                        : previous.replacedBy(id, put.keepsValue() ? previous.value() : put.value(), ttlSeconds));
        return new OperationResult.OfPut(put.wantsPrevious() && previous != null ? previous.toKeyValue() : null);
    }

    private OperationResult.OfDelete delete(Operation.DeleteRange delete) throws SQLException {
        List<KeyValue> previous = new ArrayList<>();
        long deleted = 0;
        for (Key key : keysIn(delete.range())) {
            Row row = standing(key);
            // null if an earlier operation has deleted the key
            Long id = writesTwice ? Long.valueOf(nextId()) : ids.remove(key);
            if (row != null && id != null) {
                write(row.deletedBy(id));
                previous.add(row.toKeyValue());
                deleted++;
            }
        }
        return new OperationResult.OfDelete(deleted, delete.wantsPrevious() ? previous : List.of());
    }

    private long nextId() {
        return newest + written.size() + 1;
    }

    private void write(Row row) {
        rows.add(row);
        if (writesTwice) {
            before.put(row.key(), row);
        }
        written.add(row);
    }
}
