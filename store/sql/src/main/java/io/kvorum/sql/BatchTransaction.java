package io.kvorum.sql;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.sql.table.CompactedRows;
import io.kvorum.sql.table.KineTable;
import io.kvorum.sql.table.MetadataTables;
import io.kvorum.sql.table.MetadataTables.Fact;
import io.kvorum.sql.table.PendingRows;
import io.kvorum.sql.table.Row;
import io.kvorum.sql.table.TxnRun;
import io.kvorum.store.Fence;
import io.kvorum.store.Revisioned;
import io.kvorum.store.StoreException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One database transaction that runs the writes of many clients in sequence. Used only by the writing thread. */
final class BatchTransaction {
    /** The longest time that clients wait for the deletion of compacted rows. */
    private static final Duration SWEEP = Duration.ofMillis(3);

    private final PendingRows pending;
    private final MetadataTables facts;
    private final Quota quota;
    private final long nowMillis;
    private final long before;
    private final List<Row> rows = new ArrayList<>();
    private final List<Integer> ends = new ArrayList<>();
    private long newest;
    private long compacted;

    /** @param newest the last row's id */
    BatchTransaction(KineTable table, Quota quota, long nowMillis, long newest, long compacted) {
        this.pending = new PendingRows(table);
        this.quota = quota;
        this.facts = new MetadataTables(table);
        this.nowMillis = nowMillis;
        this.before = newest;
        this.newest = newest;
        this.compacted = compacted;
    }

    /** One client's write. Throws {@link StoreException} only before it has written anything. */
    @FunctionalInterface
    interface Work<T> {
        T in(BatchTransaction turn) throws SQLException;

        /**
         * Returns the keys whose last rows this write will read, if they are known in advance. The rows are fetched for all clients at
         * once.
         */
        default List<Key> keys() {
            return List.of();
        }
    }

    /** Prefetches the keys' last rows. Called once, before the first client's write. */
    void readAhead(Set<Key> keys) throws SQLException {
        pending.readAhead(keys);
    }

    /** The table, including all rows that this transaction has written. */
    KineTable table() throws SQLException {
        return pending.inserted();
    }

    boolean exists(Key key) throws SQLException {
        return pending.exists(key);
    }

    MetadataTables facts() {
        return facts;
    }

    long nowMillis() {
        return nowMillis;
    }

    /** The ID of the last row before this transaction. */
    long before() {
        return before;
    }

    long newest() {
        return newest;
    }

    long compacted() {
        return compacted;
    }

    /** Returns the written rows in ID order. */
    List<Row> rows() {
        return rows;
    }

    /** Returns the boundaries of the client transactions: for each one that wrote rows, the total number of rows written up to its end. */
    List<Integer> ends() {
        return ends;
    }

    /** @param fence null if the write does not require leadership */
    Revisioned<OperationResult.OfTxn> transact(Operation.Txn txn, @Nullable Fence fence) throws SQLException {
        rejectDeposed(fence);
        if (txn.puts()) {
            quota.rejectWhenFull(this);
        }
        TxnRun.Done done = new TxnRun(pending, newest, compacted).run(txn);
        for (Row row : done.rows()) {
            if (row.ttlSeconds() > 0 && !row.isDeletion()) {
                facts.endAt(row.id(), nowMillis + 1000 * row.ttlSeconds());
            }
        }
        if (!done.rows().isEmpty()) {
            rows.addAll(done.rows());
            ends.add(rows.size());
            quota.grew(done.rows());
        }
        newest = done.newest();
        return new Revisioned<>(new Revision(newest), done.answer());
    }

    void rejectDeposed(@Nullable Fence fence) throws SQLException {
        if (fence != null) {
            long term = facts.read(Fact.TERM);
            if (term != fence.term()) {
                throw new StoreException.Deposed(fence, term);
            }
        }
    }

    Revision compact(Revision to) throws SQLException {
        if (to.value() <= compacted) {
            throw new StoreException.Compacted(new Revision(compacted));
        }
        if (to.value() > newest) {
            throw new StoreException.FutureRevision(to, new Revision(newest));
        }
        table().compact(to.value());
        compacted = to.value();
        return to;
    }

    /** Skips all revisions up to the given one and compacts the earlier ones. Servers that share the database elect a new leader. */
    void skipTo(long revision) throws SQLException {
        KineTable table = table();
        table.insertGap(revision);
        table.compact(revision);
        if (table.dialect().isShared()) {
            facts.write(Fact.TERM, revision + facts.read(Fact.TERM));
        }
        table.dialect().added(table.connection(), revision);
        newest = revision;
        compacted = revision;
    }

    /** Deletes expired keys. */
    int expire(Fence fence, int most) throws SQLException {
        rejectDeposed(fence);
        List<Long> ended = facts.ended(nowMillis, most);
        for (long id : ended) {
            Key key = table().standingAt(id);
            if (key != null) {
                List<Compare> unchanged = List.of(Compare.isModifiedAt(key, new Revision(id)));
                Operation delete = new Operation.DeleteRange(KeyRange.single(key), false);
                transact(new Operation.Txn(unchanged, List.of(delete), List.of()), fence);
            }
            facts.forgetDeadline(id, nowMillis);
        }
        return ended.size();
    }

    /**
     * Deletes obsolete rows of compacted changes, as many as time allows.
     *
     * @param from the number of rows already deleted
     * @param most the maximum number of rows to delete now
     * @return the number of rows deleted so far, or the total number of rows if the list no longer applies to this database
     */
    int sweep(Fence fence, CompactedRows rows, int from, int most) throws SQLException {
        rejectDeposed(fence);
        int all = rows.ids().size();
        // the database may have been restored to an older copy since the obsolete rows were listed
        if (facts.read(Fact.TERM) != rows.term()
                || facts.read(Fact.SWEPT) != rows.behind()
                || compacted <= rows.upTo()) {
            return all;
        }
        KineTable table = table();
        boolean hadWritten = table.hasWritten();
        int end = (int) Math.min(all, (long) from + most);
        long began = System.nanoTime();
        int gone = from;
        while (gone < end && (gone == from || System.nanoTime() - began < SWEEP.toNanos())) {
            int next = Math.min(end, gone + KineTable.MAX_REMOVED_AT_ONCE);
            table.remove(rows.ids().subList(gone, next));
            gone = next;
        }
        pending.forgetLast();
        if (gone == all) {
            facts.write(Fact.SWEPT, rows.upTo());
        }
        // no sync is needed: deletions lost in a power failure are repeated
        table.resetWritten(hadWritten);
        return gone;
    }
}
