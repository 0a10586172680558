package io.kvorum.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.engine.member.ClusterMember;
import io.kvorum.raft.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReplacementPolicyTest {
    private static final Duration AFTER = Duration.ofMinutes(5);

    private final ReplacementPolicy policy = new ReplacementPolicy(3, AFTER);
    private final ClusterMember failed = member(1, false);
    private final ClusterMember learner = member(9, true);
    private final List<ClusterMember> voters = List.of(failed, member(2, false), member(3, false));

    private static ClusterMember member(int id, boolean isLearner) {
        return new ClusterMember(
                new MemberId(id), "h" + id, List.of("https://10.0.0." + id + ":2380"), List.of(), isLearner);
    }

    private List<ClusterMember> with(ClusterMember... others) {
        return Stream.concat(voters.stream(), Stream.of(others)).toList();
    }

    @Test
    void aMemberStaysUntilItsReplacementHasCaughtUpAndItsTimeIsOver() {
        Map<MemberId, Duration> silent = Map.of(failed.id(), AFTER);

        assertThat(policy.select(voters, silent, _ -> true)).isEmpty();
        assertThat(policy.select(with(learner), silent, _ -> false)).isEmpty();
        assertThat(policy.select(with(learner), Map.of(failed.id(), AFTER.minusSeconds(1)), _ -> true))
                .isEmpty();
        assertThat(policy.select(with(learner), silent, _ -> true)).contains(failed);
    }

    @Test
    void aReplacementThatWasConnectedFirstCountsButALargerClusterKeepsItsMembers() {
        Map<MemberId, Duration> silent = Map.of(failed.id(), AFTER);

        assertThat(policy.select(with(member(4, false)), silent, _ -> true)).contains(failed);
        assertThat(policy.select(with(member(4, false), member(5, false)), silent, _ -> true))
                .isEmpty();
    }

    @Test
    void aLearnerThatHasLeftIsRemovedAndReplacesNobody() {
        assertThat(policy.select(
                        with(learner), Map.of(failed.id(), AFTER.multipliedBy(2), learner.id(), AFTER), _ -> true))
                .contains(learner);
    }

    @Test
    void aNewServerGetsNoVoteWhileAFullClusterMissesAMember() {
        assertThat(policy.holdsLearner(with(learner), member -> !member.equals(failed)))
                .isTrue();
        assertThat(policy.holdsLearner(with(learner), _ -> true)).isFalse();
        assertThat(policy.holdsLearner(voters.subList(1, 3), _ -> false)).isFalse();
        assertThat(ReplacementPolicy.NONE.holdsLearner(with(learner), _ -> false))
                .isFalse();
    }
}
