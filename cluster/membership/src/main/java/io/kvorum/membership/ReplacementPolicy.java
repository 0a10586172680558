package io.kvorum.membership;

import io.kvorum.engine.member.ClusterMember;
import io.kvorum.raft.MemberId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Decides when a new server replaces an unreachable one. Immutable.
 *
 * @param servers the number of voters that the site should have; 0 if no server is replaced automatically
 * @param after the time for which a member must be unreachable
 */
public record ReplacementPolicy(int servers, Duration after) {
    public static final ReplacementPolicy NONE = new ReplacementPolicy(0, Duration.ZERO);

    boolean isEnabled() {
        return servers > 0 && after.isPositive();
    }

    /** Returns true if a new server must stay a learner. As a voter, it would raise the quorum while a member is missing. */
    boolean holdsLearner(List<ClusterMember> members, Predicate<ClusterMember> responds) {
        List<ClusterMember> voters = voters(members);
        return isEnabled() && voters.size() >= servers && !voters.stream().allMatch(responds);
    }

    /**
     * Selects the member to remove: a voter whose replacement has caught up, or a learner that has left.
     *
     * @param silences the time for which each unreachable member has been so
     */
    Optional<ClusterMember> select(
            List<ClusterMember> members, Map<MemberId, Duration> silences, Predicate<ClusterMember> hasCaughtUp) {
        List<ClusterMember> voters = voters(members);
        long responding = voters.stream()
                .filter(voter -> !silences.containsKey(voter.id()))
                .count();
        // The new server has become a voter if it was connected before the old one failed.
        BooleanSupplier hasReplacement = () -> (voters.size() == servers + 1 && responding == servers)
                || (voters.size() >= servers
                        && members.stream()
                                .anyMatch(member -> member.isLearner()
                                        && !silences.containsKey(member.id())
                                        && hasCaughtUp.test(member)));
        return members.stream()
                .filter(member ->
                        silences.getOrDefault(member.id(), Duration.ZERO).compareTo(after) >= 0)
                .sorted(Comparator.comparing(
                                (ClusterMember member) -> silences.getOrDefault(member.id(), Duration.ZERO))
                        .reversed())
                .filter(member -> member.isLearner() || hasReplacement.getAsBoolean())
                .findFirst();
    }

    private static List<ClusterMember> voters(List<ClusterMember> members) {
        return members.stream().filter(member -> !member.isLearner()).toList();
    }
}
