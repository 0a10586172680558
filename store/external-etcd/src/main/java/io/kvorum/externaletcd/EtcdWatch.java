package io.kvorum.externaletcd;

import io.etcd.jetcd.api.WatchResponse;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Event;
import io.kvorum.mvcc.auth.AuthProblem;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchBatch;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A watch that survives connection failures: it resumes after the last revision it received, on any member that responds. It delivers no
 * events while no member responds.
 */
final class EtcdWatch implements WatchStream {
    private static final Duration PAUSE = Duration.ofMillis(300);

    private final MemberChannels members;
    private final ConnectionState contact;
    private final WatchRequest request;
    private final long rollbacks;
    private final Set<EtcdWatch> all;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition closing = lock.newCondition();
    /** This field and the next two are guarded by the lock. */
    private @Nullable WatchCall call;

    private boolean isClosed;
    private @Nullable Revision wantedProgress;

    /** The last revision received. Used only by the reader. */
    private Revision upTo;
    /** The events of a revision that may continue in the next fragment. Used only by the reader. */
    private final List<Event> incomplete = new ArrayList<>();

    /**
     * @param upTo events up to this revision are skipped
     * @param all the store's open watches, from which this one removes itself when closed
     */
    EtcdWatch(
            MemberChannels members, ConnectionState contact, WatchRequest request, Revision upTo, Set<EtcdWatch> all) {
        this.members = members;
        this.contact = contact;
        this.request = request;
        this.upTo = upTo;
        this.rollbacks = contact.rollbacks();
        this.all = all;
    }

    @Override
    public Optional<WatchBatch> next(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            WatchCall open = open();
            Optional<WatchBatch> progress = progress();
            if (progress.isPresent()) {
                return progress;
            }
            switch (open.next(deadline)) {
                case WatchCall.News.Response(WatchResponse response) -> {
                    Optional<WatchBatch> batch = batch(response, open);
                    if (batch.isPresent()) {
                        return batch;
                    }
                }
                case WatchCall.News.Ended(var ignored) -> leave(open, deadline);
                case WatchCall.News.Nothing() -> {
                    if (deadline - System.nanoTime() <= 0) {
                        rejectIfOver();
                        return Optional.empty();
                    }
                }
            }
        }
    }

    private WatchCall open() {
        lock.lock();
        try {
            rejectIfOver();
            WatchCall present = call;
            if (present == null) {
                present = WatchCall.ofEverything(members.current(), upTo.value() + 1, request.wantsPrevious());
                call = present;
            }
            return present;
        } finally {
            lock.unlock();
        }
    }

    private void rejectIfOver() {
        contact.rejectIfStopped();
        if (isClosed) {
            throw new StoreException.Stopped("the watch is closed");
        }
        if (rollbacks != contact.rollbacks()) {
            throw new StoreException.Compacted(contact.newest());
        }
    }

    /** A progress notification, if one was requested and the watch has reached the requested revision. */
    private Optional<WatchBatch> progress() {
        lock.lock();
        try {
            if (wantedProgress == null || upTo.isBefore(wantedProgress)) {
                return Optional.empty();
            }
            wantedProgress = null;
            return Optional.of(new WatchBatch(upTo, List.of()));
        } finally {
            lock.unlock();
        }
    }

    /** Converts a response to a batch of whole revisions. Returns empty if none of those revisions has an event in the watched range. */
    private Optional<WatchBatch> batch(WatchResponse response, WatchCall from) throws InterruptedException {
        if (response.getCompactRevision() > 0) {
            Revision compacted = new Revision(response.getCompactRevision());
            contact.compacted(compacted);
            throw new StoreException.Compacted(compacted);
        }
        if (response.getCanceled()) {
            if (response.getCancelReason().contains("permission denied")) {
                throw new StoreException.AuthRejected(AuthProblem.PERMISSION_DENIED);
            }
            leave(from, System.nanoTime() + PAUSE.toNanos());
            return Optional.empty();
        }
        if (response.getEventsCount() == 0) {
            return Optional.empty();
        }
        Revision seen = upTo;
        List<Event> events = new ArrayList<>(response.getEventsCount());
        for (Event event : completeRevisions(response)) {
            // a lagging member may repeat events that another one has sent
            if (seen.isBefore(event.now().modified())) {
                upTo = event.now().modified();
                if (request.range().contains(event.now().key())) {
                    events.add(event);
                }
            }
        }
        return events.isEmpty() ? Optional.empty() : Optional.of(new WatchBatch(upTo, events));
    }

    private List<Event> completeRevisions(WatchResponse response) {
        response.getEventsList().forEach(event -> incomplete.add(EtcdResponses.event(event)));
        int end = incomplete.size();
        Revision last = incomplete.getLast().now().modified();
        while (response.getFragment()
                && end > 0
                && incomplete.get(end - 1).now().modified().equals(last)) {
            end--;
        }
        List<Event> complete = List.copyOf(incomplete.subList(0, end));
        incomplete.subList(0, end).clear();
        return complete;
    }

    /** Switches to the next member after a pause, which closing the watch interrupts. */
    private void leave(WatchCall broken, long deadline) throws InterruptedException {
        broken.close();
        incomplete.clear();
        members.leave(broken.member());
        lock.lock();
        try {
            call = null;
            long left = Math.min(PAUSE.toNanos(), deadline - System.nanoTime());
            while (!isClosed && !contact.isStopped() && left > 0) {
                left = closing.awaitNanos(left);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void requestProgress() {
        lock.lock();
        try {
            wantedProgress = contact.newest();
            wake();
        } finally {
            lock.unlock();
        }
    }

    /** Makes the reader check whether the store is still open. */
    void wake() {
        lock.lock();
        try {
            closing.signalAll();
            if (call != null) {
                call.wake();
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            isClosed = true;
            closing.signalAll();
            if (call != null) {
                call.close();
            }
        } finally {
            lock.unlock();
        }
        all.remove(this);
    }
}
