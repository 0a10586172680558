package io.kvorum.snapshot;

import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.store.Consistency;
import io.kvorum.store.Revisioned;
import io.kvorum.store.Store;
import io.kvorum.store.testing.ForwardingStore;

/** Records the size of the values in a store's largest response. */
final class LargestResponse extends ForwardingStore {
    private long bytes;

    LargestResponse(Store store) {
        super(store);
    }

    @Override
    public Revisioned<OperationResult.OfRange> range(Operation.Range range, Consistency consistency) {
        Revisioned<OperationResult.OfRange> answered = super.range(range, consistency);
        long its = answered.answer().items().stream()
                .mapToLong(item -> item.value().length())
                .sum();
        bytes = Math.max(bytes, its);
        return answered;
    }

    long bytes() {
        return bytes;
    }
}
