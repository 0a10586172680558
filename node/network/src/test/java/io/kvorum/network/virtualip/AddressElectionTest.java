package io.kvorum.network.virtualip;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.network.virtualip.SimulatedSegment.Host;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Runs each scenario with many seeds; {@code -Dseeds=N} sets their number. */
class AddressElectionTest {
    private static final Readiness LEADER = new Readiness(Readiness.Proxy.READY, true, true);
    private static final Readiness NO_QUORUM = new Readiness(Readiness.Proxy.READY, false, false);

    private SimulatedSegment segment = new SimulatedSegment(0);

    @Test
    void aLeaderElectionDoesNotMoveTheAddress() {
        simulate((holder, other) -> {
            holder.readiness = NO_QUORUM;
            assertNoTakeoverFor(1500);
            holder.readiness = SimulatedSegment.FOLLOWER;
            other.readiness = LEADER;
            assertNoTakeoverFor(5000);
        });
    }

    @Test
    void aRestartedServerDoesNotTakeTheAddress() {
        simulate((_, other) -> {
            other.readiness = LEADER;
            other.start();
            assertNoTakeoverFor(5000);
        });
    }

    @Test
    void theLeaderOfAnotherClusterDoesNotTakeTheAddressAndBothReportIt() {
        for (long writes : List.of(500L, 10_001L)) {
            simulate((holder, other) -> {
                other.writes = writes;
                other.readiness = LEADER;
                other.start();
                assertNoTakeoverFor(8000);
                assertThat(Objects.requireNonNull(holder.election).rival()).contains(other.mac);
                assertThat(Objects.requireNonNull(other.election).rival()).isPresent();
            });
        }
    }

    @Test
    void theOlderClusterTakesTheAddressFromAYoungerOne() {
        simulate((holder, _) -> {
            holder.writes = 500;
            holder.readiness = LEADER;
            assertThat(holderAfter(3000)).isNotEqualTo(holder);
            assertNoTakeoverFor(8000);
        });
    }

    @Test
    void aShortPauseDoesNotMoveTheAddress() {
        simulate((holder, _) -> {
            int takeovers = segment.takeovers;
            holder.pause(1100);
            assertThat(holderAfter(5000)).isEqualTo(holder);
            assertThat(segment.takeovers).isEqualTo(takeovers);
        });
    }

    @Test
    void theAddressMovesWithinASecondOfAPowerLoss() {
        simulate((holder, _) -> {
            holder.powerOff();
            assertThat(holderAfter(1000)).isNotEqualTo(holder);
        });
    }

    @Test
    void aStoppingHolderHandsOverAtOnce() {
        simulate((holder, _) -> {
            holder.stop();
            assertThat(holderAfter(100)).isNotEqualTo(holder);
        });
    }

    @Test
    void aKilledHolderWithoutAStandbyLosesTheAddressWhenItExpires() {
        simulate((holder, _) -> {
            holder.kill();
            assertNoTakeoverFor(8000);

            assertThat(holderAfter(1300)).isNotEqualTo(holder);
            assertNoTakeoverFor(6000);
        });
    }

    @Test
    void theAddressStaysWhileTheStandbyAndTheNextProcessStart() {
        simulate((holder, _) -> {
            for (int process = 0; process < 2; process++) {
                holder.kill();
                assertNoTakeoverFor(segment.random.nextInt(7500));
                holder.start();
                assertNoTakeoverFor(20_000);
            }

            assertThat(holderAfter(0)).isEqualTo(holder);
        });
    }

    @Test
    void theAddressMovesWithinASecondOfAPowerLossBetweenTwoProcesses() {
        simulate((holder, _) -> {
            holder.kill();
            segment.run(segment.random.nextInt(5000));
            holder.powerOff();

            assertThat(holderAfter(1000)).isNotEqualTo(holder);
        });
    }

    @Test
    void aHungHolderDoesNotRegainTheAddress() {
        simulate((holder, _) -> {
            holder.pause(11_000);
            Host next = holderAfter(9300);
            assertThat(holderAfter(3000)).isEqualTo(next).isNotEqualTo(holder);
        });
    }

    @Test
    void theLastServerTakesTheAddressWithoutAQuorum() {
        simulate((_, other) -> {
            segment.servers.stream().filter(server -> !server.equals(other)).forEach(Host::powerOff);
            other.readiness = NO_QUORUM;
            assertThat(holderAfter(1000)).isEqualTo(other);
        });
    }

    @Test
    void aHolderWithoutAQuorumYields() {
        simulate((holder, _) -> {
            holder.readiness = NO_QUORUM;
            assertThat(holderAfter(2700)).isNotEqualTo(holder);
        });
    }

    @Test
    void aServerWithoutProxyRulesHoldsTheAddressUntilAnotherHasThem() {
        simulate((holder, other) -> {
            segment.servers.forEach(server -> {
                server.powerOff();
                server.readiness = new Readiness(Readiness.Proxy.STARTING, true, false);
            });
            holder.start();
            assertThat(holderAfter(1000)).isEqualTo(holder);
            other.start();
            assertNoTakeoverFor(3000);

            other.readiness = NO_QUORUM;
            assertThat(holderAfter(500)).isEqualTo(other);
        });
    }

    @Test
    void theServerWithAQuorumWinsAfterAPartition() {
        simulate((holder, _) -> {
            segment.servers.forEach(server -> server.partition = server.equals(holder) ? 0 : 1);
            holder.readiness = NO_QUORUM;
            segment.run(segment.random.nextInt(1000, 12_000));
            assertThat(segment.holders()).hasSize(2);

            segment.servers.forEach(server -> server.partition = 0);
            assertThat(holderAfter(500)).isNotEqualTo(holder);
        });
    }

    @Test
    void aClientOfBothSidesOfAPartitionSoonReturnsToTheQuorum() {
        simulate((holder, other) -> {
            segment.clientReachesAllPartitions = true;
            other.partition = 1;
            other.readiness = NO_QUORUM;
            segment.run(3000);
            for (int i = 0; i < 100; i++) {
                assertThat(segment.cached).isEqualTo(holder);
                segment.run(100);
            }
        });
    }

    @Test
    void followersLeaveTheAddressToAForeignHostThatAnnouncesIt() {
        simulate((_, other) -> {
            segment.foreign.answerProbes();
            for (int i = 0; i < 2; i++) {
                segment.foreign.announce();
                segment.run(500);
            }
            assertThat(segment.holders()).isEmpty();
            assertNoTakeoverFor(8000);
            assertThat(segment.cached).isEqualTo(segment.foreign);

            segment.foreign.powerOff();
            other.readiness = LEADER;
            assertThat(holderAfter(500)).isEqualTo(other);
        });
    }

    @Test
    void withProxyArpTheLeaderHoldsTheAddressAndNamesTheHost() {
        simulate((_, other) -> {
            segment.foreign.answerProbes();
            other.readiness = LEADER;
            assertThat(holderAfter(12_000)).isEqualTo(other);

            Set<Mac> named = new HashSet<>();
            for (int i = 0; i < 100; i++) {
                assertNoTakeoverFor(200);
                Objects.requireNonNull(other.election).foreignHost().ifPresent(named::add);
            }
            assertThat(named).containsExactly(segment.foreign.mac);
        });
    }

    @Test
    void oneServerHoldsTheAddressIfTheNetworkDropsClaims() {
        simulate((_, other) -> {
            segment.servers.forEach(server -> server.dropsClaims = true);
            other.readiness = LEADER;
            assertThat(holderAfter(10_000)).isEqualTo(other);
            assertNoTakeoverFor(12_000);
        });
    }

    @Test
    void aBestServerHoldsTheAddressAfterRandomFaults() {
        simulate((_, _) -> {
            for (int i = 0; i < 20; i++) {
                injectFault();
                segment.run(segment.random.nextInt(1500));
            }
            segment.lossPercent = 0;
            segment.servers.stream().filter(server -> server.election == null).forEach(Host::start);
            segment.servers.get(segment.random.nextInt(3)).partition = 3;
            segment.run(6000);
            assertThat(segment.holders()).hasSizeGreaterThan(1);

            segment.servers.forEach(server -> server.partition = 0);
            holderAfter(1000);
            int priority = holderAfter(3000).readiness.priority();
            assertThat(segment.servers).allMatch(server -> server.readiness.priority() <= priority);
            assertNoTakeoverFor(11_000);
        });
    }

    private void injectFault() {
        var random = segment.random;
        Host server = segment.servers.get(random.nextInt(3));
        switch (random.nextInt(8)) {
            case 0 -> server.powerOff();
            case 1 -> server.kill();
            case 2, 3 -> server.start();
            case 4 -> server.pause(random.nextInt(3000));
            case 5 -> server.partition = random.nextInt(3);
            case 6 -> segment.lossPercent = random.nextInt(60);
            default ->
                server.readiness = new Readiness(
                        List.of(Readiness.Proxy.values()).get(random.nextInt(3)), random.nextBoolean(), false);
        }
    }

    /** Asserts that there is exactly one holder, and that the client knows it. */
    private Host holderAfter(long millis) {
        segment.run(millis);
        assertThat(segment.holders()).containsExactly(segment.cached);
        return segment.holders().getFirst();
    }

    private void assertNoTakeoverFor(long millis) {
        int takeovers = segment.takeovers;
        List<Host> holders = segment.holders();
        segment.run(millis);
        assertThat(segment.takeovers).isEqualTo(takeovers);
        assertThat(segment.holders()).isEqualTo(holders);
    }

    private interface Scenario {
        void run(Host holder, Host other);
    }

    private void simulate(Scenario scenario) {
        for (int seed = 0; seed < Integer.getInteger("seeds", 30); seed++) {
            segment = new SimulatedSegment(seed);
            try {
                Host holder = holderAfter(segment.random.nextInt(7000, 8000));
                scenario.run(
                        holder,
                        segment.servers.get((segment.servers.indexOf(holder) + segment.random.nextInt(1, 3)) % 3));
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }
}
