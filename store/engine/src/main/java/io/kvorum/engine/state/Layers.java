package io.kvorum.engine.state;

import io.kvorum.model.Bytes;
import io.kvorum.mvcc.storage.Changes;
import io.kvorum.mvcc.storage.Table;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The applied changes that are not yet in the database file: one layer that collects changes, and the previous one while it is being
 * flushed. A reader that gets the layers before it opens the file misses nothing, because flushed changes are in the file.
 *
 * @param leaving null while no flush is in progress
 */
public record Layers(@Nullable Layer leaving, Layer gathering) {
    public static Layers none() {
        return new Layers(null, new Layer());
    }

    /** The last change of the key; null if the file must be read. */
    Changes.@Nullable Change find(Table table, Bytes key) {
        Changes.Change found = gathering.find(table, key);
        return found == null && leaving != null ? leaving.find(table, key) : found;
    }

    /** Iterates over the changes in order, starting at the key (inclusive). */
    Walk from(Table table, Bytes key) {
        return new Walk(
                gathering.from(table, key).values().iterator(),
                leaving == null ? null : leaving.from(table, key).values().iterator());
    }

    long bytes() {
        return gathering.bytes() + (leaving == null ? 0 : leaving.bytes());
    }

    /** Iterates over both layers; for equal keys the newer entry wins. Not thread-safe. */
    static final class Walk {
        private final Iterator<Changes.Change> newer;
        private final @Nullable Iterator<Changes.Change> older;
        private Changes.@Nullable Change nextNewer;
        private Changes.@Nullable Change nextOlder;

        private Walk(Iterator<Changes.Change> newer, @Nullable Iterator<Changes.Change> older) {
            this.newer = newer;
            this.older = older;
            nextNewer = next(newer);
            nextOlder = next(older);
        }

        private static Changes.@Nullable Change next(@Nullable Iterator<Changes.Change> of) {
            return of != null && of.hasNext() ? of.next() : null;
        }

        /** The next entry, until {@link #pass} advances; null at the end. */
        Changes.@Nullable Change peek() {
            if (nextNewer == null || nextOlder == null) {
                return nextNewer == null ? nextOlder : nextNewer;
            }
            return nextNewer.key().compareTo(nextOlder.key()) <= 0 ? nextNewer : nextOlder;
        }

        void pass() {
            Changes.Change passed = peek();
            if (passed == null) {
                return;
            }
            if (nextNewer != null && nextNewer.key().equals(passed.key())) {
                nextNewer = next(newer);
            }
            if (nextOlder != null && nextOlder.key().equals(passed.key())) {
                nextOlder = next(older);
            }
        }
    }
}
