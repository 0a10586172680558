package io.kvorum.kinds.custom;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.google.re2j.PatternSyntaxException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{1000}){1000}){1000}",
                "\\Q[\\E((a{1000}){1000}){1000}]",
                "(?:(?:a{900}){900}?){900,}",
                "((a{1000})*){1000}",
                "(?=a)b",
                "(a",
            })
    void oversizedOrInvalidPatternIsRejected(String expression) {
        assertThatThrownBy(() -> RegexCache.compile(expression)).isInstanceOf(PatternSyntaxException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "^(\\d+|\\*)(/\\d+)?(\\s+(\\d+|\\*)(/\\d+)?){4}$",
                "^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$",
                "^([^]{}]{1,1000}|[[:alpha:]]+|\\p{Greek}{3}|{x})$",
            })
    void typicalPatternsAreAccepted(String expression) {
        assertThat(RegexCache.compile(expression).pattern()).isEqualTo(expression);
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
