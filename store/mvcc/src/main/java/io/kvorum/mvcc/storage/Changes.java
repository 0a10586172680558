package io.kvorum.mvcc.storage;

import io.kvorum.model.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The pending writes of one disk batch, readable before they are on disk. Not thread-safe. */
public final class Changes {
    private final StoredState before;
    private final List<Change> list = new ArrayList<>();
    private final Map<Bytes, Bytes> freshRecords = new HashMap<>();
    private long bytes;

    public Changes(StoredState before) {
        this.before = before;
    }

    public void put(Table table, Bytes key, Bytes value) {
        add(new Change(table, key, value));
    }

    public void delete(Table table, Bytes key) {
        add(new Change(table, key, null));
    }

    public void record(Bytes key, Bytes record) {
        freshRecords.put(key, record);
        put(Table.RECORDS, key, record);
    }

    private void add(Change change) {
        int length = change.key().length();
        if (length < 1 || length > NameKey.MAX_KEY_BYTES) {
            throw new UnstorableKey("a key in table %s has %d bytes; the backend accepts 1 to %d"
                    .formatted(change.table().text(), length, NameKey.MAX_KEY_BYTES));
        }
        list.add(change);
        bytes += change.key().length()
                + (change.value() == null ? 0 : change.value().length());
    }

    /** Returns the record from this batch or from disk. */
    public Bytes recordAt(RevisionKey revision) {
        Bytes key = revision.ofValue();
        Bytes fresh = freshRecords.get(key);
        return fresh != null ? fresh : Records.mustRead(before, key);
    }

    public StoredState before() {
        return before;
    }

    /** The changes in the order of writing; records are always in ascending order. */
    public List<Change> list() {
        return Collections.unmodifiableList(list);
    }

    public long bytes() {
        return bytes;
    }

    public boolean isEmpty() {
        return list.isEmpty();
    }

    /** The database file cannot store a key. The error depends only on the command, so every member detects it. */
    public static final class UnstorableKey extends IllegalArgumentException {
        UnstorableKey(String message) {
            super(message);
        }
    }

    /**
     * One write.
     *
     * @param value null deletes the key
     */
    public record Change(Table table, Bytes key, @Nullable Bytes value) {}
}
