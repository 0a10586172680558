package io.kvorum.membership.succession;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.raft.MemberId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StandingTest {
    private static final MemberId SELF = new MemberId(1);
    private static final Generation LATER = new Generation(9, "b", false);
    private static final List<String> ADDRESS = List.of("10.0.0.100");

    private final Standing own =
            new Standing("shop", "a", new Generation(5, "a", false), ADDRESS, true, List.of(), 3600);

    private Standing.Verdict judge(
            String origin, String cluster, Generation generation, List<String> addresses, String... removed) {
        return own.judge(SELF, true, new Standing(origin, cluster, generation, addresses, true, List.of(removed), 10));
    }

    @Test
    void onlyALaterGenerationOfTheSameSiteSupersedes() {
        assertThat(judge("shop", "b", LATER, ADDRESS)).isEqualTo(Standing.Verdict.SUPERSEDED);
        assertThat(judge("shop", "b", LATER, List.of())).isEqualTo(Standing.Verdict.SUPERSEDED);
        assertThat(List.of(
                        judge("shop", "b", Generation.FIRST, ADDRESS),
                        judge("shop", "b", own.generation(), ADDRESS),
                        judge("clinic", "b", LATER, ADDRESS),
                        judge("shop", "b", LATER, List.of("10.0.0.200"))))
                .containsOnly(Standing.Verdict.NONE);
    }

    @Test
    void aRestoreWithoutACommandYieldsToTheSiteThatWasRunningWhenItArrived() {
        var automatic = new Generation(9, "b", true);

        assertThat(judge("shop", "b", automatic, ADDRESS)).isEqualTo(Standing.Verdict.PREVAILS);
        assertThat(own.judge(SELF, true, new Standing("shop", "b", automatic, ADDRESS, true, List.of(), 3600)))
                .isEqualTo(Standing.Verdict.SUPERSEDED);
    }

    @Test
    void anOldCopyThatHasNeverKnownAMemberDoesNotRemoveIt() {
        assertThat(judge("shop", "a", LATER, ADDRESS, SELF.toString())).isEqualTo(Standing.Verdict.REMOVED);
        assertThat(judge("shop", "a", LATER, ADDRESS)).isEqualTo(Standing.Verdict.NONE);
    }

    @Test
    void theTokenAuthenticatesAStanding() {
        Standing.Signed signed = own.signed("token");

        assertThat(signed.verify("token")).contains(own);
        assertThat(signed.verify("other")).isEmpty();
        assertThat(new Standing.Signed(signed.standing().replace("5", "6"), signed.proof()).verify("token"))
                .isEmpty();
    }
}
