package io.kvorum.mvcc.statemachine;

import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Builds a range result from the keys in the range: filters, sorts and limits them as requested. Stateless. */
public final class RangeSelection {
    private RangeSelection() {}

    /** The number of keys, in ascending order, that {@link #of} needs. */
    public static long maxNeeded(Operation.Range range) {
        if (range.countOnly()) {
            return 0;
        }
        return range.limit() == 0 || !takesFirst(range) ? Long.MAX_VALUE : range.limit();
    }

    /** True if the items that {@link #of} is given must have their values. */
    public static boolean needsValues(Operation.Range range) {
        return !range.keysOnly() || range.target() == Operation.SortTarget.VALUE;
    }

    private static boolean takesFirst(Operation.Range range) {
        return range.filter().equals(Operation.RevisionFilter.NONE) && sortsByKeyAscending(range);
    }

    /**
     * @param items the first {@link #maxNeeded} keys of the range, in ascending order
     * @param count the number of all keys in the range
     */
    public static OperationResult.OfRange of(Operation.Range range, List<KeyValue> items, long count) {
        if (range.countOnly()) {
            return new OperationResult.OfRange(List.of(), count, false);
        }
        return takesFirst(range) ? answer(range, items, count, count > items.size()) : selected(range, items, count);
    }

    /** Handles a range that is filtered or not sorted by key, which needs all items before the limit is applied. */
    private static OperationResult.OfRange selected(Operation.Range range, List<KeyValue> items, long count) {
        List<KeyValue> chosen = new ArrayList<>();
        for (KeyValue item : items) {
            if (passes(range.filter(), item)) {
                chosen.add(item);
            }
        }
        if (!sortsByKeyAscending(range)) {
            chosen.sort(order(range));
        }
        boolean more = range.limit() > 0 && chosen.size() > range.limit();
        return answer(range, more ? chosen.subList(0, (int) range.limit()) : chosen, count, more);
    }

    private static OperationResult.OfRange answer(
            Operation.Range range, List<KeyValue> items, long count, boolean more) {
        return new OperationResult.OfRange(
                range.keysOnly() ? items.stream().map(KeyValue::withoutValue).toList() : items, count, more);
    }

    private static boolean passes(Operation.RevisionFilter filter, KeyValue item) {
        long modified = item.modified().value();
        long created = item.created().value();
        return (filter.minModified() == 0 || modified >= filter.minModified())
                && (filter.maxModified() == 0 || modified <= filter.maxModified())
                && (filter.minCreated() == 0 || created >= filter.minCreated())
                && (filter.maxCreated() == 0 || created <= filter.maxCreated());
    }

    private static boolean sortsByKeyAscending(Operation.Range range) {
        return range.target() == Operation.SortTarget.KEY && range.order() != Operation.SortOrder.DESCENDING;
    }

    private static Comparator<KeyValue> order(Operation.Range range) {
        Comparator<KeyValue> ascending = switch (range.target()) {
            case KEY -> Comparator.comparing(KeyValue::key);
            case VERSION -> Comparator.comparingLong(KeyValue::version);
            case CREATED -> Comparator.comparing(KeyValue::created);
            case MODIFIED -> Comparator.comparing(KeyValue::modified);
            case VALUE -> Comparator.comparing(KeyValue::value);
        };
        return range.order() == Operation.SortOrder.DESCENDING ? ascending.reversed() : ascending;
    }
}
