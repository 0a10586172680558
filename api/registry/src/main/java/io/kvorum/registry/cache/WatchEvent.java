package io.kvorum.registry.cache;

import io.kvorum.model.Bytes;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A change as one watcher sees it. Immutable. */
public final class WatchEvent {
    /** The event type, relative to the watcher's selectors. */
    public enum Type {
        ADDED,
        MODIFIED,
        DELETED
    }

    /** Each watcher looks it up for each event, and a record's generated methods are slow until C2 has compiled their callers. */
    private record FrameKey(Object encoding, Type type) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof FrameKey that && type == that.type && encoding.equals(that.encoding);
        }

        @Override
        public int hashCode() {
            return encoding.hashCode() ^ type.hashCode();
        }
    }

    private final Type type;
    private final int length;
    private final Supplier<StoredObject> object;
    private final @Nullable Change change;

    /** @param change null for an object that existed when the watch started */
    WatchEvent(Type type, int length, Supplier<StoredObject> object, @Nullable Change change) {
        this.length = length;
        this.type = type;
        this.object = object;
        this.change = change;
    }

    public Type type() {
        return type;
    }

    /** Returns the size of the object's value without reading it. */
    public int length() {
        return length;
    }

    /**
     * The object after the change; for a deletion its last state, at the revision of the deletion. Each call may read the store.
     *
     * @throws io.kvorum.apimachinery.status.ApiException 410 when that value has been compacted, 503 while the store is unavailable
     */
    public StoredObject object() {
        return object.get();
    }

    /** Returns a copy of this event with another representation of the object. */
    public WatchEvent showing(StoredObject other) {
        return new WatchEvent(type, other.value().length(), () -> other, change);
    }

    /** Like {@link #showing}, for content that other watchers must not receive. */
    public WatchEvent showingUnshared(StoredObject other) {
        return new WatchEvent(type, other.value().length(), () -> other, null);
    }

    /** Returns true if {@link #frame} gives all watchers the same bytes. */
    public boolean isShared() {
        return change != null;
    }

    /** Returns the encoded event. The first watcher that needs an encoding computes it, and the others reuse it. */
    public Bytes frame(Object encoding, Supplier<Bytes> maker) {
        return change == null ? maker.get() : change.frame(new FrameKey(encoding, type), maker);
    }
}
