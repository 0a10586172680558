package io.kvorum.crictl.command.base;

import io.kvorum.model.GoDuration;
import java.time.Duration;
import picocli.CommandLine.TypeConversionException;

/** Parses durations such as {@code 1m30s}. A bare number means seconds. */
public final class Durations {
    private Durations() {}

    public static Duration parse(String text) {
        if (text.matches("\\d{1,9}")) {
            return Duration.ofSeconds(Long.parseLong(text));
        }
        return GoDuration.read(text)
                .filter(duration -> !duration.isNegative())
                .orElseThrow(() ->
                        new TypeConversionException("\"%s\" is not a duration such as 30s or 1m30s".formatted(text)));
    }
}
