package io.kvorum.registry.cache;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.ManagedFieldsText;
import io.kvorum.model.Revision;
import org.jspecify.annotations.Nullable;

/** The stored bytes of an object at one revision. Immutable. */
public final class StoredObject {
    private final Key key;
    private final Bytes value;
    private final Bytes original;
    private final Revision revision;
    private final @Nullable CachedObject entry;

    public StoredObject(Key key, Bytes value, Revision revision) {
        this(key, value, value, revision);
    }

    public StoredObject(Key key, Bytes value, Bytes original, Revision revision) {
        this(key, value, original, revision, null);
    }

    StoredObject(CachedObject entry, Bytes value) {
        this(entry.key(), value, value, entry.revision(), entry);
    }

    private StoredObject(Key key, Bytes value, Bytes original, Revision revision, @Nullable CachedObject entry) {
        this.entry = entry;
        this.original = original;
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

    /** The bytes before they were converted from the form of an earlier release. The watch cache does not keep them. */
    public Bytes original() {
        return original;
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
