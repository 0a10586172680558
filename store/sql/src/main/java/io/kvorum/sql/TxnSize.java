package io.kvorum.sql;

import io.kvorum.mvcc.Operation;
import java.util.List;

/** Computes the size of a transaction. Stateless. */
final class TxnSize {
    private TxnSize() {}

    static long bytes(Operation.Txn txn) {
        return bytes(txn.success()) + bytes(txn.failure());
    }

    private static long bytes(List<Operation> operations) {
        long bytes = 0;
        for (Operation operation : operations) {
            bytes += switch (operation) {
                case Operation.Put put ->
                    put.key().bytes().length() + (long) put.value().length();
                case Operation.Txn nested -> bytes(nested);
                case Operation.DeleteRange delete -> delete.range().start().length();
                case Operation.Range range -> range.range().start().length();
            };
        }
        return bytes;
    }
}
