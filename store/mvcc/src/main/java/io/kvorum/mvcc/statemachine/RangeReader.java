package io.kvorum.mvcc.statemachine;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.KeyPage;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.mvcc.storage.RecordCodec;
import io.kvorum.mvcc.storage.Records;
import io.kvorum.mvcc.storage.RevisionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads ranges at a revision: keys from the index, and values by revision. Has no mutable state. */
final class RangeReader {
    private final KeyIndex index;
    private final Records records;

    RangeReader(KeyIndex index, Records records) {
        this.index = index;
        this.records = records;
    }

    /** @throws ReadBudget.Exceeded when the items do not fit the budget */
    OperationResult.OfRange read(Operation.Range range, long revision, ReadBudget budget) {
        boolean needsValues = RangeSelection.needsValues(range);
        long most = RangeSelection.maxNeeded(range);
        List<KeyValue> items = new ArrayList<>();
        long count = 0;
        for (Map.Entry<Key, KeyHistory> entry : index.in(range.range()).entrySet()) {
            int place = entry.getValue().aliveAt(revision);
            if (place >= 0) {
                count++;
                if (items.size() < most) {
                    KeyValue item = item(entry.getKey(), entry.getValue().revision(place));
                    items.add(budget.charge(needsValues ? item : item.withoutValue()));
                }
            }
        }
        return RangeSelection.of(range, items, count);
    }

    /** Reads one page of a range. Unlike {@link #read}, does not count the keys after the page. */
    KeyPage page(KeyRange range, long revision, KeyPage.Limit limit) {
        List<KeyValue> items = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<Key, KeyHistory> entry : index.in(range).entrySet()) {
            int place = entry.getValue().aliveAt(revision);
            if (place >= 0) {
                if (items.size() >= limit.items() || bytes >= limit.bytes()) {
                    return new KeyPage(items, true);
                }
                items.add(item(entry.getKey(), entry.getValue().revision(place)));
                bytes += items.getLast().value().length();
            }
        }
        return new KeyPage(items, false);
    }

    KeyValue item(Key key, RevisionKey revision) {
        KeyValue stored = RecordCodec.decode(records.at(revision));
        return new KeyValue(key, stored.value(), stored.created(), stored.modified(), stored.version(), stored.lease());
    }
}
