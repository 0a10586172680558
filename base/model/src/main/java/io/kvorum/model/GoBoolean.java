package io.kvorum.model;

import java.util.Locale;
import java.util.Optional;

/** Parses booleans as Go flags and YAML spell them. */
public final class GoBoolean {
    private GoBoolean() {}

    /** Parses a boolean as Go does; returns empty if the text is not a boolean. */
    public static Optional<Boolean> parse(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "1", "t", "yes", "y", "on" -> Optional.of(true);
            case "false", "0", "f", "no", "n", "off" -> Optional.of(false);
            default -> Optional.empty();
        };
    }
}
