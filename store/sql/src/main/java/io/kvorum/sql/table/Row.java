package io.kvorum.sql.table;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Event;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.LeaseId;
import org.jspecify.annotations.Nullable;

/**
 * One row of kine's table: one change of one key.
 *
 * @param id the revision of the change
 * @param createRevision the key's create revision; 0 in the row that creates it, and in deletions by newer K3s releases
 * @param previousId the ID of the row that this one replaces; 0 if there is none
 * @param ttlSeconds the key's TTL after this change; 0 for no expiry
 * @param value empty for a deletion; older K3s releases repeat the deleted value
 * @param oldValue null in a row that creates the key
 */
public record Row(
        long id,
        Key key,
        boolean isCreation,
        boolean isDeletion,
        long createRevision,
        long previousId,
        long ttlSeconds,
        Bytes value,
        @Nullable Bytes oldValue) {
    /** The table does not count changes, so every modified key has version 2. */
    private static final long CHANGED_VERSION = 2;

    static Row creation(long id, Key key, Bytes value, long ttlSeconds, @Nullable Row tombstone) {
        return new Row(id, key, true, false, 0, tombstone == null ? 0 : tombstone.id, ttlSeconds, value, null);
    }

    Row replacedBy(long newId, Bytes newValue, long newTtlSeconds) {
        return new Row(newId, key, false, false, created(), id, newTtlSeconds, newValue, value);
    }

    Row deletedBy(long newId) {
        return new Row(newId, key, false, true, created(), id, 0, Bytes.EMPTY, value);
    }

    /** The size of the replaced value. */
    public int oldBytes() {
        return oldValue == null ? 0 : oldValue.length();
    }

    long created() {
        return isCreation ? id : createRevision;
    }

    /** The key-value after this row, which must not be a deletion. */
    KeyValue toKeyValue() {
        return keyValue(value, id, new LeaseId(ttlSeconds));
    }

    private KeyValue keyValue(Bytes itsValue, long modified, LeaseId lease) {
        long version = modified == created() ? 1 : CHANGED_VERSION;
        return new KeyValue(key, itsValue, new Revision(created()), new Revision(modified), version, lease);
    }

    /** The watch event of this row. A row does not store the TTL of the previous key-value. */
    public Event toEvent() {
        KeyValue previous = isCreation || oldValue == null ? null : keyValue(oldValue, previousId, LeaseId.NONE);
        if (isDeletion) {
            KeyValue now = new KeyValue(key, Bytes.EMPTY, Revision.ZERO, new Revision(id), 0, LeaseId.NONE);
            return new Event(Event.Type.DELETE, now, previous);
        }
        return new Event(Event.Type.PUT, toKeyValue(), previous);
    }
}
