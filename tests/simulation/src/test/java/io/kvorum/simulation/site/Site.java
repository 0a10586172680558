package io.kvorum.simulation.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.lost.RestoreRules;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.membership.ReplacementPolicy;
import io.kvorum.membership.Seat;
import io.kvorum.membership.formation.FounderElection;
import io.kvorum.membership.formation.Vote;
import io.kvorum.membership.succession.Departure;
import io.kvorum.membership.succession.Generation;
import io.kvorum.membership.succession.Standing;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.raft.MemberId;
import io.kvorum.site.Change;
import io.kvorum.site.NodeReport;
import io.kvorum.site.Rollout;
import io.kvorum.site.RolloutSteps;
import io.kvorum.status.workload.WorkloadVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A site whose hosts take their decisions with the product's code: {@link FounderElection}, {@link RestoreRules}, {@link ReplacementPolicy},
 * {@link Standing} and {@link RolloutSteps}. Raft, the network and the disks are models. Each tick checks the invariants.
 */
final class Site {
    static final Duration TICK = Duration.ofSeconds(5);

    private static final BackupTarget DISK = new BackupTarget("/mnt/usb");
    private static final List<WorkloadVersion> WORKLOADS =
            List.of(new WorkloadVersion("Deployment/shop/typo", "1", false, List.of("default/books")));
    private static final HealthProblem TYPO =
            ProblemKind.WORKLOAD_UNAVAILABLE.of("Deployment/shop/typo", "It has no image.");

    final List<Host> hosts = new ArrayList<>();
    final List<EtcdCluster> clusters = new ArrayList<>();
    final ReplacementPolicy policy;
    final Random random;
    final Map<String, Integer> counts;

    int tick;
    Host hostWithDisk;

    private final Duration healthPeriod;
    private List<Integer> backup;
    private Generation backupGeneration;
    private int serial;

    Site(ReplacementPolicy policy, Duration healthPeriod, Random random, Map<String, Integer> counts) {
        this.policy = policy;
        this.healthPeriod = healthPeriod;
        this.random = random;
        this.counts = counts;
    }

    Host add(String node, boolean isWitness) {
        var host = new Host(node == null ? "n" + ++serial : node, isWitness);
        hosts.add(host);
        switchOn(host);
        return host;
    }

    void switchOn(Host host) {
        if (!host.isOn) {
            host.isOn = true;
            host.forget(tick);
        }
    }

    EtcdCluster latest() {
        return clusters.stream()
                .reduce((first, next) -> next.generation.isLaterThan(first.generation) ? next : first)
                .orElseThrow();
    }

    private void count(String event) {
        counts.merge(event, 1, Integer::sum);
    }

    private Duration since(int start) {
        return TICK.multipliedBy(tick - start);
    }

    List<Host> membersOn(int side) {
        return hosts.stream()
                .filter(host -> host.side == side && host.runsMember(tick))
                .toList();
    }

    void step() {
        tick++;
        for (int side = 0; side < 2; side++) {
            for (int round = 0; round < 4; round++) { // Each leader of a former cluster decides in turn.
                watch(membersOn(side));
            }
            List<Host> running = membersOn(side);
            List<EtcdCluster> serving = clusters.stream()
                    .filter(cluster -> cluster.tolerance(running) >= 0)
                    .toList();
            assertThat(serving.size()).as("clusters that accept writes").isLessThan(2);
            serving.forEach(cluster -> lead(cluster, running));
            for (Host host : hosts) {
                if (host.side == side && host.runs(tick) && !host.runsMember(tick)) {
                    enter(host, serving.stream().findFirst().orElse(null), running);
                }
            }
        }
    }

    private Standing standing(Host host, List<Host> running) {
        boolean hasQuorum = host.cluster.tolerance(running) >= 0;
        List<String> removed = host.cluster.past.stream()
                .filter(id -> hasQuorum && !host.cluster.members.containsKey(id))
                .map(MemberId::toString)
                .toList();
        return new Standing(
                "site",
                host.cluster.id,
                host.generation,
                List.of(),
                hasQuorum,
                removed,
                since(host.startedAt).toSeconds());
    }

    private void watch(List<Host> running) {
        if (running.stream()
                .allMatch(host ->
                        host.cluster == running.getFirst().cluster && host.cluster.members.containsKey(host.member))) {
            return;
        }
        for (Host host : running) {
            for (Host other : running) {
                if (host.departure == null && other.departure == null) {
                    judge(host, other, membersOn(host.side));
                }
            }
        }
    }

    private void judge(Host host, Host other, List<Host> running) {
        Standing own = standing(host, running);
        if (own.hasQuorum()) {
            elect(host.cluster, running);
        }
        Standing.Verdict verdict = own.judge(host.member, host.cluster.leader == host, standing(other, running));
        switch (verdict) {
            case NONE, LEFT_TO_LEADER -> {
                return;
            }
            case PREVAILS -> {
                host.cluster.generation = other.generation.next(0, host.cluster.id, false);
                running.stream()
                        .filter(host.cluster::hasVoter)
                        .forEach(voter -> voter.generation = host.cluster.generation);
            }
            case SUPERSEDED, REMOVED -> {
                host.departure =
                        verdict == Standing.Verdict.REMOVED ? Departure.Cause.REMOVED : Departure.Cause.SUPERSEDED;
                host.forget(tick);
            }
        }
        count(verdict.name());
    }

    private List<Host> elect(EtcdCluster cluster, List<Host> running) {
        List<Host> voters = running.stream().filter(cluster::hasVoter).toList();
        if (!voters.contains(cluster.leader)) {
            cluster.leader = voters.get(random.nextInt(voters.size()));
            cluster.silentSince.clear();
            cluster.steps = new RolloutSteps(healthPeriod);
        }
        return voters;
    }

    private List<Seat> observe(EtcdCluster cluster, List<Host> running) {
        List<Seat> seats = new ArrayList<>();
        cluster.members.forEach((id, seat) -> {
            boolean responds = running.stream().anyMatch(host -> id.equals(host.member));
            Duration silence = responds ? null : since(cluster.silentSince.computeIfAbsent(id, _ -> tick));
            if (responds) {
                cluster.silentSince.remove(id);
            }
            seats.add(new Seat(id, seat.node(), seat.isWitness(), seat.isLearner(), silence, seat.isNamedSuccessor()));
        });
        return seats;
    }

    private void lead(EtcdCluster cluster, List<Host> running) {
        List<Host> voters = elect(cluster, running);
        assertThat(voters.stream().anyMatch(host -> host.applied == cluster.writes.size()))
                .as("the quorum has every acknowledged write")
                .isTrue();
        cluster.writes.add(tick);
        for (Host host : running) {
            if (cluster.hasVoter(host)
                    || (host.cluster == cluster && cluster.members.containsKey(host.member) && random.nextBoolean())) {
                host.applied = cluster.writes.size();
                host.generation = cluster.generation;
            }
        }
        if (hostWithDisk != null && cluster.hasVoter(hostWithDisk) && running.contains(hostWithDisk) && tick % 8 == 0) {
            backup = List.copyOf(cluster.writes);
            backupGeneration = cluster.generation;
        }
        List<Seat> seats = observe(cluster, running);
        Predicate<Seat> hasCaughtUp = seat -> running.stream()
                .anyMatch(host -> seat.id().equals(host.member) && host.applied == cluster.writes.size());
        policy.next(seats, hasCaughtUp).ifPresent(step -> take(cluster, step, running, hasCaughtUp));
        if (cluster.rollout != null && cluster.rollout.phase().isActive()) {
            roll(cluster, seats, voters);
        }
    }

    private void take(
            EtcdCluster cluster, ReplacementPolicy.Step step, List<Host> running, Predicate<Seat> hasCaughtUp) {
        long tolerance = cluster.tolerance(running);
        count(step.getClass().getSimpleName());
        switch (step) {
            case ReplacementPolicy.Promote(Seat learner) ->
                cluster.put(learner.id(), learner.node(), learner.isWitness(), false);
            case ReplacementPolicy.Dismiss(Seat learner) ->
                assertThat(cluster.members.remove(learner.id()).isLearner()).isTrue();
            case ReplacementPolicy.Replace(Seat member, Seat successor) -> {
                assertThat(!member.responds() && successor.isLearner() && hasCaughtUp.test(successor))
                        .as("a successor for " + member)
                        .isTrue();
                assertThat(policy.after().isPositive() || member.node().equals(successor.node()))
                        .as("a time of 0 removes no server")
                        .isTrue();
                cluster.members.remove(member.id());
                // The leader may fail before the promotion.
                cluster.members.put(
                        successor.id(),
                        new Seat(
                                successor.id(),
                                successor.node(),
                                successor.isWitness(),
                                random.nextInt(4) == 0,
                                null,
                                true));
            }
        }
        assertThat(cluster.tolerance(running))
                .as("tolerated failures after " + step)
                .isGreaterThanOrEqualTo(tolerance);
        assertThat(cluster.voters()).as("voters").isLessThanOrEqualTo(policy.servers() + 1);
    }

    void startRollout(EtcdCluster cluster) {
        if (cluster.rollout == null || !cluster.rollout.phase().isActive()) {
            List<String> nodes = cluster.members.values().stream()
                    .filter(seat -> !seat.isLearner())
                    .map(Seat::node)
                    .distinct()
                    .toList();
            cluster.rollout = Rollout.of("r" + tick, Change.ofSettings(List.of("site-name"), ""), nodes, List.of());
        }
    }

    private void roll(EtcdCluster cluster, List<Seat> seats, List<Host> voters) {
        Rollout before = cluster.rollout;
        String current = before.nodes().get(before.position());
        for (Host host : voters) {
            NodeReport.State state = switch (before.phase()) {
                case PREPARING -> NodeReport.State.PREPARED;
                case SWITCHING ->
                    before.has(host.node, NodeReport.State.PREPARED)
                            ? NodeReport.State.RESTARTING
                            : NodeReport.State.HEALTHY;
                case RETURNING, DONE, FAILED, CANCELLED -> NodeReport.State.RETURNED;
            };
            if (before.phase() == Rollout.Phase.PREPARING || host.node.equals(current)) {
                cluster.rollout = cluster.rollout.with(host.node, NodeReport.of(state, ""));
                host.restartsUntil = state == NodeReport.State.RESTARTING ? tick + 2 + random.nextInt(4) : 0;
            }
        }
        List<HealthProblem> problems = Stream.concat(
                        Stream.of(TYPO),
                        seats.stream()
                                .filter(seat -> !seat.responds())
                                .map(seat -> ProblemKind.SERVER_UNREACHABLE.of(seat.node(), "")))
                .toList();
        Rollout after = cluster.steps.next(cluster.rollout, problems, WORKLOADS, true, since(0));
        if (before.phase() == Rollout.Phase.SWITCHING
                && (after.position() > before.position() || after.phase() == Rollout.Phase.DONE)) {
            assertThat(after.has(current, NodeReport.State.HEALTHY))
                    .as("the report of " + current)
                    .isTrue();
        }
        cluster.rollout = after;
    }

    /** Follows a host that runs no member. Any running voter responds at the virtual IP, also without a quorum. */
    private void enter(Host host, EtcdCluster serving, List<Host> running) {
        boolean isAnswered = running.stream().anyMatch(other -> other.hasServed && !other.isWitness);
        if (isAnswered) {
            host.knowsCluster = true;
            host.election = null;
            host.searchingSince = tick;
        } else if (!host.hasServed) {
            search(host);
        }
        List<Seat> seats = serving == null ? List.of() : observe(serving, running);
        boolean isDuplicate = seats.stream().anyMatch(seat -> seat.node().equals(host.node) && seat.responds());
        ReplacementPolicy.Opening opening = policy.openingFor(seats, host.node, host.isWitness);
        if (serving == null || isDuplicate || opening == ReplacementPolicy.Opening.NONE) {
            host.isSpare |= serving != null;
            host.seatFreeSince = tick;
        } else if (!host.isSpare
                || since(host.seatFreeSince)
                                .compareTo(policy.delayOfSpare(
                                        opening, host.isWitness, host.departure == Departure.Cause.REMOVED))
                        >= 0) {
            serving.members
                    .values()
                    .removeIf(seat -> seat.isLearner() && seat.node().equals(host.node));
            becomeMember(host, serving, true);
        }
    }

    private void becomeMember(Host host, EtcdCluster cluster, boolean isLearner) {
        host.cluster = cluster;
        host.member = new MemberId(++serial);
        host.applied = isLearner ? 0 : cluster.writes.size();
        host.generation = cluster.generation;
        host.departure = null;
        host.hasServed = true;
        host.startedAt = tick;
        host.election = null;
        cluster.put(host.member, host.node, host.isWitness, isLearner);
    }

    private void search(Host host) {
        if (host.election == null) {
            Vote vote = host.vote == null || host.knowsCluster
                    ? Vote.first("%016x%016x".formatted(random.nextLong(), random.nextLong()), host.isWitness)
                    : host.vote;
            host.election = new FounderElection(
                    policy.servers(), new FounderElection.Elector(host.isWitness, host.knowsCluster), vote);
        }
        Duration elapsed = since(host.searchingSince);
        RestoreRules.Sighting sighting = host != hostWithDisk
                ? new RestoreRules.Unavailable(DISK, "")
                : backup == null
                        ? new RestoreRules.Empty()
                        : new RestoreRules.Found(
                                DISK,
                                new BackupManifest(1, "b", "site", 1, Instant.EPOCH, 0, true, List.of(), null),
                                true);
        RestoreRules.Decision decision =
                new RestoreRules(host.knowsCluster).decide(host.isWitness ? List.of() : List.of(sighting), elapsed);
        long finding = switch (decision) {
            case RestoreRules.Create _ -> Vote.NO_BACKUP;
            case RestoreRules.Wait _ -> Vote.UNDECIDED;
            case RestoreRules.Restore _ -> 1;
        };
        if (host.election.step(finding, elapsed)) {
            if (decision instanceof RestoreRules.Restore) {
                count("restores");
                found(host, backup, backupGeneration, true);
            } else {
                assertThat(clusters).as("clusters before an empty one").isEmpty();
                clusters.add(new EtcdCluster("0", Generation.FIRST, List.of()));
                becomeMember(host, clusters.getFirst(), false);
            }
            return;
        }
        host.vote = host.election.own();
        for (Host other : hosts) {
            if (host.election.takesPart() && other.side == host.side && other.runs(tick) && other.election != null) {
                other.election.hear(host.vote, since(other.searchingSince));
            }
        }
    }

    /** Starts a later generation, on a host whose clock may be wrong. */
    void found(Host host, List<Integer> writes, Generation source, boolean isAutomatic) {
        String id = "c" + ++serial;
        var cluster = new EtcdCluster(id, source.next(random.nextInt(8) == 0 ? 0 : tick, id, isAutomatic), writes);
        clusters.add(cluster);
        becomeMember(host, cluster, false);
    }

    boolean hasBackup() {
        return backup != null;
    }
}
