package io.kvorum.registry.cache;

import io.kvorum.apimachinery.codec.ObjectScanner.Scanned;
import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One change of one object, shared by all watchers. Immutable, apart from the encoded messages that it caches until most watchers have
 * sent them. Thread-safe.
 */
final class Change {
    /** The maximum size of a value or encoded message that a change keeps, so that a few large objects do not displace the history. */
    static final int MAX_KEPT_BYTES = 32 << 10;

    private final @Nullable CachedObject before;
    private final @Nullable CachedObject after;
    private final Revision revision;
    private final int bytes;
    private volatile @Nullable Map<Object, Bytes> frames = new ConcurrentHashMap<>(0);

    private volatile @Nullable Attributes attributes;

    /** The labels and selectable fields before and after the change; null where there is no object. */
    record Attributes(@Nullable Scanned before, @Nullable Scanned after) {}

    /**
     * @param before null for a creation
     * @param after null for a deletion
     */
    Change(@Nullable CachedObject before, @Nullable CachedObject after, Revision revision) {
        this.before = before;
        this.after = after;
        this.revision = revision;
        this.bytes = keptBytes(before) + keptBytes(after) + 128;
    }

    private static int keptBytes(@Nullable CachedObject object) {
        if (object == null) {
            return 0;
        }
        return object.length() > MAX_KEPT_BYTES ? HeapEstimate.INDEX_BYTES : object.length();
    }

    Key key() {
        return Objects.requireNonNull(after == null ? before : after).key();
    }

    Revision revision() {
        return revision;
    }

    int bytes() {
        return bytes;
    }

    /** Called when this change is removed from the history. */
    void release() {
        if (before != null) {
            before.release();
        }
    }

    Bytes frame(Object encoding, Supplier<Bytes> maker) {
        Map<Object, Bytes> kept = frames;
        if (kept == null) {
            return maker.get();
        }
        Bytes known = kept.get(encoding);
        if (known == null) {
            known = maker.get();
            if (known.length() <= MAX_KEPT_BYTES) {
                kept.put(encoding, known);
            }
        }
        return known;
    }

    /** Stops caching encoded messages; each watcher then encodes its own. */
    void dropFrames() {
        frames = null;
        attributes = null;
    }

    /** Scans the objects once for all watchers. Null when a value would have to be read from the store. */
    @Nullable
    Attributes attributes(ObjectSource source) {
        Attributes known = attributes;
        if (known != null) {
            return known;
        }
        Scanned old = before == null ? null : source.attributes(before);
        Scanned now = after == null ? null : source.attributes(after);
        if ((old == null) != (before == null) || (now == null) != (after == null)) {
            return null;
        }
        known = new Attributes(old, now);
        if (frames != null) {
            attributes = known;
        }
        return known;
    }

    /**
     * The event for a watcher with this selection; null if there is none.
     *
     * @param isCovered whether {@link #attributes} suffice for the selection
     */
    @Nullable
    WatchEvent seenBy(Selection selection, boolean isCovered, ObjectSource source) {
        Revision previous = new Revision(revision.value() - 1);
        Attributes known = isCovered && !selection.isEverything() ? attributes(source) : null;
        boolean wasSelected = known == null
                ? before != null && source.matches(before, selection, previous)
                : known.before() != null && selection.matches(known.before());
        boolean isSelected = known == null
                ? after != null && source.matches(after, selection, revision)
                : known.after() != null && selection.matches(known.after());
        CachedObject old = wasSelected ? before : null;
        CachedObject now = isSelected ? after : null;
        if (now != null) {
            WatchEvent.Type type = old == null ? WatchEvent.Type.ADDED : WatchEvent.Type.MODIFIED;
            return new WatchEvent(type, now.length(), () -> source.read(now, revision), this);
        }
        return old == null
                ? null
                : new WatchEvent(
                        WatchEvent.Type.DELETED,
                        old.length(),
                        () -> source.read(old, previous).at(revision),
                        this);
    }
}
