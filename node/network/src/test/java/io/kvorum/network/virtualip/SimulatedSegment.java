package io.kvorum.network.virtualip;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Three servers, a foreign host and a client on a network with random delays. Times are milliseconds. */
final class SimulatedSegment {
    static final Readiness FOLLOWER = new Readiness(Readiness.Proxy.READY, true, false);

    final SplittableRandom random;
    final List<Host> servers;
    final Host foreign = new Host(9);
    int lossPercent;
    boolean clientReachesAllPartitions;
    /** How often a server has taken the address. */
    int takeovers;
    /** The neighbour cache of the client, which is in partition 0. */
    @Nullable
    Host cached;

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::order));
    private long now;
    private long order;

    private record Event(long time, long order, Runnable action) {}

    SimulatedSegment(long seed) {
        random = new SplittableRandom(seed);
        servers = IntStream.rangeClosed(1, 3).mapToObj(Host::new).toList();
        servers.forEach(server -> after(random.nextInt(300), server::start));
    }

    void run(long time) {
        long end = now + time;
        while (!events.isEmpty() && events.element().time() <= end) {
            Event event = events.remove();
            now = event.time();
            event.action().run();
        }
        now = end;
    }

    List<Host> holders() {
        return servers.stream().filter(Host::isHolder).toList();
    }

    private void after(long delay, Runnable action) {
        events.add(new Event(now + delay, order++, action));
    }

    /** A kernel, and the server process if it runs. */
    final class Host {
        final Mac mac;
        Readiness readiness = FOLLOWER;
        int partition;
        boolean dropsClaims;

        /** Also identifies the cluster. */
        long writes = 10_000;

        @Nullable
        AddressElection election;

        private final List<Consumer<AddressElection>> inbox = new ArrayList<>();
        private boolean isStopping;
        private long clockOffset;
        private long addressExpiry;
        private long pausedUntil;
        private long lastDelivery;
        private int steps;

        private Host(int number) {
            mac = new Mac(number);
        }

        /** Starts the server or its standby, which inherits the address if the interface has it. */
        void start() {
            start(now < addressExpiry);
        }

        private void start(boolean isHolder) {
            clockOffset = random.nextInt();
            election = isHolder ? AddressElection.asHolder(mac, clock()) : new AddressElection(mac, clock());
            isStopping = false;
            inbox.clear();
            step();
        }

        void stop() {
            isStopping = true;
            step();
        }

        void kill() {
            election = null;
        }

        void powerOff() {
            kill();
            addressExpiry = 0;
        }

        void pause(long time) {
            pausedUntil = now + time;
            after(time, this::step);
        }

        void answerProbes() {
            addressExpiry = Long.MAX_VALUE;
        }

        void announce() {
            cached = partition == 0 || clientReachesAllPartitions ? this : cached;
            broadcast(this::answer);
        }

        private boolean isHolder() {
            return election != null && election.isHolder() && now >= pausedUntil;
        }

        private long clock() {
            return now + clockOffset;
        }

        private void step() {
            AddressElection running = election;
            if (running == null || now < pausedUntil) {
                return;
            }
            inbox.forEach(frame -> frame.accept(running));
            inbox.clear();
            boolean wasHolder = running.isHolder();
            AddressElection.Actions actions = running.step(readiness, isStopping, clock());
            takeovers += running.isHolder() && !wasHolder ? 1 : 0;
            if (running.isHolder() || wasHolder) {
                addressExpiry = running.isHolder() ? now + 8500 : 0;
            }
            perform(actions);
            int step = ++steps;
            after(actions.pauseMillis() + random.nextInt(5, 10), () -> {
                if (step == steps) {
                    step();
                }
            });
        }

        private void perform(AddressElection.Actions actions) {
            Claim claim = actions.claim();
            if (claim != null && !dropsClaims) {
                broadcast(to -> {
                    to.inbox.add(receiver -> {
                        if (writes == to.writes) {
                            receiver.onClaim(List.of(mac), claim, to.clock());
                        } else {
                            receiver.onRivalClaim(List.of(mac), claim, Seniority.of(writes, to.writes), to.clock());
                        }
                    });
                    after(random.nextInt(5), to::step);
                });
            }
            if (actions.probes()) {
                broadcast(to -> {
                    if (now < to.addressExpiry) {
                        to.send(this, to::answer);
                    }
                });
            }
            if (actions.announces()) {
                announce();
            }
        }

        private void answer(Host to) {
            to.inbox.add(receiver -> receiver.onAnswer(mac, to.clock()));
        }

        private void broadcast(Consumer<Host> delivery) {
            servers.forEach(to -> send(to, delivery));
            send(foreign, delivery);
        }

        private void send(Host to, Consumer<Host> delivery) {
            if (!to.equals(this) && to.partition == partition && random.nextInt(100) >= lossPercent) {
                lastDelivery = Math.max(lastDelivery, now + random.nextInt(1, 5));
                after(lastDelivery - now, () -> delivery.accept(to));
            }
        }

        @Override
        public String toString() {
            return mac + " " + readiness;
        }
    }
}
