package io.kvorum.cel;

import io.kvorum.model.GoDuration;
import java.time.Duration;

/** Parses and formats Go durations, such as {@code 1h30m}. Stateless. */
final class Durations {
    private Durations() {}

    static Duration parse(String text) {
        return GoDuration.read(text)
                .orElseThrow(
                        () -> new IllegalArgumentException("\"%s\" is not a duration such as 1h30m".formatted(text)));
    }
}
