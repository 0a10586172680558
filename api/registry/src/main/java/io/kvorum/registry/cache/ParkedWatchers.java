package io.kvorum.registry.cache;

import io.kvorum.apimachinery.codec.ObjectScanner.Scanned;
import io.kvorum.apimachinery.selector.FieldSelector;
import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.model.Bytes;
import io.kvorum.model.KeyRange;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The watchers of one resource that wait for a change. They are indexed by the one key or field value that they select, so that a pod's
 * change wakes the kubelet of its node and no other. Guarded by its owner's lock.
 */
final class ParkedWatchers {
    private final ObjectSource source;
    private final Set<Watcher> unindexed = new LinkedHashSet<>();
    private final Map<Bytes, Set<Watcher>> byKey = new HashMap<>();
    private final Map<String, FieldIndex> byField = new HashMap<>();

    /** @param sample any selection that names the field */
    private record FieldIndex(Selection sample, Map<String, Set<Watcher>> byValue) {}

    /** The part of a resource that one watcher selects, and its state while it is parked. */
    static final class Watcher {
        static final long NOT_WOKEN = -1;

        private final KeyRange range;
        private final Selection selection;
        private final FieldSelector.@Nullable Term term;
        private @Nullable Thread thread;
        private volatile long wokenAt = NOT_WOKEN;

        /** @param isCovered whether the attributes of a change suffice for the selection */
        Watcher(KeyRange range, Selection selection, boolean isCovered) {
            this.range = range;
            this.selection = selection;
            this.term = selection.fields().terms().stream()
                    .filter(each -> isCovered && each.isEqual() && !range.isSingle())
                    .findFirst()
                    .orElse(null);
        }

        /** Returns the ring position of the first change that may concern this watcher. Thread-safe. */
        long wokenAt() {
            return wokenAt;
        }
    }

    ParkedWatchers(ObjectSource source) {
        this.source = source;
    }

    /** Registers the calling thread. */
    void add(Watcher watcher) {
        watcher.thread = Thread.currentThread();
        watcher.wokenAt = Watcher.NOT_WOKEN;
        FieldSelector.Term term = watcher.term;
        if (term != null) {
            byField.computeIfAbsent(term.field(), _ -> new FieldIndex(watcher.selection, new HashMap<>()))
                    .byValue()
                    .computeIfAbsent(term.value(), _ -> new LinkedHashSet<>())
                    .add(watcher);
        } else if (watcher.range.isSingle()) {
            byKey.computeIfAbsent(watcher.range.start(), _ -> new LinkedHashSet<>())
                    .add(watcher);
        } else {
            unindexed.add(watcher);
        }
    }

    /** Removes a watcher that has not been woken. */
    void remove(Watcher watcher) {
        FieldSelector.Term term = watcher.term;
        if (term != null) {
            byField.computeIfPresent(term.field(), (_, index) -> {
                index.byValue().computeIfPresent(term.value(), (_, watchers) -> without(watchers, watcher));
                return index.byValue().isEmpty() ? null : index;
            });
        } else if (!unindexed.remove(watcher)) {
            byKey.computeIfPresent(watcher.range.start(), (_, watchers) -> without(watchers, watcher));
        }
    }

    private static @Nullable Set<Watcher> without(Set<Watcher> watchers, Watcher one) {
        watchers.remove(one);
        return watchers.isEmpty() ? null : watchers;
    }

    /** Removes the watchers that the change may concern, and adds their threads to the list. */
    void wake(Change change, long position, List<Thread> woken) {
        for (Iterator<Watcher> each = unindexed.iterator(); each.hasNext(); ) {
            Watcher watcher = each.next();
            if (watcher.range.contains(change.key())) {
                each.remove();
                wake(watcher, position, woken);
            }
        }
        if (!byKey.isEmpty()) {
            wake(byKey.remove(change.key().bytes()), position, woken);
        }
        if (byField.isEmpty()) {
            return;
        }
        Change.Attributes attributes = change.attributes(source);
        if (attributes == null) {
            wakeByField(position, woken);
            return;
        }
        for (Map.Entry<String, FieldIndex> field : byField.entrySet()) {
            wake(removeByValue(field, attributes.before()), position, woken);
            wake(removeByValue(field, attributes.after()), position, woken);
        }
        byField.values().removeIf(index -> index.byValue().isEmpty());
    }

    private static @Nullable Set<Watcher> removeByValue(Map.Entry<String, FieldIndex> field, @Nullable Scanned object) {
        FieldIndex index = field.getValue();
        return object == null ? null : index.byValue().remove(index.sample().value(field.getKey(), object));
    }

    void wakeAll(long position, List<Thread> woken) {
        wake(unindexed, position, woken);
        unindexed.clear();
        byKey.values().forEach(watchers -> wake(watchers, position, woken));
        byKey.clear();
        wakeByField(position, woken);
    }

    private void wakeByField(long position, List<Thread> woken) {
        byField.values()
                .forEach(index -> index.byValue().values().forEach(watchers -> wake(watchers, position, woken)));
        byField.clear();
    }

    private static void wake(@Nullable Collection<Watcher> watchers, long position, List<Thread> woken) {
        if (watchers != null) {
            for (Watcher watcher : watchers) {
                wake(watcher, position, woken);
            }
        }
    }

    private static void wake(Watcher watcher, long position, List<Thread> woken) {
        woken.add(watcher.thread);
        watcher.wokenAt = position;
    }
}
