package io.kvorum.simulation;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** Delays, duplicates, reorders and drops messages. Not thread-safe. */
final class Network {
    private final EventQueue agenda;
    private final Map<Integer, BiConsumer<Integer, Message>> receivers = new TreeMap<>();
    private final Set<String> cut = new TreeSet<>();
    private double loss;
    private double duplication;
    private double slowness;

    Network(EventQueue agenda) {
        this.agenda = agenda;
    }

    void trouble(double itsLoss, double itsDuplication, double itsSlowness) {
        loss = itsLoss;
        duplication = itsDuplication;
        slowness = itsSlowness;
    }

    void open(int member, BiConsumer<Integer, Message> receiver) {
        receivers.put(member, receiver);
    }

    void close(int member) {
        receivers.remove(member);
    }

    /** Drops all further messages from one member to the other. */
    void cut(int from, int to) {
        cut.add(from + ">" + to);
    }

    void heal() {
        cut.clear();
    }

    void send(int from, int to, Message message) {
        if (cut.contains(from + ">" + to) || agenda.chance(loss)) {
            return;
        }
        deliverLater(from, to, message);
        // Forwarded proposals are delivered at most once, as in the product.
        if (!(message instanceof Message.Forward) && agenda.chance(duplication)) {
            deliverLater(from, to, message);
        }
    }

    private void deliverLater(int from, int to, Message message) {
        long delay = agenda.chance(slowness) ? agenda.between(5_000, 150_000) : agenda.between(200, 2_000);
        agenda.in(delay, "message", () -> deliver(from, to, message));
    }

    private void deliver(int from, int to, Message message) {
        BiConsumer<Integer, Message> receiver = receivers.get(to);
        if (receiver != null && !cut.contains(from + ">" + to)) {
            agenda.note(from + " to " + to);
            receiver.accept(from, message);
        }
    }
}
