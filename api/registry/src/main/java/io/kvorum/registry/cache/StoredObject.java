package io.kvorum.registry.cache;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.ManagedFieldsText;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import org.jspecify.annotations.Nullable;

/** The stored bytes of an object at one revision. Immutable. */
public final class StoredObject {
    private final Key key;
    private final Bytes value;
    private final boolean isAsStored;
    private final Revision revision;
    private final @Nullable CachedObject entry;

    public StoredObject(Key key, Bytes value, Revision revision) {
        this(key, value, true, revision, null);
    }

    /** @param json the item's value after decryption and conversion */
    StoredObject(KeyValue item, Bytes json) {
        this(item.key(), json, json.equals(item.value()), item.modified(), null);
    }

    StoredObject(CachedObject entry, Bytes value) {
        this(entry.key(), value, true, entry.revision(), entry);
    }

    private StoredObject(Key key, Bytes value, boolean isAsStored, Revision revision, @Nullable CachedObject entry) {
        this.entry = entry;
        this.isAsStored = isAsStored;
        this.key = key;
        this.value = value;
        this.revision = revision;
    }

    /** Returns a copy that is faster to parse. */
    public StoredObject withoutManagedFields() {
        return new StoredObject(key, Bytes.wrap(ManagedFieldsText.without(value)), revision);
    }

    public Key key() {
        return key;
    }

    /** Returns the stored bytes, which contain no resourceVersion. */
    public Bytes value() {
        return value;
    }

    /** Returns false if the value was decrypted or converted when it was read for the watch cache. */
    boolean isAsStored() {
        return isAsStored;
    }

    /** Returns the revision of the last change, which is the object's resourceVersion. */
    public Revision revision() {
        return revision;
    }

    /** Returns the entry of the watch cache that has exactly this value and revision; null if the object comes from elsewhere. */
    @Nullable
    CachedObject entry() {
        return entry;
    }

    /** Returns a copy with another revision, which a deletion uses to report the object's last state. */
    public StoredObject at(Revision other) {
        return new StoredObject(key, value, other);
    }
}
