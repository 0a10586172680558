package io.kvorum.crictl.print;

import java.io.PrintStream;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Formats times, sizes and maps as upstream crictl does. */
public final class HumanText {
    private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB", "PB", "EB");
    private static final int SHORT_ID = 13;
    private static final DateTimeFormatter PLAIN =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.nnnnnnnnn xx zzz", Locale.ENGLISH);
    private static final DateTimeFormatter ISO = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss", Locale.ROOT);
    private static final DateTimeFormatter OFFSET = DateTimeFormatter.ofPattern("XXX", Locale.ROOT);

    private HumanText() {}

    /** The approximate age, such as {@code About an hour ago}. */
    public static String ago(Instant then, Instant now) {
        return roughly(Duration.between(then, now)) + " ago";
    }

    private static String roughly(Duration duration) {
        long seconds = duration.toSeconds();
        long minutes = duration.toMinutes();
        long hours = Math.round(duration.toMillis() / 3_600_000.0);
        if (seconds < 1) {
            return "Less than a second";
        } else if (seconds < 60) {
            return seconds == 1 ? "1 second" : seconds + " seconds";
        } else if (minutes < 60) {
            return minutes == 1 ? "About a minute" : minutes + " minutes";
        } else if (hours < 48) {
            return hours == 1 ? "About an hour" : hours + " hours";
        } else if (hours < 24 * 7 * 2) {
            return hours / 24 + " days";
        } else if (hours < 24 * 30 * 2) {
            return hours / 24 / 7 + " weeks";
        } else if (hours < 24 * 365 * 2) {
            return hours / 24 / 30 + " months";
        }
        return duration.toHours() / 24 / 365 + " years";
    }

    /** Formats a size with at most four digits, such as {@code 4.567MB}. */
    public static String size(long bytes) {
        return size(bytes, 4);
    }

    /** A size with at most this many digits, in decimal units, rounded as Go rounds a double. */
    public static String size(long bytes, int digits) {
        double left = new BigDecimal(Long.toUnsignedString(bytes)).doubleValue();
        int unit = 0;
        while (left >= 1000 && unit < UNITS.size() - 1) {
            left /= 1000;
            unit++;
        }
        BigDecimal rounded = new BigDecimal(left)
                .round(new MathContext(digits, RoundingMode.HALF_EVEN))
                .stripTrailingZeros();
        return rounded.toPlainString() + UNITS.get(unit);
    }

    /** Returns the first 13 characters of the ID, without the prefix. */
    public static String shortId(String id, String prefix) {
        String bare = id.startsWith(prefix) ? id.substring(prefix.length()) : id;
        return bare.length() > SHORT_ID ? bare.substring(0, SHORT_ID) : bare;
    }

    /** RFC 3339, with as many decimals as needed. */
    public static String timestamp(Instant moment, ZoneId zone) {
        ZonedDateTime local = moment.atZone(zone);
        return ISO.format(local) + decimals(local.getNano()) + OFFSET.format(local);
    }

    private static String decimals(int nanoseconds) {
        return nanoseconds == 0 ? "" : "." + "%09d".formatted(nanoseconds).replaceAll("0+$", "");
    }

    /** A human-readable time, such as {@code 2026-01-02 15:04:05.5 +0100 CET}. */
    public static String wallClock(Instant moment, ZoneId zone) {
        ZonedDateTime local = moment.atZone(zone);
        String whole = PLAIN.format(local);
        int dot = whole.indexOf('.');
        return whole.substring(0, dot) + decimals(local.getNano()) + whole.substring(dot + 10);
    }

    public static Instant ofNanoseconds(long sinceEpoch) {
        return Instant.ofEpochSecond(0, sinceEpoch);
    }

    /** Go's format, such as {@code map[a:1 b:2]}. */
    public static String map(Map<String, String> entries) {
        StringBuilder text = new StringBuilder("map[");
        new TreeMap<>(entries).forEach((key, value) -> {
            text.append(text.length() == 4 ? "" : " ").append(key).append(':').append(value);
        });
        return text.append(']').toString();
    }

    /** Prints the heading and one line per entry, sorted by key; nothing for an empty map. */
    public static void printPairs(PrintStream out, String heading, Map<String, String> pairs) {
        if (!pairs.isEmpty()) {
            out.println(heading);
            new TreeMap<>(pairs).forEach((key, value) -> out.println("\t%s -> %s".formatted(key, value)));
        }
    }
}
