package io.kvorum.model.regex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.re2j.PatternSyntaxException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BoundedRegexTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{1000}){1000}){1000}",
                "\\Q[\\E((a{1000}){1000}){1000}]",
                "(?:(?:a{900}){900}?){900,}",
                "((a{1000})*){1000}",
                "a{1000}(?i){1000}(?i){1000}",
                "a{1000}\\Q\\E{1000}\\Q\\E{1000}",
                "((a{200}){200}[[:alpha:](]){1000}",
                "[!-[:alpha:]((a{1000}){1000}){1000}]",
                "(?=a)b",
                "(a",
            })
    void oversizedOrInvalidPatternIsRejected(String expression) {
        assertThatThrownBy(() -> BoundedRegex.compile(expression)).isInstanceOf(PatternSyntaxException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "^(\\d+|\\*)(/\\d+)?(\\s+(\\d+|\\*)(/\\d+)?){4}$",
                "^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$",
                "^([^]{}]{1,1000}|[[:alpha:]]+|\\p{Greek}{3}|{x})$",
                "(?i)^[a-z-[:digit:]]{1,63}$",
            })
    void typicalPatternsAreAccepted(String expression) {
        assertThat(BoundedRegex.compile(expression).pattern()).isEqualTo(expression);
    }

    @Test
    void unicodeTablesCountTowardsTheLimit() {
        assertThatThrownBy(() -> BoundedRegex.compile("\\pL".repeat(20_000))).hasMessageContaining("too large");
    }
}
