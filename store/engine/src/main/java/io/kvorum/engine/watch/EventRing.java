package io.kvorum.engine.watch;

import io.kvorum.model.Revision;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events of the newest revisions, contiguous and bounded by a memory budget. Guarded by its owner's lock. */
final class EventRing {
    private final long budgetBytes;
    private @Nullable RevisionEvents[] pages = new @Nullable RevisionEvents[256];

    /** The revision of the oldest page, and the number of pages. */
    private long first;

    private int count;
    private long bytes;

    EventRing(long budgetBytes, Revision newest) {
        this.budgetBytes = budgetBytes;
        this.first = newest.value() + 1;
    }

    /** Clears the ring. The next revision to be added is the one after {@code newest}. */
    void restart(Revision newest) {
        pages = new @Nullable RevisionEvents[256];
        first = newest.value() + 1;
        count = 0;
        bytes = 0;
    }

    void add(RevisionEvents page) {
        if (count == pages.length) {
            grow();
        }
        pages[slot(page.revision().value())] = page;
        count++;
        bytes += page.bytes();
        while (bytes > budgetBytes && count > 0) {
            dropOldest();
        }
    }

    private void grow() {
        @Nullable RevisionEvents[] wider = new @Nullable RevisionEvents[pages.length * 2];
        for (long revision = first; revision < first + count; revision++) {
            wider[(int) (revision & (wider.length - 1))] = pages[slot(revision)];
        }
        pages = wider;
    }

    private void dropOldest() {
        int slot = slot(first);
        RevisionEvents oldest = pages[slot];
        bytes -= oldest == null ? 0 : oldest.bytes();
        pages[slot] = null;
        first++;
        count--;
    }

    private int slot(long revision) {
        return (int) (revision & (pages.length - 1));
    }

    /** The first revision in the ring; one after the newest if the ring is empty. */
    long first() {
        return first;
    }

    /** Returns up to {@code most} pages, starting at the revision, which must be in the ring. */
    List<RevisionEvents> from(long revision, int most) {
        List<RevisionEvents> found = new ArrayList<>();
        for (long at = revision; at < first + count && found.size() < most; at++) {
            RevisionEvents page = pages[slot(at)];
            if (page != null) {
                found.add(page);
            }
        }
        return found;
    }
}
