package io.kvorum.snapshot;

import io.kvorum.mvcc.Answer;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Answered;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.testing.ForwardingStore;

/** Records the size of the values in a store's largest response. */
final class LargestAnswer extends ForwardingStore {
    private long bytes;

    LargestAnswer(Store store) {
        super(store);
    }

    @Override
    public Answered<Answer.OfRange> range(Operation.Range range, Consistency consistency) {
        Answered<Answer.OfRange> answered = super.range(range, consistency);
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
