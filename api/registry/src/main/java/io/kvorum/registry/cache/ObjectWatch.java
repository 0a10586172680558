package io.kvorum.registry.cache;

import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.MappedList;
import io.kvorum.model.Revision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A cursor into one resource's recent changes: no thread, no queue, nothing to close. Used by one thread. */
public final class ObjectWatch {
    private static final int MAX_AT_ONCE = 512;

    private final WatchCache owner;
    private final ResourceCache cache;
    private final KeyRange range;
    private final Selection selection;
    private final boolean isCovered;
    private final ParkedWatchers.Watcher watcher;
    private final long epoch;
    private @Nullable ObjectSnapshot initial;
    private long position;
    private Revision delivered;

    ObjectWatch(
            WatchCache owner, ResourceCache cache, ResourceCache.Cursor cursor, KeyRange range, Selection selection) {
        this.owner = owner;
        this.cache = cache;
        this.range = range;
        this.selection = selection;
        this.isCovered = cache.source().covers(selection);
        this.watcher = new ParkedWatchers.Watcher(range, selection, isCovered);
        this.epoch = cursor.epoch();
        this.position = cursor.position();
        this.initial = cursor.initial();
        this.delivered = cursor.revision();
    }

    /** The keys that {@link #initialEvents} omits because their values are unreadable. Call it before that method. */
    public List<Key> unreadable() {
        return initial == null
                ? List.of()
                : initial.unreadable().stream().filter(range::contains).toList();
    }

    /**
     * The objects that existed when the watch began, as additions; empty for a watch from a revision. Call it first, and read the objects
     * in order.
     */
    public List<WatchEvent> initialEvents() {
        ObjectSnapshot snapshot = initial;
        initial = null;
        if (snapshot == null) {
            return List.of();
        }
        ObjectPages objects = snapshot.select(range, selection, 0).items();
        return new MappedList<>(
                objects.size(),
                index -> new WatchEvent(
                        WatchEvent.Type.ADDED, objects.entry(index).length(), () -> objects.get(index), null));
    }

    /**
     * Waits for the next events.
     *
     * @return empty if no event arrived before the timeout
     * @throws io.kvorum.apimachinery.status.ApiException 410 if the watcher has fallen behind the retained history
     */
    public List<WatchEvent> next(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            position = cache.await(watcher, epoch, position, deadline - System.nanoTime());
            ResourceCache.Reading reading = cache.read(epoch, position, owner.upTo(), MAX_AT_ONCE);
            position = reading.position();
            List<WatchEvent> seen = seen(reading.changes());
            delivered = delivered.isBefore(reading.upTo()) ? reading.upTo() : delivered;
            if (!seen.isEmpty() || reading.changes().isEmpty()) {
                return seen;
            }
        }
    }

    private List<WatchEvent> seen(List<Change> changes) {
        List<WatchEvent> events = new ArrayList<>(changes.size());
        for (Change change : changes) {
            if (range.contains(change.key())) {
                WatchEvent event = change.seenBy(selection, isCovered, cache.source());
                if (event != null) {
                    events.add(event);
                }
            }
        }
        return events;
    }

    /** Returns the revision up to which all events are delivered, for bookmarks. */
    public Revision delivered() {
        return delivered;
    }
}
