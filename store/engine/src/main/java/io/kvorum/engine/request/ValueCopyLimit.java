package io.kvorum.engine.request;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.store.Consistency;
import io.kvorum.store.Revisioned;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Limits the bytes that one Raft entry writes through puts with {@code ignore_value}, which copy stored values that are not part of the
 * request. Thread-safe.
 *
 * <p>The proposer measures the values and wraps the transaction in compares of their revisions. Every member then
 * applies the transaction only if the measured values are unchanged.
 */
public record ValueCopyLimit(Store store, long maxValueBytes) {
    static final long MAX_BYTES = 16 << 20;

    private static final int ATTEMPTS = 5;

    /**
     * @throws StoreException.TooLarge when the transaction would copy too much
     * @throws StoreException.Busy when the keys keep changing
     */
    public Revisioned<OperationResult.OfTxn> run(
            Operation.Txn txn, Function<Operation.Txn, Revisioned<OperationResult.OfTxn>> propose) {
        Set<Key> copied = new TreeSet<>();
        addCopiedKeys(txn, copied);
        if (copied.size() * maxValueBytes <= MAX_BYTES) {
            return propose.apply(txn);
        }
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Revisioned<OperationResult.OfTxn> outer =
                    propose.apply(new Operation.Txn(measure(copied), List.of(txn), List.of()));
            if (outer.answer().succeeded()) {
                return new Revisioned<>(outer.revision(), (OperationResult.OfTxn)
                        outer.answer().answers().getFirst());
            }
        }
        throw new StoreException.Busy();
    }

    private static void addCopiedKeys(Operation.Txn txn, Set<Key> keys) {
        for (List<Operation> branch : List.of(txn.success(), txn.failure())) {
            for (Operation operation : branch) {
                if (operation instanceof Operation.Put put && put.keepsValue()) {
                    keys.add(put.key());
                } else if (operation instanceof Operation.Txn nested) {
                    addCopiedKeys(nested, keys);
                }
            }
        }
    }

    private List<Compare> measure(Set<Key> keys) {
        store.readBarrier();
        List<Compare> unchanged = new ArrayList<>();
        long bytes = 0;
        for (Key key : keys) {
            List<KeyValue> found = store.range(new Operation.Range(KeyRange.single(key)), Consistency.SERIALIZABLE)
                    .answer()
                    .items();
            unchanged.add(Compare.isModifiedAt(
                    key, found.isEmpty() ? Revision.ZERO : found.getFirst().modified()));
            bytes += found.isEmpty() ? 0 : found.getFirst().value().length();
            if (bytes > MAX_BYTES) {
                throw new StoreException.TooLarge(
                        "request is too large: its puts with ignore_value copy more than %d MiB"
                                .formatted(MAX_BYTES >> 20));
            }
        }
        return unchanged;
    }
}
