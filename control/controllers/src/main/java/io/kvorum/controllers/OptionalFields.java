package io.kvorum.controllers;

import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads optional fields and API timestamps. Pure functions. */
public final class OptionalFields {
    private OptionalFields() {}

    public static int or(@Nullable Integer value, int absent) {
        return value == null ? absent : value;
    }

    public static long or(@Nullable Long value, long absent) {
        return value == null ? absent : value;
    }

    /** Returns the count, or null if it is zero, for fields that the API omits when they are zero. */
    public static @Nullable Integer omitZero(long count) {
        return count == 0 ? null : (Integer) (int) count;
    }

    public static boolean isTrue(@Nullable Boolean value) {
        return value != null && value;
    }

    public static String or(@Nullable String value, String absent) {
        return value == null ? absent : value;
    }

    public static <V> Map<String, V> or(@Nullable Map<String, V> map) {
        return map == null ? Map.of() : map;
    }

    /** Returns the current time as a metav1.Time, in whole seconds. */
    public static String now(InstantSource clock) {
        return text(clock.instant());
    }

    public static String text(Instant at) {
        return at.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Parses a timestamp; returns the earliest possible time if the text is absent. */
    public static Instant time(@Nullable String text) {
        return text == null || text.isEmpty() ? Instant.EPOCH : Instant.parse(text);
    }
}
