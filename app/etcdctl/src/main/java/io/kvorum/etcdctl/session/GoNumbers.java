package io.kvorum.etcdctl.session;

import io.kvorum.model.GoDuration;
import java.time.Duration;

/** Parses numbers, booleans and durations with Go's rules and error messages, which scripts may match. */
public final class GoNumbers {
    /** A parse error, with Go's message. */
    public static final class Malformed extends RuntimeException {
        private static final long serialVersionUID = 1;

        Malformed(String message) {
            super(message, null, false, false);
        }

        /** Returns the exception's message, which is never null. */
        public String reason() {
            return String.valueOf(getMessage());
        }
    }

    private GoNumbers() {}

    public static long parseInt(String text, int radix) {
        return parse("strconv.ParseInt", text, radix, false);
    }

    public static long parseUnsigned(String text, int radix) {
        return parse("strconv.ParseUint", text, radix, true);
    }

    private static long parse(String function, String text, int radix, boolean unsigned) {
        boolean digits = text.matches(unsigned ? "[0-9a-zA-Z]+" : "[+-]?[0-9a-zA-Z]+");
        for (int i = 0; digits && i < text.length(); i++) {
            char c = text.charAt(i);
            digits = c == '+' || c == '-' || Character.digit(c, radix) >= 0;
        }
        if (!digits) {
            throw new Malformed("%s: parsing \"%s\": invalid syntax".formatted(function, text));
        }
        try {
            return unsigned ? Long.parseUnsignedLong(text, radix) : Long.parseLong(text, radix);
        } catch (NumberFormatException outOfRange) {
            throw new Malformed("%s: parsing \"%s\": value out of range".formatted(function, text));
        }
    }

    public static boolean parseBool(String text) {
        return switch (text) {
            case "1", "t", "T", "TRUE", "true", "True" -> true;
            case "0", "f", "F", "FALSE", "false", "False" -> false;
            default -> throw new Malformed("strconv.ParseBool: parsing \"%s\": invalid syntax".formatted(text));
        };
    }

    public static Duration parseDuration(String text) {
        return GoDuration.read(text).orElseThrow(() -> {
            String error = text.matches("[+-]?[0-9.]+") ? "missing unit in duration" : "invalid duration";
            return new Malformed("time: %s \"%s\"".formatted(error, text));
        });
    }
}
