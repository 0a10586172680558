package io.kvorum.apiserver.fairness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RetryAfterTest {
    private static final int SEATS = 10;

    private final RetryAfter advice = new RetryAfter();
    private long now = -5;

    /** Rejects this many requests per second, and returns the last Retry-After. */
    private int reject(int perSecond, int seconds) {
        int last = 0;
        for (int i = 0; i < perSecond * seconds; i++) {
            now += TimeUnit.SECONDS.toNanos(1) / perSecond;
            last = advice.reject(SEATS, now);
        }
        return last;
    }

    @Test
    void lightOverloadRetriesAfterOneSecond() {
        assertThat(reject(3, 20)).isEqualTo(1);
    }

    @Test
    void sustainedOverloadIncreasesRetryAfter() {
        assertThat(reject(50, 3)).isBetween(2, 4);
        assertThat(reject(50, 100)).isEqualTo(RetryAfter.MAX_SECONDS);

        assertThat(reject(1, 65)).isLessThan(RetryAfter.MAX_SECONDS);
        now += TimeUnit.HOURS.toNanos(1);
        assertThat(reject(1, 1)).isEqualTo(1);
    }
}
