package io.kvorum.membership.formation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Simulates new hosts that start in any order, with lost and delayed messages, partitions and power losses. */
final class FounderElectionTest {
    private static final Duration TICK = Duration.ofMillis(500);
    private static final int FAULTY_TICKS = 1000;

    private static final class Host {
        private Vote stored;
        private FounderElection running;
        private int startTick;
        private int side;
        private boolean isFounder;
        private boolean hasJoined;
    }

    private record Message(int due, Host to, Vote vote) {}

    private static final class Simulation {
        private final Random random;
        private final List<Host> hosts;
        private final List<Message> messages = new ArrayList<>();
        private int tick;

        Simulation(long seed, int count) {
            random = new Random(seed);
            hosts = Stream.generate(Host::new).limit(count).toList();
        }

        void run(int ticks, boolean hasFaults) {
            for (int end = tick + ticks; tick < end; tick++) {
                for (Host host : hosts) {
                    if (!hasFaults) {
                        host.side = 0;
                    } else if (random.nextInt(40) == 0) {
                        host.side = random.nextInt(2);
                    }
                    if (host.running == null && (!hasFaults || random.nextInt(30) == 0)) {
                        host.running = new FounderElection(
                                3,
                                new FounderElection.Elector(false, false),
                                host.stored != null
                                        ? host.stored
                                        : Vote.first(Long.toHexString(random.nextLong()), false));
                        host.startTick = tick;
                    } else if (hasFaults && random.nextInt(25) == 0) {
                        host.running = null;
                    }
                    step(host, hasFaults);
                }
            }
        }

        private void step(Host host, boolean hasFaults) {
            List<Message> due = messages.stream()
                    .filter(message -> message.to() == host && message.due() <= tick)
                    .toList();
            messages.removeAll(due);
            if (host.running == null || host.isFounder || host.hasJoined) {
                return;
            }
            // A founder's cluster is slow to respond.
            if ((!hasFaults || random.nextInt(50) == 0)
                    && hosts.stream()
                            .anyMatch(other -> other.isFounder && other.running != null && other.side == host.side)) {
                host.hasJoined = true;
                return;
            }
            Duration now = TICK.multipliedBy(tick - host.startTick);
            due.forEach(message -> host.running.hear(message.vote(), now));
            Vote before = host.running.own();
            host.isFounder = host.running.step(Vote.NO_BACKUP, now);
            Vote own = host.running.own();
            host.stored = own.equals(before) ? host.stored : own;
            hosts.stream()
                    .filter(other ->
                            other.side == host.side && !host.isFounder && (!hasFaults || random.nextInt(4) > 0))
                    .forEach(other ->
                            messages.add(new Message(tick + 1 + (hasFaults ? random.nextInt(6) : 0), other, own)));
        }

        long founders() {
            return hosts.stream().filter(host -> host.isFounder).count();
        }
    }

    @Test
    void threeToFiveHostsCreateExactlyOneCluster() {
        for (long seed = 0; seed < 600; seed++) {
            var simulation = new Simulation(seed, 3 + (int) (seed % 3));
            simulation.run(simulation.random.nextInt(FAULTY_TICKS), true);
            simulation.run(60, false);

            assertThat(simulation.founders()).as("seed %d", seed).isOne();
            assertThat(simulation.hosts).as("seed %d", seed).allMatch(host -> host.isFounder || host.hasJoined);
        }
    }

    @Test
    void twoHostsCreateNoneHoweverOftenTheyRestart() {
        for (long seed = 0; seed < 100; seed++) {
            var simulation = new Simulation(seed, 2);
            simulation.run(FAULTY_TICKS, true);
            simulation.run(60, false);

            assertThat(simulation.founders()).as("seed %d", seed).isZero();
        }
    }

    @Test
    void recordedVotesDoNotElectAReplacement() {
        var election = new FounderElection(3, new FounderElection.Elector(false, false), Vote.first("01", false));
        for (int second = 0; second < 30; second++) {
            election.hear(new Vote("b", 0, "a", 0, Vote.NO_BACKUP), Duration.ofSeconds(second));
            election.hear(new Vote("c", 0, "a", 0, Vote.NO_BACKUP), Duration.ofSeconds(second));

            assertThat(election.step(Vote.NO_BACKUP, Duration.ofSeconds(second)))
                    .isFalse();
        }
    }

    @Test
    void aVoteForAFailedHostEnds() {
        var election = new FounderElection(
                3, new FounderElection.Elector(false, false), new Vote("b", 0, "a", 0, Vote.NO_BACKUP));

        election.step(Vote.NO_BACKUP, FounderElection.VOTE_LIFETIME);
        assertThat(election.own().candidate()).isEqualTo("a");
        election.step(Vote.NO_BACKUP, FounderElection.VOTE_LIFETIME.plus(TICK));
        assertThat(election.own().candidate()).isEmpty();
    }
}
