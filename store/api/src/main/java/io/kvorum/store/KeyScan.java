package io.kvorum.store;

import io.kvorum.model.Bytes;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyPage;
import io.kvorum.mvcc.KeyValue;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Reads a range of any size at one revision, in ascending order and in pages of about 1 MiB. Not thread-safe. */
public final class KeyScan implements Iterable<KeyValue> {
    private static final long PAGE_BYTES = 1 << 20;
    private static final int FIRST_PAGE_ITEMS = 16;
    private static final int MAX_PAGE_ITEMS = 1000;

    private final Store store;
    private final KeyRange range;
    private final Revision at;

    /** @param at {@link Revision#ZERO} reads each page at the newest revision */
    public KeyScan(Store store, KeyRange range, Revision at) {
        this.store = store;
        this.range = range;
        this.at = at;
    }

    /** Its methods throw {@link StoreException}, such as {@link StoreException.Compacted} when compaction passes the revision. */
    @Override
    public Iterator<KeyValue> iterator() {
        return new Pages();
    }

    private final class Pages implements Iterator<KeyValue> {
        private Iterator<KeyValue> page = Collections.emptyIterator();
        private @Nullable Bytes start = range.start();
        private int items = FIRST_PAGE_ITEMS;

        @Override
        public boolean hasNext() {
            while (!page.hasNext() && start != null) {
                KeyPage next = store.page(new KeyRange(start, range.end()), at, new KeyPage.Limit(items, PAGE_BYTES));
                page = next.items().iterator();
                start = next.hasMore() ? next.items().getLast().key().bytes().concat(Bytes.wrap(new byte[1])) : null;
                // For a store that cannot limit a page by bytes, derive the key limit from the sizes seen so far.
                long bytes = next.items().stream()
                        .mapToLong(item -> item.value().length())
                        .sum();
                items = Math.clamp(
                        next.items().size() * PAGE_BYTES / (bytes + 1), 1, Math.min(4 * items, MAX_PAGE_ITEMS));
            }
            return page.hasNext();
        }

        @Override
        public KeyValue next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return page.next();
        }
    }
}
