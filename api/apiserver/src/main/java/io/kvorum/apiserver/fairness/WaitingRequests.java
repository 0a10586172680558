package io.kvorum.apiserver.fairness;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * The queue of one priority level, FIFO within each flow. The flow that uses the fewest seats is next; a tie goes to the least recently
 * served. Not thread-safe.
 */
final class WaitingRequests {
    /** One request; its thread waits for {@link #admitted}. */
    record Ticket(String flow, int seats, CountDownLatch admitted) {
        Ticket(String flow, int seats) {
            this(flow, seats, new CountDownLatch(1));
        }
    }

    private static final class Flow {
        private final Deque<Ticket> waiting = new ArrayDeque<>();
        private int seatsInUse;

        private boolean isIdle() {
            return waiting.isEmpty() && seatsInUse == 0;
        }
    }

    /** The flows, in the order in which they were last served. Idle flows are removed. */
    private final Map<String, Flow> flows = new LinkedHashMap<>();

    private int size;

    int size() {
        return size;
    }

    int size(String flow) {
        Flow known = flows.get(flow);
        return known == null ? 0 : known.waiting.size();
    }

    void add(Ticket ticket) {
        flows.computeIfAbsent(ticket.flow(), any -> new Flow()).waiting.add(ticket);
        size++;
    }

    /** @return false if the request is no longer queued */
    boolean remove(Ticket ticket) {
        Flow flow = flows.get(ticket.flow());
        boolean wasThere = flow != null && flow.waiting.remove(ticket);
        if (wasThere) {
            size--;
            forgetIfIdle(ticket.flow());
        }
        return wasThere;
    }

    /** Returns the next ticket without removing it; null if the queue is empty. */
    @Nullable
    Ticket next() {
        Flow fewest = null;
        for (Flow flow : flows.values()) {
            if (!flow.waiting.isEmpty() && (fewest == null || flow.seatsInUse < fewest.seatsInUse)) {
                fewest = flow;
            }
        }
        return fewest == null ? null : fewest.waiting.peek();
    }

    /** Adds a request's seats to the flow's usage. */
    void use(String name, int seats) {
        Flow flow = flows.remove(name);
        Flow served = flow == null ? new Flow() : flow;
        served.seatsInUse += seats;
        flows.put(name, served);
    }

    void release(String name, int seats) {
        Flow flow = flows.get(name);
        if (flow != null) {
            flow.seatsInUse -= seats;
            forgetIfIdle(name);
        }
    }

    private void forgetIfIdle(String name) {
        flows.computeIfPresent(name, (any, flow) -> flow.isIdle() ? null : flow);
    }
}
