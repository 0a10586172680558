package io.kvorum.mvcc;

import java.util.List;

/**
 * The first keys of a range, in ascending order.
 *
 * @param hasMore false only when the range has no further key
 */
public record KeyPage(List<KeyValue> items, boolean hasMore) {
    public KeyPage {
        items = List.copyOf(items);
    }

    /** The size of a page. It holds at least one key if the range has any, and may exceed {@code bytes} by its last value. */
    public record Limit(int items, long bytes) {}
}
