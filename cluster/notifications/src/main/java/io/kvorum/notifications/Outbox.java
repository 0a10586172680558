package io.kvorum.notifications;

import io.kvorum.model.health.HealthProblem;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The notifications of one receiver. Each server has a copy. Copies merge to the same result in any order, so they need no quorum.
 * Notification IDs start with a sequence number, and sort in the order of their creation. Immutable.
 *
 * @param lastId the ID of the newest notification
 * @param open the open problems of the newest notification
 * @param pending the queue, oldest first
 * @param finished the IDs of the most recent notifications that were delivered or dropped
 */
record Outbox(String lastId, List<HealthProblem> open, List<Notification> pending, List<String> finished) {
    /** A full queue drops its oldest notification. */
    static final int MAX_PENDING = 50;

    static final Outbox EMPTY = new Outbox("0-", List.of(), List.of(), List.of());

    private static final int MAX_FINISHED = 100;

    Outbox {
        var done = new TreeSet<>(finished);
        var queue = new TreeMap<String, Notification>();
        pending.forEach(notification -> queue.put(notification.id(), notification));
        queue.keySet().removeAll(done);
        while (queue.size() > MAX_PENDING) {
            done.add(queue.pollFirstEntry().getKey());
        }
        while (done.size() > MAX_FINISHED) {
            done.removeFirst();
        }
        if (done.size() == MAX_FINISHED) {
            queue.headMap(done.first()).clear(); // from a server that was off for a long time
        }
        open = List.copyOf(open);
        pending = List.copyOf(queue.values());
        finished = List.copyOf(done);
    }

    /** @param runId distinguishes the notifications that both sides of a partition create */
    String nextId(String runId) {
        long sequence = Long.parseLong(lastId.substring(0, lastId.indexOf('-')));
        return String.format(Locale.ROOT, "%09d-%s", sequence + 1, runId);
    }

    Outbox add(Notification notification) {
        return new Outbox(notification.id(), notification.problems(), concat(pending, List.of(notification)), finished);
    }

    Outbox finish(Notification notification) {
        return new Outbox(lastId, open, pending, concat(finished, List.of(notification.id())));
    }

    Outbox merge(Outbox other) {
        Outbox newer = lastId.compareTo(other.lastId) >= 0 ? this : other;
        return new Outbox(newer.lastId, newer.open, concat(pending, other.pending), concat(finished, other.finished));
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
