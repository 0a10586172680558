package io.kvorum.engine.request;

import io.kvorum.model.Revision;
import io.kvorum.mvcc.Operation;
import java.util.List;

/** Finds the writes that a transaction could make in either branch. Stateless. */
public final class TxnWrites {
    private TxnWrites() {}

    /** Returns true if both branches only read, and only at the newest revision. */
    public static boolean areNone(Operation.Txn txn) {
        return areNone(txn.success()) && areNone(txn.failure());
    }

    private static boolean areNone(List<Operation> operations) {
        return operations.stream().allMatch(operation -> switch (operation) {
            case Operation.Put ignored -> false;
            case Operation.DeleteRange ignored -> false;
            case Operation.Range range -> range.at().equals(Revision.ZERO);
            case Operation.Txn txn -> areNone(txn);
        });
    }
}
