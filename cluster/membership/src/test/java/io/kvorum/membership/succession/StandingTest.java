package io.kvorum.membership.succession;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.raft.MemberId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StandingTest {
    private static final MemberId SELF = new MemberId(1);
    private static final Generation LATER = new Generation(9, "b");
    private static final List<String> ADDRESS = List.of("10.0.0.100");

    private final Standing own = new Standing("shop", "a", new Generation(5, "a"), ADDRESS, List.of());

    private Standing.Verdict judge(
            String origin, String cluster, Generation generation, List<String> addresses, String... members) {
        return own.judge(SELF, new Standing(origin, cluster, generation, addresses, List.of(members)));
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
    void onlyAQuorumOfTheSameClusterProvesARemoval() {
        assertThat(judge("shop", "a", LATER, ADDRESS, "2", "3")).isEqualTo(Standing.Verdict.REMOVED);
        assertThat(judge("shop", "a", LATER, ADDRESS, SELF.toString(), "2")).isEqualTo(Standing.Verdict.NONE);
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
