package io.kvorum.mvcc;

import org.jspecify.annotations.Nullable;

/**
 * One change of one key.
 *
 * @param now the key-value after the change; for a deletion, only the key and the modified revision are set
 * @param previous the key-value before the change; null for a creation, or if it was not requested or is compacted
 */
public record Event(Type type, KeyValue now, @Nullable KeyValue previous) {
    /** The type of the change. */
    public enum Type {
        PUT,
        DELETE
    }

    public boolean isCreation() {
        return type == Type.PUT && now.version() == 1;
    }

    /** This event without the previous key-value. */
    public Event withoutPrevious() {
        return previous == null ? this : new Event(type, now, null);
    }
}
