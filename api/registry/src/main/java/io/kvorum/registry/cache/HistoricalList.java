package io.kvorum.registry.cache;

import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.store.KeyScan;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of a list at a revision for which the cache has no snapshot, read from the store's history.
 *
 * @param last the key of the page's last object when more objects follow, else null
 * @param unreadable the keys of objects that are left out because they cannot be decoded
 */
public record HistoricalList(ObjectPages items, @Nullable Key last, List<Key> unreadable) {
    /** The maximum total size of the values that a page keeps. Further values are read from the store again when they are sent. */
    private static final long MAX_KEPT_BYTES = 256 << 10;

    /** @param limit 0 for all */
    static HistoricalList read(ObjectSource source, KeyScan scan, Revision at, Selection selection, long limit) {
        ObjectPages items = new ObjectPages(source, at);
        List<Key> unreadable = new ArrayList<>();
        boolean isAdjacent = false;
        for (KeyValue item : scan) {
            CachedObject entry = source.entry(item);
            if (entry == null) {
                unreadable.add(item.key());
                isAdjacent = false;
            } else if (ObjectSnapshot.isFull(items, limit)) {
                return new HistoricalList(items, items.entry(items.size() - 1).key(), unreadable);
            } else if (!source.matches(entry, selection, at)) {
                isAdjacent = false;
            } else {
                items.append(entry, isAdjacent);
                isAdjacent = true;
                if (items.bytes() > MAX_KEPT_BYTES) {
                    entry.release();
                }
            }
        }
        return new HistoricalList(items, null, unreadable);
    }
}
