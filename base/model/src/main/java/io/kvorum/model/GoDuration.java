package io.kvorum.model;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations in Go's notation, which K3s's flags use: {@code 40s}, {@code 1m30s}, {@code 500ms}. */
public final class GoDuration {
    private static final Pattern PART = Pattern.compile("([0-9]+\\.?[0-9]*|\\.[0-9]+)(ns|us|µs|μs|ms|s|m|h)");
    private static final Map<String, Long> NANOSECONDS = Map.of(
            "ns",
            1L,
            "us",
            1_000L,
            "µs",
            1_000L,
            "μs",
            1_000L,
            "ms",
            1_000_000L,
            "s",
            1_000_000_000L,
            "m",
            60_000_000_000L,
            "h",
            3_600_000_000_000L);
    private static final BigDecimal MOST = BigDecimal.valueOf(Long.MAX_VALUE);

    private static final Pattern NUMBER_AND_UNIT = Pattern.compile("\\G(?:[0-9]++\\.?[0-9]*+|\\.[0-9]++)([^0-9.]*+)");

    /** Longer input is not parsed, because parsing a number takes quadratic time. */
    private static final int MAX_VALIDATED_CHARS = 1000;

    private GoDuration() {}

    /** Returns Go's error message for an invalid duration. */
    static Optional<String> problem(String text) {
        Matcher part = NUMBER_AND_UNIT.matcher(text.replaceFirst("^[-+]", ""));
        if (text.length() <= MAX_VALIDATED_CHARS && read(text).isPresent()) {
            return Optional.empty();
        }
        while (part.find()) {
            String unit = part.group(1);
            if (!NANOSECONDS.containsKey(unit)) {
                String reason = unit.isEmpty() ? "missing unit" : "unknown unit " + quote(unit);
                return Optional.of("time: %s in duration %s".formatted(reason, quote(text)));
            }
        }
        return Optional.of("time: invalid duration " + quote(text));
    }

    /** Quotes printable ASCII as Go's error messages do. */
    static String quote(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    /** Parses a duration with an optional sign; empty if it is invalid or exceeds Go's maximum of 292 years. */
    public static Optional<Duration> read(String text) {
        boolean isNegative = text.startsWith("-");
        String rest = isNegative || text.startsWith("+") ? text.substring(1) : text;
        if (rest.equals("0")) {
            return Optional.of(Duration.ZERO);
        }
        Matcher part = PART.matcher(rest);
        BigDecimal sum = BigDecimal.ZERO;
        int end = 0;
        while (end < rest.length() && part.find(end) && part.start() == end) {
            sum = sum.add(new BigDecimal(part.group(1))
                    .multiply(BigDecimal.valueOf(NANOSECONDS.getOrDefault(part.group(2), 0L))));
            end = part.end();
        }
        if (end == 0 || end < rest.length() || sum.compareTo(MOST) > 0) {
            return Optional.empty();
        }
        Duration duration = Duration.ofNanos(sum.longValue());
        return Optional.of(isNegative ? duration.negated() : duration);
    }

    /**
     * Parses a non-negative duration.
     *
     * @throws IllegalArgumentException if it is invalid or negative
     */
    public static Duration parse(String text) {
        return read(text)
                .filter(duration -> !duration.isNegative())
                .orElseThrow(
                        () -> new IllegalArgumentException("\"" + text + "\" is not a duration such as 40s or 1m30s"));
    }
}
