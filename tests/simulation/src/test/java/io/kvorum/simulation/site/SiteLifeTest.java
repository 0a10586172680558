package io.kvorum.simulation.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.membership.ReplacementPolicy;
import io.kvorum.membership.Seat;
import io.kvorum.site.Rollout;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Follows sites through their lives. {@code -Dsite.seeds} selects the number of sites. */
final class SiteLifeTest {
    private static final int SEEDS = Integer.getInteger("site.seeds", 300);
    private static final int EVENTS = 15;
    private static final int HOUR = (int) Duration.ofHours(1).dividedBy(Site.TICK);

    private final Map<String, Integer> counts = new TreeMap<>();

    private Site site;
    private Random random;
    private boolean hasWitness;
    private boolean hasLostADisk;

    @Test
    void aSiteHasOneHistoryAndRecoversWithoutACommand() {
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                live(seed);
            } catch (AssertionError e) {
                throw new AssertionError("seed %d, tick %d: %s".formatted(seed, site.tick, e.getMessage()), e);
            }
        }
        System.out.println(SEEDS + " sites: " + counts);
        assertThat(counts)
                .containsKeys("Replace", "Dismiss", "SUPERSEDED", "REMOVED", "PREVAILS", "restores", "resets");
    }

    private void live(int seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        hasLostADisk = false;
        hasWitness = random.nextInt(3) == 0;
        int servers = hasWitness ? 2 + random.nextInt(2) : random.nextInt(5) == 0 ? 5 : 3;
        var policy = new ReplacementPolicy(servers, random.nextInt(4) == 0 ? Duration.ZERO : Duration.ofSeconds(40));
        site = new Site(policy, random.nextBoolean() ? Duration.ZERO : Duration.ofSeconds(15), random, counts);
        connectNewSet();
        runUntil("the formation", () -> site.hasBackup() && isHealthy());
        for (int event = 0; event < EVENTS; event++) {
            act(site.hosts.get(random.nextInt(site.hosts.size())));
            IntStream.range(0, random.nextInt(random.nextBoolean() ? 4 : 30)).forEach(_ -> site.step());
        }
        recover();
    }

    private void connectNewSet() {
        site.hostWithDisk = site.add(null, false);
        IntStream.range(1, hasWitness ? 2 : site.policy.servers()).forEach(_ -> site.add(null, false));
        if (hasWitness) {
            site.add(null, true);
        }
    }

    private void act(Host host) {
        switch (random.nextInt(13)) {
            case 0, 1 -> host.isOn = false;
            case 2, 3 -> site.switchOn(host);
            case 4 -> connect(null, host.isWitness);
            case 5 -> { // swapped
                host.isOn = false;
                connect(null, host.isWitness);
            }
            case 6 -> { // wiped, and installed again under its name or another
                if (host != site.hostWithDisk && connect(random.nextBoolean() ? host.node : null, host.isWitness)) {
                    site.hosts.remove(host);
                    hasLostADisk |= host.hasServed;
                }
            }
            case 7 -> copy(host);
            case 8 -> site.hosts.forEach(each -> each.side = isBlank(each) ? 0 : random.nextInt(2));
            case 9 -> site.hosts.forEach(each -> each.side = 0);
            case 10 -> reset(host);
            case 11 -> site.startRollout(site.latest());
            default -> {
                if (random.nextInt(3) == 0) { // all swapped, and the disk moved
                    boolean keepsRunning = random.nextInt(3) == 0; // The new hosts start in a depot.
                    site.hosts.forEach(each -> {
                        each.isOn &= keepsRunning;
                        each.side = keepsRunning ? 1 : each.side;
                    });
                    site.hosts.removeIf(SiteLifeTest::isBlank);
                    connectNewSet();
                    IntStream.range(0, 12).forEach(_ -> site.step());
                }
            }
        }
    }

    private static boolean isBlank(Host host) {
        return !host.knowsCluster && !host.hasServed;
    }

    /** A whole set of blank hosts without the disk creates a separate cluster, as documented, so staff connect fewer. */
    private boolean connect(String node, boolean isWitness) {
        boolean isAllowed = site.hosts.stream().filter(SiteLifeTest::isBlank).count() + 1 < site.policy.servers();
        if (isAllowed) {
            site.add(node, isWitness);
        }
        return isAllowed;
    }

    private void copy(Host original) {
        if (!isBlank(original)) {
            Host copy = site.add(original.node, original.isWitness);
            copy.knowsCluster = true;
            copy.hasServed = original.hasServed;
            copy.isCopy = original.cluster != null && original.departure == null;
            copy.side = original.side;
        }
    }

    private void reset(Host host) {
        List<Host> others = site.membersOn(host.side).stream()
                .filter(other -> other != host)
                .toList();
        boolean isRefused = site.clusters.stream().anyMatch(cluster -> cluster.tolerance(others) >= 0);
        if (host.cluster != null && host.applied > 0 && !host.isWitness && !isRefused) {
            counts.merge("resets", 1, Integer::sum);
            site.switchOn(host);
            site.found(host, host.cluster.writes.subList(0, host.applied), host.generation, false);
        }
    }

    /** Staff connect all hosts, and enough new ones. Only the loss of a majority's disks needs a command. */
    private void recover() {
        site.hosts.forEach(host -> {
            host.side = 0;
            site.switchOn(host);
        });
        IntStream.range(0, 8).forEach(_ -> site.step());
        List<Host> members = site.hosts.stream()
                .filter(host -> host.cluster != null && host.departure == null)
                .toList();
        EtcdCluster latest = members.stream()
                .map(host -> host.cluster)
                .reduce((first, next) -> next.generation.isLaterThan(first.generation) ? next : first)
                .orElse(null);
        if (latest == null || latest.tolerance(members) < 0) {
            assertThat(hasLostADisk)
                    .as("a wiped member, because the quorum is lost")
                    .isTrue();
            counts.merge("lost quorums", 1, Integer::sum);
            return;
        }
        List<Integer> acknowledged = List.copyOf(latest.writes);
        int clusters = site.clusters.size();
        IntStream.range(0, site.policy.servers()).forEach(_ -> site.add(null, false));
        if (site.policy.after().isZero()) { // A failed server then stays a member.
            runUntil(
                    "a quorum without a learner",
                    () -> latest.tolerance(site.membersOn(0)) >= 0
                            && latest.members.values().stream().noneMatch(Seat::isLearner)
                            && latest.voters() >= site.policy.servers());
        } else {
            runUntil(
                    "a healthy site",
                    () -> isHealthy(latest)
                            && (latest.rollout == null
                                    || !latest.rollout.phase().isActive()));
            IntStream.range(0, 20).forEach(_ -> site.step());
            site.startRollout(latest);
            runUntil("a rollout beside a broken workload", () -> latest.rollout.phase() == Rollout.Phase.DONE);
        }
        assertThat(site.clusters).hasSize(clusters);
        assertThat(latest.writes.subList(0, acknowledged.size())).isEqualTo(acknowledged);
    }

    private boolean isHealthy() {
        return !site.clusters.isEmpty() && isHealthy(site.latest());
    }

    private boolean isHealthy(EtcdCluster cluster) {
        long running = site.membersOn(0).stream().filter(cluster::hasVoter).count();
        return running == cluster.members.size() && running >= site.policy.servers();
    }

    private void runUntil(String goal, BooleanSupplier condition) {
        for (int tick = 0; !condition.getAsBoolean(); tick++) {
            assertThat(tick).as("ticks until " + goal).isLessThan(HOUR);
            site.step();
        }
    }
}
