package io.kvorum.mvcc.statemachine;

import io.kvorum.mvcc.storage.RevisionKey;
import java.util.Arrays;

/**
 * The revisions of one key across all its generations, oldest first, with the create revision and version of the newest one (older ones
 * have theirs in their records). One thread at a time writes; any thread may query existing revisions, whose positions do not change.
 *
 * <p>Each change takes two numbers: the revision, and the sub-revision with a tombstone flag in the lowest bit. A put at 5.0, a deletion
 * at 7.2 and a put at 9.0 are {@code [5,0, 7,5, 9,0]}. It grows in place, because a new object for each put would make the garbage
 * collector scan the index for it.
 */
final class KeyHistory {
    private static final long[] NOTHING = {};
    /** The history of an unknown key. Never modified. */
    static final KeyHistory EMPTY = new KeyHistory();

    private volatile long[] cells;
    /** The length is written after the array elements and read before them, so that readers see only complete elements. */
    private volatile int length;

    private long created;
    private long version;

    KeyHistory() {
        this(NOTHING, 0, 0, 0);
    }

    private KeyHistory(long[] cells, int length, long created, long version) {
        this.cells = cells;
        this.length = length;
        this.created = created;
        this.version = version;
    }

    /** Records a put, deriving the create revision and version from the history. */
    void put(long main, long sub) {
        if (isAlive()) {
            put(main, sub, created, version + 1);
        } else {
            put(main, sub, main, 1);
        }
    }

    void put(long main, long sub, long itsCreated, long itsVersion) {
        append(main, sub << 1, itsCreated, itsVersion);
    }

    void delete(long main, long sub) {
        append(main, (sub << 1) | 1, 0, 0);
    }

    private void append(long main, long mark, long itsCreated, long itsVersion) {
        int changes = length;
        int end = 2 * changes;
        if (cells.length == end) {
            cells = Arrays.copyOf(cells, Math.max(2, 2 * end));
        }
        cells[end] = main;
        cells[end + 1] = mark;
        created = itsCreated;
        version = itsVersion;
        length = changes + 1;
    }

    int changes() {
        return length;
    }

    boolean isEmpty() {
        return length == 0;
    }

    /** Returns true if the key exists after its newest change. Only the writing thread may call this method. */
    boolean isAlive() {
        int changes = length;
        return changes > 0 && !isDeletion(changes - 1);
    }

    /** Returns the revision that created the newest generation, or 0 if the key is deleted. */
    long created() {
        return created;
    }

    /** Returns the newest version, or 0 if the key is deleted. */
    long version() {
        return version;
    }

    long modified() {
        return isAlive() ? main(length - 1) : 0;
    }

    /** The index of the last change at or before the revision; -1 if there is none or it is a deletion. */
    int aliveAt(long revision) {
        int place = lastAt(revision);
        return place < 0 || isDeletion(place) ? -1 : place;
    }

    RevisionKey revision(int place) {
        return new RevisionKey(main(place), cells[2 * place + 1] >> 1);
    }

    boolean contains(RevisionKey revision) {
        int place = lastAt(revision.main());
        return place >= 0 && revision(place).equals(revision);
    }

    /**
     * Returns the history after compaction: the last change at or before the revision, and all later changes. As in etcd, a deletion
     * before the revision is dropped, but a deletion exactly at the revision is kept, because a watch may start at that revision.
     */
    KeyHistory compactedAt(long revision) {
        int keepFrom = Math.max(lastAt(revision), 0);
        int changes = length;
        if (changes > 0 && isDeletion(keepFrom) && main(keepFrom) < revision) {
            keepFrom++;
        }
        if (keepFrom == 0) {
            return this;
        }
        return keepFrom == changes
                ? EMPTY
                : new KeyHistory(
                        Arrays.copyOfRange(cells, 2 * keepFrom, 2 * changes), changes - keepFrom, created, version);
    }

    private int lastAt(long revision) {
        int changes = length;
        if (changes > 0 && main(changes - 1) <= revision) {
            return changes - 1;
        }
        int low = 0;
        int high = changes - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (main(middle) <= revision) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return low - 1;
    }

    private long main(int place) {
        return cells[2 * place];
    }

    private boolean isDeletion(int place) {
        return (cells[2 * place + 1] & 1) == 1;
    }
}
