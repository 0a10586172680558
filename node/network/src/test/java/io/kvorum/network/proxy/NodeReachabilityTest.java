package io.kvorum.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.network.proxy.NodeReachability.Answer;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class NodeReachabilityTest {
    private static final Duration USUAL = Duration.ofMillis(500);

    private final NodeReachability check = new NodeReachability(0);
    private long now;

    /** Advances to the next probe. */
    private void ask() {
        now += Math.max(0, check.nanosUntilNext(now));
        check.asked(now, USUAL);
    }

    private void askAndHear() {
        ask();
        check.answered(Answer.TAKEN, now, now, USUAL);
    }

    private void askInVain(int times) {
        for (int i = 0; i < times; i++) {
            ask();
        }
    }

    @Test
    void nodeThatStopsRespondingIsMarkedUnreachableWithinAboutASecond() {
        askAndHear();
        long last = now;

        while (!check.isSilent()) {
            ask();
        }

        assertThat(Duration.ofNanos(now - last)).isBetween(Duration.ofMillis(900), Duration.ofMillis(1200));
    }

    @Test
    void nodeBehindASlowLinkGetsALongerTimeout() {
        long answerTime = Duration.ofMillis(900).toNanos();
        ask();
        now += answerTime;
        check.answered(Answer.TAKEN, now - answerTime, now, USUAL);

        askInVain(NodeReachability.MAX_UNANSWERED);
        now += answerTime / 2;

        assertThat(check.nanosUntilNext(now)).as("no question, so no judgement").isPositive();
        assertThat(check.isSilent()).isFalse();
    }

    @Test
    void nodeThatRespondsIntermittentlyIsNotMarkedUnreachable() {
        askAndHear();
        for (int i = 0; i < 20; i++) {
            askInVain(NodeReachability.MAX_UNANSWERED);
            assertThat(check.isSilent()).isFalse();
            check.answered(Answer.TAKEN, now, now, USUAL);
        }
    }

    /** The time that a silent node stays silent if each probe has this result; at most a minute. */
    private Duration untilBack(Answer answer) {
        long begun = now;
        while (check.isSilent() && now - begun < Duration.ofMinutes(1).toNanos()) {
            ask();
            check.answered(answer, now, now, USUAL);
        }
        return Duration.ofNanos(now - begun);
    }

    @Test
    void nodeIsReachableAgainAfterItsKubeletHasAcceptedProbesForAWhile() {
        askAndHear();
        askInVain(20);
        assertThat(check.isSilent()).isTrue();

        assertThat(untilBack(Answer.REFUSED)).as("only its kernel answers").isGreaterThan(Duration.ofSeconds(59));
        assertThat(untilBack(Answer.TAKEN)).isBetween(NodeReachability.RETURN, NodeReachability.RETURN.plusSeconds(1));
    }

    @Test
    void firewallThatRejectsProbesDoesNotKeepANodeMarkedUnreachable() {
        check.answered(Answer.REFUSED, now, now, USUAL);
        askInVain(20);
        assertThat(check.isSilent()).isTrue();

        assertThat(untilBack(Answer.REFUSED)).isLessThan(NodeReachability.RETURN.plusSeconds(1));
    }

    @Test
    void nodeWhoseKubeletRestartsIsNotMarkedUnreachable() {
        askAndHear();
        for (int i = 0; i < 20; i++) {
            ask();
            check.answered(Answer.REFUSED, now, now, USUAL);
            assertThat(check.isSilent()).isFalse();
        }
    }

    @Test
    void nodeThatHasNeverRespondedIsNotMarkedUnreachable() {
        askInVain(20);

        assertThat(check.isSilent()).isFalse();
    }

    @Test
    void unreachableNodeIsProbedAsOftenAsAReachableOne() {
        askAndHear();
        askInVain(NodeReachability.MAX_UNANSWERED + 1);

        assertThat(Duration.ofNanos(check.nanosUntilNext(now))).isEqualTo(USUAL);
    }
}
