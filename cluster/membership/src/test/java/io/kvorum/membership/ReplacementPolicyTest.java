package io.kvorum.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.membership.ReplacementPolicy.Dismiss;
import io.kvorum.membership.ReplacementPolicy.Opening;
import io.kvorum.membership.ReplacementPolicy.Promote;
import io.kvorum.membership.ReplacementPolicy.Replace;
import io.kvorum.membership.ReplacementPolicy.Step;
import io.kvorum.raft.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ReplacementPolicyTest {
    private static final Duration AFTER = Duration.ofMinutes(5);
    private static final Seat A = voter(1, "a", null);
    private static final Seat B = voter(2, "b", null);
    private static final Seat C = voter(3, "c", null);
    private static final Seat FAILED = voter(3, "c", AFTER);
    private static final Seat WITNESS = new Seat(new MemberId(9), "w", true, false, null, false);
    private static final Seat NEW = learner(4, "d");

    private final ReplacementPolicy policy = new ReplacementPolicy(3, AFTER);

    private static Seat voter(long id, String node, Duration silence) {
        return new Seat(new MemberId(id), node, false, false, silence, false);
    }

    private static Seat learner(long id, String node) {
        return new Seat(new MemberId(id), node, false, true, null, false);
    }

    private Optional<Step> next(Seat... members) {
        return policy.next(List.of(members), _ -> true);
    }

    @Test
    void aVoterIsReplacedOnlyAfterTheTimeAndByALearnerThatHasCaughtUp() {
        assertThat(next(A, B, FAILED)).isEmpty();
        assertThat(next(A, B, voter(3, "c", AFTER.minusSeconds(1)), NEW)).isEmpty();
        assertThat(policy.next(List.of(A, B, FAILED, NEW), _ -> false)).isEmpty();
        assertThat(next(A, B, FAILED, NEW)).contains(new Replace(FAILED, NEW));
    }

    @Test
    void neitherAWitnessNorASurplusServerPassesForASuccessor() {
        var two = new ReplacementPolicy(2, AFTER);

        assertThat(two.next(List.of(A, FAILED, WITNESS), _ -> true)).isEmpty();
        assertThat(two.next(List.of(A, B, FAILED), _ -> true)).isEmpty();
        assertThat(policy.openingFor(List.of(A, B, FAILED), "w", true)).isEqualTo(Opening.NONE);
    }

    @Test
    void aHostBeyondTheExpectedNumberIsASpare() {
        assertThat(policy.openingFor(List.of(A, B), "d", false)).isNotEqualTo(Opening.NONE);
        assertThat(policy.openingFor(List.of(A, B, C), "d", false)).isEqualTo(Opening.NONE);
        assertThat(policy.openingFor(List.of(A, B, FAILED), "d", false)).isNotEqualTo(Opening.NONE);
        assertThat(policy.openingFor(List.of(A, B, FAILED, NEW), "e", false)).isEqualTo(Opening.NONE);
        assertThat(next(A, B, C, NEW)).contains(new Dismiss(NEW));
    }

    @Test
    void twoServersHaveASeatForOneWitness() {
        assertThat(policy.openingFor(List.of(A, B), "w", true)).isNotEqualTo(Opening.NONE);
        assertThat(policy.openingFor(List.of(A, WITNESS), "x", true)).isEqualTo(Opening.NONE);
        assertThat(new ReplacementPolicy(2, AFTER).openingFor(List.of(A, WITNESS), "b", false))
                .isNotEqualTo(Opening.NONE);
    }

    @Test
    void twoServersAndAWitnessFillThreeSeats() {
        assertThat(policy.openingFor(List.of(A, B, WITNESS), "c", false)).isEqualTo(Opening.NONE);
    }

    @Test
    void aSpareLeavesAVacantSeatToItsServerForTheReplacementTime() {
        assertThat(policy.delayOfSpare(policy.openingFor(List.of(A, B), "d", false), false, false))
                .isEqualTo(AFTER);
        assertThat(policy.delayOfSpare(policy.openingFor(List.of(A, B, FAILED), "d", false), false, false))
                .isLessThan(AFTER);
    }

    @Test
    void aTimeOfZeroReplacesOnlyTheEarlierMemberOfTheSameNode() {
        var never = new ReplacementPolicy(3, Duration.ZERO);
        Seat again = learner(4, "c");

        assertThat(never.openingFor(List.of(A, B, FAILED), "d", false)).isEqualTo(Opening.NONE);
        assertThat(never.next(List.of(A, B, FAILED, again), _ -> true)).contains(new Replace(FAILED, again));
        assertThat(never.isComplete(List.of(A, B, C))).isFalse();
    }

    @Test
    void theNextLeaderPromotesANamedSuccessorWithoutAVacancy() {
        var successor = new Seat(new MemberId(4), "d", false, true, null, true);

        assertThat(new ReplacementPolicy(2, AFTER).next(List.of(A, B, successor), _ -> true))
                .contains(new Promote(successor));
    }

    @Test
    void aLearnerThatHasLeftIsDismissedAndClaimsNoSeat() {
        var left = new Seat(new MemberId(4), "d", false, true, Duration.ofMinutes(1), false);

        assertThat(next(A, B, FAILED, left)).contains(new Dismiss(left));
        assertThat(policy.openingFor(List.of(A, B, FAILED, left), "e", false)).isNotEqualTo(Opening.NONE);
    }
}
