package io.kvorum.sql;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.store.Fence;
import io.kvorum.store.Revisioned;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's transaction, as run by the writing thread.
 *
 * @param fence null if the write does not require leadership
 * @param keys the individual keys that it names, in either branch
 */
record ClientTxn(Operation.Txn txn, @Nullable Fence fence, List<Key> keys)
        implements BatchTransaction.Work<Revisioned<OperationResult.OfTxn>> {
    ClientTxn {
        keys = List.copyOf(keys);
    }

    static ClientTxn of(Operation.Txn txn, @Nullable Fence fence) {
        List<Key> keys = new ArrayList<>();
        addKeys(txn, keys);
        return new ClientTxn(txn, fence, keys);
    }

    private static void addKeys(Operation.Txn txn, List<Key> keys) {
        for (Compare compare : txn.compares()) {
            addSingle(compare.range(), keys);
        }
        addKeys(txn.success(), keys);
        addKeys(txn.failure(), keys);
    }

    private static void addKeys(List<Operation> operations, List<Key> keys) {
        for (Operation operation : operations) {
            switch (operation) {
                case Operation.Put put -> keys.add(put.key());
                case Operation.DeleteRange delete -> addSingle(delete.range(), keys);
                case Operation.Range range -> {
                    if (range.at().equals(Revision.ZERO)) {
                        addSingle(range.range(), keys);
                    }
                }
                case Operation.Txn nested -> addKeys(nested, keys);
            }
        }
    }

    private static void addSingle(KeyRange range, List<Key> keys) {
        if (range.isSingle() && !range.start().isEmpty()) {
            keys.add(new Key(range.start()));
        }
    }

    @Override
    public Revisioned<OperationResult.OfTxn> in(BatchTransaction turn) throws SQLException {
        return turn.transact(txn, fence);
    }
}
