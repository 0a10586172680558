package io.kvorum.engine.watch;

import io.kvorum.backend.BackendException;
import io.kvorum.engine.state.LayeredState;
import io.kvorum.engine.state.Replica;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Event;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.statemachine.HistoryReader;
import io.kvorum.mvcc.statemachine.ReadBudget;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchBatch;
import io.kvorum.store.WatchRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One watch. The hub delivers matching events while it is synced, and its reader fetches them while it lags. All mutable
 * fields are guarded by the hub's lock.
 *
 * <pre>
 *   lagging (reads the ring or the disk) --reaches the newest revision--> synced (receives events)
 *      ^---------------- too many events are queued, or a snapshot was loaded ---|
 * </pre>
 */
final class Watcher {
    private static final int MAX_WAITING_EVENTS = 1024;
    private static final long MAX_WAITING_BYTES = 1 << 20;
    private static final long MAX_BYTES_A_BATCH = 1 << 20;
    private static final Duration VIEW_TIMEOUT = Duration.ofSeconds(1);

    private final WatchHub hub;
    private final WatchRequest request;
    private final WatchSignal inbox;
    private final ArrayDeque<Match> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private boolean isLagging;
    private boolean isClosed;
    private boolean wantsProgress;

    /** True if the history was replaced by one that ends before this watch's position. */
    private boolean isCutOff;

    /** Events before this revision are delivered, queued or not requested. */
    private long next;

    /** The last revision reported to the reader. */
    private Revision reported;

    /** Requires the hub's lock. */
    Watcher(WatchHub hub, WatchRequest request, long start, WatchSignal inbox) {
        this.hub = hub;
        this.request = request;
        this.next = start;
        this.reported = new Revision(start - 1);
        this.inbox = inbox;
        this.isLagging = start <= hub.newest().value();
    }

    private record Match(Revision revision, Event event) {}

    KeyRange range() {
        return request.range();
    }

    /**
     * Passes an event to this watch. Called by the hub with its lock held.
     *
     * @param bare the event without the previous key-value
     */
    void hand(Revision revision, Event event, Event bare) {
        if (isLagging || revision.value() < next) {
            return;
        }
        if (waiting.size() >= MAX_WAITING_EVENTS || waitingBytes >= MAX_WAITING_BYTES || !inbox.hasSpace()) {
            lagFrom(
                    waiting.isEmpty()
                            ? revision.value()
                            : waiting.getFirst().revision().value());
        } else {
            waiting.add(new Match(revision, request.wantsPrevious() ? event : bare));
            waitingBytes += RevisionEvents.bytes(event);
            inbox.grew(1);
        }
        inbox.ring();
    }

    private void lagFrom(long revision) {
        isLagging = true;
        next = revision;
        inbox.grew(-waiting.size());
        waiting.clear();
        waitingBytes = 0;
    }

    /** Called by the hub with its lock held, after the history was replaced. */
    void fallBehind(Revision oldNewest, Revision newNewest) {
        if (!isLagging) {
            lagFrom(
                    waiting.isEmpty()
                            ? Math.max(next, oldNewest.value() + 1)
                            : waiting.getFirst().revision().value());
        }
        isCutOff |= reported.compareTo(newNewest) > 0 && !oldNewest.isBefore(reported);
        inbox.ring();
    }

    /** Wakes the watch's reader. Called by the hub with its lock held. */
    void wake() {
        inbox.ring();
    }

    // Methods that require the lock

    boolean isClosed() {
        return isClosed;
    }

    /** Returns true if the reader must fetch events itself with {@link #readOn}. */
    boolean isLagging() {
        return isLagging;
    }

    /** Returns true if the reader has nothing to do. */
    boolean isIdle() {
        return !isLagging && !isCutOff && waiting.isEmpty() && !owesProgress(hub.newest());
    }

    /** The compaction revision, if it prevents this watch from continuing. */
    Optional<Revision> overtakenBy() {
        return isCutOff ? Optional.of(hub.newest()) : Optional.empty();
    }

    /** The delivered events; empty if there are none or the watch is lagging. */
    Optional<WatchBatch> take() {
        return isLagging ? Optional.empty() : drain();
    }

    private Optional<WatchBatch> drain() {
        List<Event> events = new ArrayList<>();
        long bytes = 0;
        Revision upTo = hub.newest();
        while (!waiting.isEmpty()) {
            Revision revision = waiting.getFirst().revision();
            if (bytes >= MAX_BYTES_A_BATCH && !revision.equals(upTo)) {
                break;
            }
            Event event = waiting.removeFirst().event();
            events.add(event);
            bytes += RevisionEvents.bytes(event);
            waitingBytes -= RevisionEvents.bytes(event);
            inbox.grew(-1);
            upTo = revision;
        }
        return report(waiting.isEmpty() ? hub.newest() : upTo, events);
    }

    /**
     * Returns true if a progress notification is due. As in etcd, a watch that starts at a future revision reports no progress until the
     * replica reaches that revision, because an earlier revision would move the client backwards.
     */
    private boolean owesProgress(Revision upTo) {
        return wantsProgress && !upTo.isBefore(reported);
    }

    /** Returns empty if there is nothing new to report. */
    private Optional<WatchBatch> report(Revision upTo, List<Event> events) {
        boolean isNews = !events.isEmpty() || owesProgress(upTo) || reported.isBefore(upTo);
        if (!isNews) {
            return Optional.empty();
        }
        wantsProgress = false;
        reported = reported.isBefore(upTo) ? upTo : reported;
        return Optional.of(new WatchBatch(upTo, events));
    }

    // Methods that run without the lock

    /** Reads one chunk of history for a lagging watch, from memory or else from disk. */
    Optional<WatchBatch> readOn() {
        Replica replica = hub.replica();
        long from;
        Revision newest;
        hub.lock().lock();
        try {
            from = next;
            newest = hub.newest();
            isLagging = isLagging && from <= newest.value();
            if (!isLagging) {
                return Optional.empty();
            }
        } finally {
            hub.lock().unlock();
        }
        rejectCompacted(from, replica);
        Optional<HistoryReader.Chapter> chapter =
                hub.recent(from).map(pages -> matching(pages, newest)).or(() -> fromDisk(from, newest, replica));
        rejectCompacted(from, replica);
        return chapter.flatMap(read -> advance(read, from, replica));
    }

    private static void rejectCompacted(long from, Replica replica) {
        Revision compacted = replica.compacted();
        if (from < compacted.value()) {
            throw new StoreException.Compacted(compacted);
        }
    }

    private HistoryReader.Chapter matching(List<RevisionEvents> pages, Revision newest) {
        List<Event> events = new ArrayList<>();
        Revision upTo = newest;
        long bytes = 0;
        for (RevisionEvents page : pages) {
            for (Event event : page.events()) {
                if (range().contains(event.now().key())) {
                    events.add(event);
                    bytes += RevisionEvents.bytes(event);
                }
            }
            upTo = page.revision();
            if (bytes >= MAX_BYTES_A_BATCH) {
                break;
            }
        }
        return new HistoryReader.Chapter(upTo, events);
    }

    private Optional<HistoryReader.Chapter> fromDisk(long from, Revision newest, Replica replica) {
        try (LayeredState state = replica.state(VIEW_TIMEOUT)) {
            return Optional.of(replica.reader().events(range(), new Revision(from), newest, MAX_BYTES_A_BATCH, state));
        } catch (BackendException.Closed | BackendException.TooManyViews e) {
            // The state was just replaced, or there are too many readers: retry.
            return Optional.empty();
        }
    }

    private Optional<WatchBatch> advance(HistoryReader.Chapter chapter, long from, Replica replica) {
        hub.lock().lock();
        try {
            if (hub.replica() != replica || next != from) {
                return Optional.empty();
            }
            next = chapter.upTo().value() + 1;
            boolean isWorthTelling =
                    !chapter.events().isEmpty() || next > hub.newest().value();
            return isWorthTelling ? report(chapter.upTo(), chapter.events()) : Optional.empty();
        } finally {
            hub.lock().unlock();
        }
    }

    /** Adds or removes the previous key-values, as the watch requested. */
    WatchBatch completed(WatchBatch batch) {
        if (batch.events().stream().allMatch(this::isComplete)) {
            return batch;
        }
        List<Event> events = request.wantsPrevious()
                ? withPrevious(batch.events())
                : batch.events().stream().map(Event::withoutPrevious).toList();
        return new WatchBatch(batch.upTo(), events);
    }

    private boolean isComplete(Event event) {
        return request.wantsPrevious() ? event.isCreation() || event.previous() != null : event.previous() == null;
    }

    private List<Event> withPrevious(List<Event> events) {
        Replica replica = hub.replica();
        var budget = new ReadBudget();
        try (LayeredState state = replica.state(VIEW_TIMEOUT)) {
            return events.stream()
                    .map(event -> isComplete(event) ? event : withPrevious(event, replica, state))
                    .map(event -> charged(event, budget))
                    .toList();
        } catch (ReadBudget.Exceeded _) {
            throw new StoreException.ResponseTooLarge(
                    "the previous values of one watch response exceed %d MiB; watch without them"
                            .formatted(ReadBudget.MAX_BYTES >> 20));
        } catch (BackendException.Closed | BackendException.TooManyViews e) {
            return events;
        }
    }

    private static Event charged(Event event, ReadBudget budget) {
        KeyValue previous = event.previous();
        budget.charge(previous == null ? 0 : previous.value().length());
        return event;
    }

    private static Event withPrevious(Event event, Replica replica, LayeredState state) {
        return new Event(
                event.type(),
                event.now(),
                replica.reader().before(event.now().key(), event.now().modified(), state));
    }

    void requestProgress() {
        hub.lock().lock();
        try {
            wantsProgress = true;
            inbox.ring();
        } finally {
            hub.lock().unlock();
        }
    }

    void close() {
        hub.lock().lock();
        try {
            if (!isClosed) {
                isClosed = true;
                inbox.grew(-waiting.size());
                waiting.clear();
                hub.leave(this);
            }
        } finally {
            hub.lock().unlock();
        }
    }
}
