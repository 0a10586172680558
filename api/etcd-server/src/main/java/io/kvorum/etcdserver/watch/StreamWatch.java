package io.kvorum.etcdserver.watch;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.kvorum.engine.watch.OpenWatch;
import io.kvorum.model.Revision;
import io.kvorum.store.WatchBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One watch of a stream: its options and progress. The sender's thread delivers events; any thread may close it. */
final class StreamWatch {
    private final long id;
    private final boolean wantsPuts;
    private final boolean wantsDeletes;
    private final boolean wantsFragments;
    private final boolean wantsNotice;
    /** The revision reported to the client at creation. The watch may receive that revision slightly later. */
    private final long created;

    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile @Nullable OpenWatch open;
    private volatile long told;
    /** Progress was requested before the store's watch existed. */
    private volatile boolean isAsked;

    private long lastSent = System.nanoTime();
    private boolean owesNotice;

    StreamWatch(long id, WatchCreateRequest request, Revision from, Revision now) {
        this.id = id;
        this.created = now.value();
        this.wantsPuts = !request.getFiltersList().contains(WatchCreateRequest.FilterType.NOPUT);
        this.wantsDeletes = !request.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE);
        this.wantsFragments = request.getFragment();
        this.wantsNotice = request.getProgressNotify();
        this.told = from.value() - 1;
    }

    long id() {
        return id;
    }

    void startWith(OpenWatch opened) {
        open = opened;
        if (isClosed.get()) {
            opened.close();
        } else if (isAsked) {
            opened.requestProgress();
        }
    }

    // Called by the sender thread

    /** Returns the time until the next progress notification is due, if the client requested them. */
    long noticeIn(long silenceNanos) {
        return wantsNotice ? lastSent + silenceNanos - System.nanoTime() : silenceNanos;
    }

    /** Sends a progress notification once the store's current revision has been delivered. */
    void giveNotice() {
        lastSent = System.nanoTime();
        owesNotice = true;
        requestProgress();
    }

    void deliver(WatchBatch batch, WatchMessageCache messages) throws InterruptedException {
        List<Event> events = wanted(batch, messages);
        told = Math.max(told, batch.upTo().value());
        if (!events.isEmpty()) {
            send(messages.header(new Revision(Math.max(created, batch.upTo().value()))), events, messages);
        } else if (owesNotice && told >= created) {
            send(messages.header(new Revision(told)), List.of(), messages);
        } else {
            return;
        }
        owesNotice = false;
        lastSent = System.nanoTime();
    }

    private List<Event> wanted(WatchBatch batch, WatchMessageCache messages) {
        List<Event> events = new ArrayList<>(batch.events().size());
        for (io.kvorum.mvcc.Event event : batch.events()) {
            boolean isWanted = switch (event.type()) {
                case PUT -> wantsPuts;
                case DELETE -> wantsDeletes;
            };
            if (isWanted) {
                events.add(messages.message(event));
            }
        }
        return events;
    }

    /** Sends one response, or fragments if the client supports them. */
    private void send(ResponseHeader header, List<Event> events, WatchMessageCache messages)
            throws InterruptedException {
        WatchResponse.Builder part = part(header);
        int bytes = 0;
        for (Event event : events) {
            int size = event.getSerializedSize();
            if (wantsFragments && part.getEventsCount() > 0 && bytes + size > messages.maxBytes()) {
                messages.responses().deliver(part.setFragment(true).build(), this::isOpen);
                part = part(header);
                bytes = 0;
            }
            part.addEvents(event);
            bytes += size;
        }
        messages.responses().deliver(part.build(), this::isOpen);
    }

    private WatchResponse.Builder part(ResponseHeader header) {
        return WatchResponse.newBuilder().setHeader(header).setWatchId(id);
    }

    // Called by any thread

    void requestProgress() {
        isAsked = true;
        OpenWatch opened = open;
        if (opened != null) {
            opened.requestProgress();
        }
    }

    boolean isBehind(Revision revision) {
        return isOpen() && told < revision.value();
    }

    private boolean isOpen() {
        return !isClosed.get();
    }

    /** Closes the watch, and returns true if the watch was open. */
    boolean close() {
        if (!isClosed.compareAndSet(false, true)) {
            return false;
        }
        OpenWatch opened = open;
        if (opened != null) {
            opened.close();
        }
        return true;
    }
}
