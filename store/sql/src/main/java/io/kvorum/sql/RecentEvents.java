package io.kvorum.sql;

import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.Event;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The events of the newest revisions, contiguous and bounded by a memory budget. Guarded by its owner's lock. */
final class RecentEvents {
    /** The approximate memory overhead of an event. */
    private static final int EVENT_OVERHEAD_BYTES = 400;

    private final long budgetBytes;
    /** The event of revision {@code r} is at index {@code r % length}. */
    private @Nullable Entry[] entries = new @Nullable Entry[256];

    private long first;
    private long behindLast;
    private long bytes;

    /** @param newest the revision before the first one to be added */
    RecentEvents(long budgetBytes, long newest) {
        this.budgetBytes = budgetBytes;
        restart(newest);
    }

    /**
     * One event.
     *
     * @param endsTransaction whether the next revision belongs to another transaction
     */
    private record Entry(Event event, boolean endsTransaction) {
        long bytes() {
            Event before = event;
            long old = before.previous() == null ? 0 : before.previous().value().length();
            return EVENT_OVERHEAD_BYTES
                    + old
                    + event.now().key().bytes().length()
                    + event.now().value().length();
        }
    }

    void restart(long newest) {
        first = newest + 1;
        behindLast = first;
        bytes = 0;
        Arrays.fill(entries, null);
    }

    void add(Event event, boolean endsTransaction) {
        if (behindLast - first == entries.length) {
            grow();
        }
        Entry entry = new Entry(event, endsTransaction);
        entries[place(behindLast)] = entry;
        behindLast++;
        bytes += entry.bytes();
        while (bytes > budgetBytes && first < behindLast - 1) {
            bytes -= at(first).bytes();
            entries[place(first)] = null;
            first++;
        }
    }

    private void grow() {
        @Nullable Entry[] larger = new @Nullable Entry[entries.length * 2];
        for (long revision = first; revision < behindLast; revision++) {
            larger[(int) (revision % larger.length)] = at(revision);
        }
        entries = larger;
    }

    private int place(long revision) {
        return (int) (revision % entries.length);
    }

    private Entry at(long revision) {
        Entry entry = entries[place(revision)];
        if (entry == null) {
            throw new IllegalStateException("no event of revision " + revision);
        }
        return entry;
    }

    /**
     * The events in a range, in whole transactions.
     *
     * @param maxBytes after this many bytes, reading stops at the end of the current transaction
     * @return empty if {@code from} is no longer in memory
     */
    Optional<Stretch> from(long from, KeyRange range, long maxBytes) {
        if (from < first) {
            return Optional.empty();
        }
        List<Event> events = new ArrayList<>();
        long taken = 0;
        long revision = from;
        for (; revision < behindLast; revision++) {
            Entry entry = at(revision);
            if (range.contains(entry.event().now().key())) {
                events.add(entry.event());
                taken += entry.bytes();
            }
            if (taken >= maxBytes && entry.endsTransaction()) {
                revision++;
                break;
            }
        }
        return Optional.of(new Stretch(revision - 1, events));
    }

    /**
     * A chunk of history.
     *
     * @param upTo it contains all events up to and including this revision
     */
    record Stretch(long upTo, List<Event> events) {}
}
