package io.kvorum.apiserver.bootstrap;

import io.kvorum.model.Revision;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.store.Consistency;
import io.kvorum.store.Fence;
import io.kvorum.store.Revisioned;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.testing.ForwardingStore;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** A real store that can simulate the loss of quorum. Thread-safe. */
final class QuorumSwitch extends ForwardingStore {
    private volatile boolean hasQuorum = true;

    QuorumSwitch(Store store) {
        super(store);
    }

    void quorum(boolean isThere) {
        hasQuorum = isThere;
    }

    private void need() {
        if (!hasQuorum) {
            throw new StoreException.NoQuorum(Instant.EPOCH);
        }
    }

    @Override
    public Revisioned<OperationResult.OfRange> range(Operation.Range range, Consistency consistency) {
        if (consistency == Consistency.LINEARIZABLE) {
            need();
        }
        return super.range(range, consistency);
    }

    @Override
    public Revisioned<OperationResult.OfTxn> txn(Operation.Txn txn, @Nullable Fence fence) {
        need();
        return super.txn(txn, fence);
    }

    @Override
    public void compact(Revision revision) {
        need();
        super.compact(revision);
    }

    @Override
    public Revision readBarrier() {
        need();
        return super.readBarrier();
    }

    @Override
    public Revision readBarrier(Duration timeout) {
        need();
        return super.readBarrier(timeout);
    }
}
