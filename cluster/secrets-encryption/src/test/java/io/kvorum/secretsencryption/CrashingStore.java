package io.kvorum.secretsencryption;

import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.store.Fence;
import io.kvorum.store.Revisioned;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.testing.ForwardingStore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A store that simulates a server crash by rejecting all writes after a given number. */
final class CrashingStore extends ForwardingStore {
    private final AtomicInteger left = new AtomicInteger(Integer.MAX_VALUE);
    private volatile Consumer<Operation.Txn> beforeWrite = txn -> {};

    CrashingStore(Store store) {
        super(store);
    }

    /** Crashes the server after this many more writes. */
    CrashingStore cutAfter(int writes) {
        left.set(writes);
        return this;
    }

    void beforeWrite(Consumer<Operation.Txn> act) {
        beforeWrite = act;
    }

    @Override
    public Revisioned<OperationResult.OfTxn> txn(Operation.Txn txn, @Nullable Fence fence) {
        if (left.getAndDecrement() <= 0) {
            throw new StoreException.Stopped("killed");
        }
        beforeWrite.accept(txn);
        return super.txn(txn, fence);
    }

    @Override
    public void close() {}
}
