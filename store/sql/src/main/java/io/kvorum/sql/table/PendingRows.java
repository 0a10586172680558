package io.kvorum.sql.table;

import io.kvorum.model.Key;
import io.kvorum.store.StoreException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the rows that one database transaction adds, to insert them with few statements, and caches the last row of each key that was
 * read or written. Any other access to the table inserts the buffered rows first. Used only by the writing thread.
 */
public final class PendingRows {
    private final KineTable table;
    /** The last row of each key; null for a key that has no row. */
    private final Map<Key, @Nullable Row> last = new HashMap<>();

    private final List<Row> pending = new ArrayList<>();

    public PendingRows(KineTable table) {
        this.table = table;
    }

    /** Prefetches the last rows of the keys in batches. Call before adding any row. */
    public void readAhead(Set<Key> keys) throws SQLException {
        for (Key key : keys) {
            last.put(key, null);
        }
        for (Row row : table.last(keys)) {
            last.put(row.key(), row);
        }
    }

    /** Returns the key's last change, which may be a deletion, or null if there is none. */
    @Nullable
    Row last(Key key) throws SQLException {
        if (!last.containsKey(key)) {
            last.put(key, table.last(key, KineTable.NEWEST));
        }
        return last.get(key);
    }

    /** @throws StoreException.Invalid when the table cannot hold such a key */
    void rejectUnwritable(Key key) {
        table.rejectUnwritable(key);
    }

    public boolean exists(Key key) throws SQLException {
        Row row = last(key);
        return row != null && !row.isDeletion();
    }

    void add(Row row) {
        pending.add(row);
        last.put(row.key(), row);
    }

    /** Inserts the buffered rows and returns the table. */
    public KineTable inserted() throws SQLException {
        if (!pending.isEmpty()) {
            table.insert(pending);
            pending.clear();
        }
        return table;
    }

    /** Clears the cache of last rows. Call after deleting rows from the table. */
    public void forgetLast() {
        last.clear();
    }
}
