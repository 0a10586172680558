package io.kvorum.registry.cache;

import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The objects of one resource at one revision. Immutable. */
public final class ObjectSnapshot {
    /** A page with a limit ends early at this size, since clients buffer whole pages. */
    public static final long MAX_LIMITED_BYTES = 16 << 20;

    private final ObjectSource source;
    private final SortedTree<CachedObject> tree;
    private final Revision revision;
    private final List<Key> unreadable;

    ObjectSnapshot(ObjectSource source, SortedTree<CachedObject> tree, Revision revision, Collection<Key> unreadable) {
        this.source = source;
        this.tree = tree;
        this.revision = revision;
        this.unreadable = List.copyOf(unreadable);
    }

    /** @param remaining the objects in the range after the page, selected or not; 0 when the page is the last */
    public record Page(ObjectPages items, long remaining) {}

    public Revision revision() {
        return revision;
    }

    /** Returns true if the resource did not change between the two snapshots. */
    @SuppressWarnings("ReferenceEquality") // Each change makes a new tree.
    boolean hasSameObjects(ObjectSnapshot other) {
        return tree == other.tree && unreadable.equals(other.unreadable);
    }

    /** @param other a revision at which the resource had the same objects */
    ObjectSnapshot at(Revision other) {
        return new ObjectSnapshot(source, tree, other, unreadable);
    }

    /** The keys of objects that are left out because they cannot be decoded. */
    public List<Key> unreadable() {
        return unreadable;
    }

    public Optional<StoredObject> find(Key key) {
        return Optional.ofNullable(tree.find(key)).map(entry -> source.read(entry, revision));
    }

    /** @param limit 0 for all */
    public Page select(KeyRange range, Selection selection, long limit) {
        ObjectPages items = new ObjectPages(source, revision);
        boolean isAdjacent = false;
        int node = NodeNameHash.of(selection);
        for (CachedObject entry : tree.from(range.start(), range.end())) {
            if (isFull(items, limit)) {
                return new Page(
                        items,
                        tree.rankOfEnd(range.end()) - tree.rank(entry.key().bytes()));
            }
            boolean matches =
                    !NodeNameHash.differ(entry.nodeNameHash(), node) && source.matches(entry, selection, revision);
            if (matches) {
                items.append(entry, isAdjacent);
            }
            isAdjacent = matches;
        }
        return new Page(items, 0);
    }

    static boolean isFull(ObjectPages items, long limit) {
        return limit > 0 && (items.size() == limit || items.bytes() >= MAX_LIMITED_BYTES);
    }
}
