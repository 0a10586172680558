package io.kvorum.mvcc.statemachine;

import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.mvcc.storage.Records;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs a read-only transaction at one revision, concurrently with the writing thread. Comparisons use the records, because the index has
 * only the version of the newest revision. Single-use and not thread-safe.
 */
final class TxnReader {
    private final KeyIndex index;
    private final RangeReader reader;
    private final long revision;
    private final ReadBudget budget = new ReadBudget();

    TxnReader(KeyIndex index, Records records, long revision) {
        this.index = index;
        this.reader = new RangeReader(index, records);
        this.revision = revision;
    }

    OperationResult.OfTxn run(Operation.Txn txn) {
        boolean succeeds = txn.compares().stream().allMatch(this::holds);
        List<OperationResult> answers = new ArrayList<>();
        for (Operation operation : succeeds ? txn.success() : txn.failure()) {
            answers.add(
                    switch (operation) {
                        case Operation.Range range -> reader.read(range, at(range), budget);
                        case Operation.Txn nested -> run(nested);
                        case Operation.Put put ->
                            throw new IllegalArgumentException("write operation in a read-only transaction: " + put);
                        case Operation.DeleteRange delete ->
                            throw new IllegalArgumentException("write operation in a read-only transaction: " + delete);
                    });
        }
        return new OperationResult.OfTxn(succeeds, answers);
    }

    private long at(Operation.Range range) {
        return range.at().equals(Revision.ZERO) ? revision : range.at().value();
    }

    private boolean holds(Compare compare) {
        boolean found = false;
        for (Map.Entry<Key, KeyHistory> entry : index.in(compare.range()).entrySet()) {
            int place = entry.getValue().aliveAt(revision);
            if (place >= 0) {
                found = true;
                if (!compare.holdsFor(
                        reader.item(entry.getKey(), entry.getValue().revision(place)))) {
                    return false;
                }
            }
        }
        return found || compare.holdsFor(null);
    }
}
