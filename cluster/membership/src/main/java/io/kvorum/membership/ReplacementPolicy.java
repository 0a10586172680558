package io.kvorum.membership;

import io.kvorum.raft.MemberId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which hosts vote. Each new server is a learner until it gets a vacant seat, or the seat of one unreachable voter. A host that can
 * claim neither is a spare. Pure.
 *
 * @param servers the number of voters that the site should have, to which a witness may be added; 0 if every new server becomes a voter
 * @param after the time for which a voter must be unreachable before another host replaces it; zero for never
 */
public record ReplacementPolicy(int servers, Duration after) {
    public static final ReplacementPolicy NONE = new ReplacementPolicy(0, Duration.ZERO);

    private static final Duration MAX_LEARNER_SILENCE = Duration.ofMinutes(1);

    /** Longer than a restart of a server, and than a server needs to follow a reset. */
    private static final Duration SPARE_DELAY = Duration.ofSeconds(30);

    /** A change of the membership. */
    public sealed interface Step {}

    /** The learner takes a vacant seat. */
    public record Promote(Seat learner) implements Step {}

    /** The successor has caught up, and takes the member's seat. */
    public record Replace(Seat member, Seat successor) implements Step {}

    /** The learner has left, or is not needed. */
    public record Dismiss(Seat learner) implements Step {}

    public boolean isEnabled() {
        return servers > 0;
    }

    /** The seat that a new server could claim. */
    public enum Opening {
        NONE,
        VACANT,
        /** That of an unreachable voter, or of the node's earlier member. */
        OCCUPIED
    }

    /**
     * Returns the time for which a spare must see an opening before it joins. A vacant seat is kept for its server, which may be about to
     * follow a reset. A removed server lets the other spares go first.
     */
    public Duration delayOfSpare(Opening opening, boolean isWitness, boolean wasRemoved) {
        boolean isKept = opening == Opening.VACANT && !isWitness && after.compareTo(SPARE_DELAY) > 0;
        return (isKept ? after : SPARE_DELAY).plus(wasRemoved ? SPARE_DELAY : Duration.ZERO);
    }

    public Opening openingFor(List<Seat> members, String node, boolean isWitness) {
        var newcomer = new Seat(new MemberId(0), node, isWitness, true, null, false);
        if (members.stream().anyMatch(member -> !member.isLearner() && member.isOfSameNodeAs(newcomer))) {
            return Opening.OCCUPIED;
        }
        List<Step> claims = claims(
                Stream.concat(members.stream().filter(member -> !member.isOfSameNodeAs(newcomer)), Stream.of(newcomer))
                        .toList());
        return claims.contains(new Dismiss(newcomer))
                ? Opening.NONE
                : claims.contains(new Promote(newcomer)) ? Opening.VACANT : Opening.OCCUPIED;
    }

    /** Returns the next change. The caller observes the members again after it. */
    public Optional<Step> next(List<Seat> members, Predicate<Seat> hasCaughtUp) {
        Stream<Step> absent = members.stream()
                .filter(member -> member.isLearner() && member.hasBeenSilentFor(MAX_LEARNER_SILENCE))
                .map(Dismiss::new);
        return Stream.concat(claims(members).stream(), absent)
                .filter(step -> switch (step) {
                    case Promote(Seat learner) -> hasCaughtUp.test(learner);
                    case Replace(Seat member, Seat successor) ->
                        (member.isOfSameNodeAs(successor) || member.hasBeenSilentFor(after))
                                && hasCaughtUp.test(successor);
                    case Dismiss _ -> true;
                })
                .findFirst();
    }

    /** Returns true if every seat has a running server, so that a former server could return only as a spare. */
    public boolean isComplete(List<Seat> members) {
        return after.isPositive()
                && members.size() >= servers
                && members.stream()
                        .allMatch(member -> member.responds()
                                && !member.isLearner()
                                && !member.node().isEmpty());
    }

    /** Gives each running learner one seat, or none. */
    private List<Step> claims(List<Seat> members) {
        List<Seat> voters = new ArrayList<>(
                members.stream().filter(member -> !member.isLearner()).toList());
        List<Seat> learners = members.stream()
                .filter(member -> member.isLearner() && member.responds())
                .sorted(Comparator.comparing((Seat learner) -> !learner.isNamedSuccessor())
                        .thenComparing(learner -> voters.stream().noneMatch(learner::isOfSameNodeAs)))
                .toList();
        List<Step> claims = new ArrayList<>();
        for (Seat learner : learners) {
            Step claim = claim(learner, voters);
            claims.add(claim);
            if (claim instanceof Replace replace) {
                voters.remove(replace.member());
            }
            if (!(claim instanceof Dismiss)) {
                voters.add(learner);
            }
        }
        return claims;
    }

    private Step claim(Seat learner, List<Seat> voters) {
        if (learner.isNamedSuccessor()) {
            return new Promote(learner);
        }
        Optional<Seat> earlier = voters.stream().filter(learner::isOfSameNodeAs).findFirst();
        if (earlier.isPresent()) {
            return earlier.get().responds() ? new Dismiss(learner) : new Replace(earlier.get(), learner);
        }
        long witnesses = voters.stream().filter(Seat::isWitness).count();
        boolean isEven = voters.size() % 2 == 0;
        boolean isVacant =
                learner.isWitness() ? isEven && witnesses == 0 : voters.size() - (isEven ? witnesses : 0) < servers;
        Optional<Seat> failed = voters.stream()
                .filter(voter -> after.isPositive() && !voter.responds() && (voter.isWitness() || !learner.isWitness()))
                .min(Comparator.comparing(Seat::isWitness)
                        .thenComparing(voter -> Objects.requireNonNull(voter.silence()), Comparator.reverseOrder()));
        // Beside an odd number of voters, another one raises the quorum, which the failed voter does not help to reach.
        if (isVacant && (isEven || failed.isEmpty())) {
            return new Promote(learner);
        }
        return failed.<Step>map(voter -> new Replace(voter, learner)).orElse(new Dismiss(learner));
    }
}
