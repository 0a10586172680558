package io.kvorum.jraft.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GcPausesTest {
    private GcPauses.Totals totals = new GcPauses.Totals(0, 0);
    private long seconds;
    private final GcPauses pauses = new GcPauses(() -> totals, () -> TimeUnit.SECONDS.toNanos(seconds));

    private Duration expectedAfter(long millis) {
        totals = new GcPauses.Totals(totals.count() + 1, totals.millis() + millis);
        return pauses.expected();
    }

    @Test
    void longestPauseIsKeptForAMinute() {
        assertThat(pauses.expected()).isZero();
        assertThat(expectedAfter(900)).hasMillis(900);
        seconds += 50;
        assertThat(expectedAfter(100)).hasMillis(900);
        seconds += 11;
        assertThat(pauses.expected()).hasMillis(100);
    }

    @Test
    void lastGcPauseIsKeptUntilTheNextPause() {
        expectedAfter(700);
        seconds += 86_400;

        assertThat(pauses.expected()).hasMillis(700);
    }

    @Test
    void garbageCollectionsOfThisProcessAreDetected() {
        System.gc();

        assertThat(GcPauses.ofThisProcess().expected()).isPositive();
    }
}
