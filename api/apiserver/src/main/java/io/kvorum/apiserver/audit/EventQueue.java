package io.kvorum.apiserver.audit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CountDownLatch;

/**
 * The events that wait to be written, in one queue per client, served round-robin. When the total size exceeds the limit, the events of
 * the client with the most bytes are truncated, and then dropped, newest first. Thread-safe.
 */
final class EventQueue {
    /** A queued event. The queue's lock guards it until it is taken or dropped. */
    static final class Entry {
        final CountDownLatch done = new CountDownLatch(1);
        volatile boolean isWritten;
        private Event event;
        private long bytes;

        Entry(Event event) {
            this.event = event;
            this.bytes = event.size();
        }

        Event event() {
            return event;
        }
    }

    private static final class ClientQueue {
        private final String client;
        private final Deque<Entry> entries = new ArrayDeque<>();
        private final Deque<Entry> untruncated = new ArrayDeque<>();
        private long bytes;

        ClientQueue(String client) {
            this.client = client;
        }
    }

    private final long maxBytes;

    /** The non-empty queues, in the order in which they are served. */
    private final SequencedMap<String, ClientQueue> queues = new LinkedHashMap<>();

    private long bytes;
    private boolean isClosed;

    EventQueue(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Adds an entry and returns the dropped entries, which may include it. */
    synchronized List<Entry> add(Entry entry) {
        ClientQueue queue = queues.computeIfAbsent(entry.event.client(), ClientQueue::new);
        queue.entries.add(entry);
        queue.untruncated.add(entry);
        resize(queue, entry.bytes);
        List<Entry> dropped = new ArrayList<>();
        while (bytes > maxBytes) {
            ClientQueue largest = Collections.max(queues.values(), Comparator.comparingLong(each -> each.bytes));
            if (largest.untruncated.isEmpty()) {
                dropped.add(largest.entries.removeLast());
                resize(largest, -dropped.getLast().bytes);
            } else {
                truncateNewest(largest);
            }
        }
        notifyAll();
        return dropped;
    }

    private void truncateNewest(ClientQueue queue) {
        Entry entry = queue.untruncated.removeLast();
        long before = entry.bytes;
        entry.event = entry.event.truncated();
        entry.bytes = entry.event.size();
        resize(queue, entry.bytes - before);
    }

    private void resize(ClientQueue queue, long change) {
        queue.bytes += change;
        bytes += change;
        if (queue.entries.isEmpty()) {
            queues.remove(queue.client);
        }
    }

    /** Waits for the next entry; empty if the queue is closed and has no more. */
    synchronized Optional<Entry> take() throws InterruptedException {
        while (queues.isEmpty()) {
            if (isClosed) {
                return Optional.empty();
            }
            wait();
        }
        ClientQueue queue = queues.firstEntry().getValue();
        queues.putLast(queue.client, queue);
        Entry entry = queue.entries.removeFirst();
        if (entry.equals(queue.untruncated.peekFirst())) {
            queue.untruncated.removeFirst();
        }
        resize(queue, -entry.bytes);
        return Optional.of(entry);
    }

    synchronized boolean isEmpty() {
        return queues.isEmpty();
    }

    synchronized void close() {
        isClosed = true;
        notifyAll();
    }
}
