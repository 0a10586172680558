package io.kvorum.kinds.custom;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class RegexCacheTest {
    @Test
    void matchingALongStringIsFast() {
        boolean isFound = assertTimeoutPreemptively(
                Duration.ofSeconds(20),
                () -> new RegexCache()
                        .of("^(a+)+$")
                        .matcher("a".repeat(20_000) + "!")
                        .find());

        assertThat(isFound).isFalse();
    }

    @Test
    void leastRecentlyUsedPatternsAreEvicted() {
        RegexCache patterns = new RegexCache();
        for (int i = 0; i < 1_000; i++) {
            patterns.of("a{900}" + i);
        }

        assertThat(patterns.count()).isBetween(50, 300);
        assertThat(patterns.of("a{900}999")).isSameAs(patterns.of("a{900}999"));
    }
}
