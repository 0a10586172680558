package io.kvorum.engine.state;

import io.kvorum.backend.WriteBatch;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.storage.Changes;
import io.kvorum.mvcc.storage.Table;
import io.kvorum.raft.LogPosition;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Applied changes that are not yet in the database file; the last change of each key wins. The holder of the write lock adds to it until
 * its flush starts. Any thread may read it concurrently.
 */
final class Layer {
    /** The approximate memory overhead of an entry. */
    private static final int ENTRY_BYTES = 100;

    private final Map<Table, ConcurrentSkipListMap<Bytes, Changes.Change>> tables = new EnumMap<>(Table.class);
    private final AtomicLong bytes = new AtomicLong();
    private volatile LogPosition upTo = LogPosition.START;

    Layer() {
        Arrays.stream(Table.values()).forEach(table -> tables.put(table, new ConcurrentSkipListMap<>()));
    }

    /** @param position the applied log position after these changes */
    void add(Changes changes, LogPosition position) {
        for (Changes.Change change : changes.list()) {
            table(change.table()).put(change.key(), change);
        }
        bytes.addAndGet(changes.bytes() + (long) ENTRY_BYTES * changes.list().size());
        upTo = position;
    }

    /** The last change of the key; null if this layer has none. */
    Changes.@Nullable Change find(Table table, Bytes key) {
        return table(table).get(key);
    }

    NavigableMap<Bytes, Changes.Change> from(Table table, Bytes key) {
        return table(table).tailMap(key, true);
    }

    private ConcurrentSkipListMap<Bytes, Changes.Change> table(Table table) {
        ConcurrentSkipListMap<Bytes, Changes.Change> found = tables.get(table);
        if (found == null) {
            throw new IllegalStateException("a layer has no table " + table);
        }
        return found;
    }

    WriteBatch toBatch() {
        WriteBatch batch = new WriteBatch();
        tables.forEach((table, entries) -> entries.values().forEach(change -> {
            Bytes value = change.value();
            if (value == null) {
                batch.delete(table.text(), change.key());
            } else {
                batch.put(table.text(), change.key(), value);
            }
        }));
        return batch;
    }

    long bytes() {
        return bytes.get();
    }

    LogPosition upTo() {
        return upTo;
    }

    /** Like {@link #add}, for entries that changed nothing. */
    void reach(LogPosition position) {
        upTo = position;
    }
}
