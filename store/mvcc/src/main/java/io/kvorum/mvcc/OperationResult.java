package io.kvorum.mvcc;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of an operation, with one subtype for each kind of {@link Operation}. */
public sealed interface OperationResult {
    /**
     * The result of a put.
     *
     * @param previous the previous key-value, if it was requested and existed
     */
    record OfPut(@Nullable KeyValue previous) implements OperationResult {}

    /**
     * The result of a delete.
     *
     * @param deleted the number of deleted keys
     */
    record OfDelete(long deleted, List<KeyValue> previous) implements OperationResult {
        public OfDelete {
            previous = List.copyOf(previous);
        }
    }

    /**
     * The result of a range read.
     *
     * @param count the number of keys in the range at that revision, regardless of the limit
     * @param more whether the limit truncated the items
     */
    record OfRange(List<KeyValue> items, long count, boolean more) implements OperationResult {
        public OfRange {
            items = List.copyOf(items);
        }
    }

    record OfTxn(boolean succeeded, List<OperationResult> answers) implements OperationResult {
        public OfTxn {
            answers = List.copyOf(answers);
        }
    }
}
