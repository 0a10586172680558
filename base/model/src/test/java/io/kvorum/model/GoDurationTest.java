package io.kvorum.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GoDurationTest {
    @ParameterizedTest
    @CsvSource({
        "0, PT0S",
        "40s, PT40S",
        "1m30s, PT1M30S",
        "1.5h, PT1H30M",
        "2.s, PT2S",
        ".5s, PT0.5S",
        "500ms, PT0.5S",
        "3us, PT0.000003S",
        "3µs, PT0.000003S",
        "3μs, PT0.000003S",
        "+7ns, PT0.000000007S",
        "-1m30s, PT-1M-30S"
    })
    void everyGoDurationFormatIsParsed(String text, Duration duration) {
        assertThat(GoDuration.read(text)).contains(duration);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-", "5", "1m5", "s", ".s", "1 s", "1d", "soon", "--1s", "2562048h"})
    void rejectsWhatGoRejects(String text) {
        assertThat(GoDuration.read(text)).isEmpty();
        assertThatThrownBy(() -> GoDuration.parse(text)).hasMessageContaining("is not a duration such as 40s");
    }

    @Test
    void flagRejectsANegativeDuration() {
        assertThat(GoDuration.parse("2s")).isEqualTo(Duration.ofSeconds(2));
        assertThatThrownBy(() -> GoDuration.parse("-2s")).isInstanceOf(IllegalArgumentException.class);
    }
}
