package io.kvorum.registry.cache;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;

/** The stored bytes of an object at one revision. Immutable. */
public final class StoredObject {
    private final Key key;
    private final Bytes value;
    private final Bytes original;
    private final Revision revision;

    public StoredObject(Key key, Bytes value, Revision revision) {
        this(key, value, value, revision);
    }

    public StoredObject(Key key, Bytes value, Bytes original, Revision revision) {
        this.original = original;
        this.key = key;
        this.value = value;
        this.revision = revision;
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

    /** Returns a copy with another revision, which a deletion uses to report the object's last state. */
    public StoredObject at(Revision other) {
        return new StoredObject(key, value, other);
    }
}
