package io.kvorum.store.testing;

import io.kvorum.model.Revision;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.store.Consistency;
import io.kvorum.store.Fence;
import io.kvorum.store.Revisioned;
import io.kvorum.store.Store;
import io.kvorum.store.StoreStatus;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Forwards every call to another store. A test overrides the calls that should fail. */
public abstract class ForwardingStore implements Store {
    private final Store store;

    protected ForwardingStore(Store store) {
        this.store = store;
    }

    @Override
    public Revisioned<OperationResult.OfRange> range(Operation.Range range, Consistency consistency) {
        return store.range(range, consistency);
    }

    @Override
    public Revisioned<OperationResult.OfTxn> txn(Operation.Txn txn, @Nullable Fence fence) {
        return store.txn(txn, fence);
    }

    @Override
    public void compact(Revision revision) {
        store.compact(revision);
    }

    @Override
    public WatchStream watch(WatchRequest request) {
        return store.watch(request);
    }

    @Override
    public Revision readBarrier() {
        return store.readBarrier();
    }

    @Override
    public Revision readBarrier(Duration timeout) {
        return store.readBarrier(timeout);
    }

    @Override
    public StoreStatus status() {
        return store.status();
    }

    @Override
    public Optional<Instant> leaderlessSince() {
        return store.leaderlessSince();
    }

    @Override
    public void onLeadership(LeadershipListener listener) {
        store.onLeadership(listener);
    }

    @Override
    public void close() {
        store.close();
    }
}
