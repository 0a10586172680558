package io.kvorum.apiserver.fairness;

import io.kvorum.model.share.ClientKey;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * The queue of one priority level, FIFO within each flow. The client that uses the fewest seats is next, and among its flows the one that
 * uses the fewest; a tie goes to the least recently served. Not thread-safe.
 */
final class WaitingRequests {
    /** One request; its thread waits for {@link #admitted}. */
    record Ticket(ClientKey client, String flow, int seats, CountDownLatch admitted) {
        Ticket(ClientKey client, String flow, int seats) {
            this(client, flow, seats, new CountDownLatch(1));
        }
    }

    private static final class Flow {
        private final Deque<Ticket> waiting = new ArrayDeque<>();
        private int seatsInUse;
    }

    private static final class Client {
        /** The flows, in the order in which they were last served. Idle flows are removed. */
        private final SequencedMap<String, Flow> flows = new LinkedHashMap<>();

        private int seatsInUse;
        private int waiting;

        private Flow flow(Ticket ticket) {
            return flows.computeIfAbsent(ticket.flow(), _ -> new Flow());
        }

        private @Nullable Ticket next() {
            Flow fewest = null;
            for (Flow flow : flows.values()) {
                if (!flow.waiting.isEmpty() && (fewest == null || flow.seatsInUse < fewest.seatsInUse)) {
                    fewest = flow;
                }
            }
            return fewest == null ? null : fewest.waiting.peek();
        }
    }

    /** The clients, in the order in which they were last served. Idle clients are removed. */
    private final SequencedMap<ClientKey, Client> clients = new LinkedHashMap<>();

    private int size;

    int size() {
        return size;
    }

    int sizeOfClient(Ticket ticket) {
        Client client = clients.get(ticket.client());
        return client == null ? 0 : client.waiting;
    }

    int sizeOfFlow(Ticket ticket) {
        Client client = clients.get(ticket.client());
        Flow flow = client == null ? null : client.flows.get(ticket.flow());
        return flow == null ? 0 : flow.waiting.size();
    }

    int seatsOfClient(Ticket ticket) {
        Client client = clients.get(ticket.client());
        return client == null ? 0 : client.seatsInUse;
    }

    void add(Ticket ticket) {
        Client client = client(ticket);
        client.flow(ticket).waiting.add(ticket);
        client.waiting++;
        size++;
    }

    /** @return false if the request is no longer queued */
    boolean remove(Ticket ticket) {
        Client client = client(ticket);
        Flow flow = client.flow(ticket);
        boolean wasThere = flow.waiting.remove(ticket);
        if (wasThere) {
            client.waiting--;
            size--;
        }
        forgetIfIdle(ticket, client, flow);
        return wasThere;
    }

    /** Returns the next ticket without removing it; null if the queue is empty. */
    @Nullable
    Ticket next() {
        if (size == 0) {
            return null;
        }
        Client fewest = null;
        for (Client client : clients.values()) {
            if (client.waiting > 0 && (fewest == null || client.seatsInUse < fewest.seatsInUse)) {
                fewest = client;
            }
        }
        return fewest == null ? null : fewest.next();
    }

    /** Adds a request's seats to the usage of its client and flow. */
    void use(Ticket ticket) {
        Client client = client(ticket);
        Flow flow = client.flow(ticket);
        client.seatsInUse += ticket.seats();
        flow.seatsInUse += ticket.seats();
        client.flows.putLast(ticket.flow(), flow);
        clients.putLast(ticket.client(), client);
    }

    void release(Ticket ticket) {
        Client client = client(ticket);
        Flow flow = client.flow(ticket);
        client.seatsInUse -= ticket.seats();
        flow.seatsInUse -= ticket.seats();
        forgetIfIdle(ticket, client, flow);
    }

    private Client client(Ticket ticket) {
        return clients.computeIfAbsent(ticket.client(), _ -> new Client());
    }

    private void forgetIfIdle(Ticket ticket, Client client, Flow flow) {
        if (flow.waiting.isEmpty() && flow.seatsInUse == 0) {
            client.flows.remove(ticket.flow());
        }
        if (client.flows.isEmpty()) {
            clients.remove(ticket.client());
        }
    }
}
