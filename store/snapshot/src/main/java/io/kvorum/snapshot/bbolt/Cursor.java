package io.kvorum.snapshot.bbolt;

import io.kvorum.model.Bytes;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Iterates over one tree in key order and verifies that order. Holds one page per level. Not thread-safe. */
public final class Cursor {
    private final Pages pages;
    private final BitSet seen;
    private final Deque<Place> path = new ArrayDeque<>();
    private @Nullable Bytes last;
    private @Nullable Place here;

    Cursor(Pages pages, Node root, BitSet seen) {
        this.pages = pages;
        this.seen = seen;
        path.push(new Place(root));
    }

    /**
     * Moves to the next entry; the first call moves to the first one.
     *
     * @return false at the end
     * @throws SnapshotDamaged if a page is damaged
     */
    public boolean next() {
        while (!path.isEmpty()) {
            Place top = path.element();
            if (++top.index >= top.node.count()) {
                path.pop();
            } else if (top.node.isLeaf()) {
                last = after(top);
                here = top;
                return true;
            } else {
                path.push(descend(top));
            }
        }
        here = null;
        return false;
    }

    /** The element's key, which must be greater than all previous keys. */
    private Bytes after(Place place) {
        Bytes key = place.node.key(place.index);
        if (last != null && key.compareTo(last) <= 0) {
            throw place.node.damaged("the key of element %d is out of order".formatted(place.index));
        }
        return key;
    }

    private Place descend(Place branch) {
        Bytes least = after(branch);
        if (path.size() >= Layout.MAX_LEVELS) {
            throw branch.node.damaged("the tree has more than %d levels".formatted(Layout.MAX_LEVELS));
        }
        Node child = pages.node(branch.node.child(branch.index), seen);
        if (child.count() == 0 || child.key(0).compareTo(least) < 0) {
            throw child.damaged("the page is empty or starts before the key in its parent branch");
        }
        return new Place(child);
    }

    private Place here() {
        if (here == null) {
            throw new IllegalStateException("the cursor is not at an entry");
        }
        return here;
    }

    public Bytes key() {
        return here().node.key(here().index);
    }

    public Bytes value() {
        return here().node.value(here().index);
    }

    /** @throws SnapshotDamaged if the entry is a nested bucket, which etcd never writes */
    public void mustBePlain() {
        if (isBucket()) {
            throw damaged("found a nested bucket, which etcd never writes");
        }
    }

    boolean isBucket() {
        return here().node.isBucket(here().index);
    }

    /** The file offset of the value. */
    long valueAt() {
        return here().node.valueAt(here().index);
    }

    /** Creates the exception for a malformed key or value of the current entry. */
    public SnapshotDamaged damaged(String what) {
        long start = valueAt();
        return new SnapshotDamaged(pages.file(), start - key().length(), start + value().length(), what);
    }

    /** An element of a page. */
    private static final class Place {
        private final Node node;
        private int index = -1;

        Place(Node node) {
            this.node = node;
        }
    }
}
