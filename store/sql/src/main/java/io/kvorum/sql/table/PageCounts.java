package io.kvorum.sql.table;

import io.kvorum.model.Bytes;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.KeyValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Caches the number of keys that remain after a page of a list. The database would count them row by row, but the count for the next
 * page at the same revision follows from the previous one. Thread-safe.
 */
final class PageCounts {
    private static final int MOST = 256;
    /** A reader may request one item more than it returns, and continue before that item. */
    private static final int LAST_ITEMS = 2;

    private static final Bytes ZERO = Bytes.wrap(new byte[1]);

    private final Map<Place, Long> counts = new LinkedHashMap<>();

    private record Place(Bytes from, @Nullable Bytes end, long revision) {}

    synchronized OptionalLong find(KeyRange range, long revision) {
        Long count = counts.get(new Place(range.start(), range.end(), revision));
        return count == null ? OptionalLong.empty() : OptionalLong.of(count);
    }

    /** @param items the first ones of the range, in order */
    synchronized void remember(KeyRange range, long revision, List<KeyValue> items, long count) {
        for (int i = Math.max(0, items.size() - LAST_ITEMS); i < items.size(); i++) {
            Bytes next = items.get(i).key().bytes().concat(ZERO);
            counts.put(new Place(next, range.end(), revision), count - i - 1);
        }
        while (counts.size() > MOST) {
            counts.remove(counts.keySet().iterator().next());
        }
    }
}
