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
    /** Null for a key that has no row. */
    private final Map<Key, @Nullable Row> last = new HashMap<>();

    private final List<Row> pending = new ArrayList<>();

    public PendingRows(KineTable table) {
        this.table = table;
    }

    /** Reads together what would else be read key by key. Before anything is added. */
    public void readAhead(Set<Key> keys) throws SQLException {
        for (Key key : keys) {
            last.put(key, null);
        }
        for (Row row : table.last(keys)) {
            last.put(row.key(), row);
        }
    }

    /** The last change of the key, which may be its deletion; null when there is none. */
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

    void add(Row row) {
        pending.add(row);
        last.put(row.key(), row);
    }

    /** The table, with every row in it that was added. */
    public KineTable inserted() throws SQLException {
        if (!pending.isEmpty()) {
            table.insert(pending);
            pending.clear();
        }
        return table;
    }

    /** After rows were removed from the table. */
    public void forgetLast() {
        last.clear();
    }
}
