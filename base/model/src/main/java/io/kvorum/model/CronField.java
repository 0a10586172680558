package io.kvorum.model;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * One field of a {@link CronExpression}. The error messages are upstream's.
 *
 * @param values a bit for each value that matches
 * @param isWildcard true if the field contains {@code *} or {@code ?} without a step above 1
 */
record CronField(long values, boolean isWildcard) {
    private static final Pattern INTEGER = Pattern.compile("[-+]?[0-9]+");
    private static final int SUNDAY_AS_SEVEN = 7;

    /** The range of a field, and the names of its values from the lowest one. */
    enum Unit {
        MINUTE(0, 59, ""),
        HOUR(0, 23, ""),
        DAY_OF_MONTH(1, 31, ""),
        MONTH(1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"),
        DAY_OF_WEEK(0, 6, "sun mon tue wed thu fri sat");

        private final int min;
        private final int max;
        private final String names;

        Unit(int min, int max, String names) {
            this.min = min;
            this.max = max;
            this.names = names;
        }

        private long value(String text) {
            int index = names.isEmpty() ? -1 : List.of(names.split(" ")).indexOf(text.toLowerCase(Locale.ROOT));
            return index < 0 ? number(text) : min + index;
        }
    }

    /**
     * @param isStrict false to accept more than upstream does, such as a name as the step, or any list items after a wildcard
     * @throws IllegalArgumentException if the field is malformed
     */
    static CronField parse(String text, Unit unit, boolean isStrict) {
        long values = 0;
        boolean isWildcard = false;
        for (String part : text.split(",", -1)) {
            if (!part.isEmpty() && (isStrict || !isWildcard)) {
                CronField range = range(isStrict ? part : standardized(part, unit), unit, isStrict);
                values |= range.values;
                isWildcard |= range.isWildcard;
            }
        }
        return new CronField(values, isWildcard);
    }

    boolean has(int value) {
        return (values >>> value & 1) != 0;
    }

    boolean isEmpty() {
        return values == 0;
    }

    /** Rewrites the forms that upstream rejects: a step without a start, and ranges that start or end with Sunday. */
    private static String standardized(String part, Unit unit) {
        if (part.startsWith("/")) {
            return "*" + part;
        }
        if (unit != Unit.DAY_OF_WEEK) {
            return part;
        }
        return part.replaceFirst("(?i)(?<!^0|^sun)-sun", "-7").replaceFirst("^7(?=/|-[^7])", "0");
    }

    /** Parses a wildcard, a value or a range, with an optional step. The order of the checks decides which error is reported. */
    private static CronField range(String part, Unit unit, boolean isStrict) {
        String[] stepped = part.split("/", -1);
        String[] ends = stepped[0].split("-", -1);
        boolean isAll = ends[0].equals("*") || ends[0].equals("?");
        long first = isAll ? unit.min : unit.value(ends[0]);
        require(isAll || ends.length <= 2, "too many hyphens: %s", part);
        boolean isOpen = isAll || (ends.length == 1 && stepped.length > 1);
        long last = isOpen ? unit.max : unit.value(ends[ends.length - 1]);
        require(stepped.length <= 2 || !isStrict, "too many slashes: %s", part);
        long step = stepped.length == 1 ? 1 : isStrict ? number(stepped[1]) : unit.value(stepped[1]);
        boolean allowsSeven = unit == Unit.DAY_OF_WEEK && !isStrict;
        int max = allowsSeven ? SUNDAY_AS_SEVEN : unit.max;
        require(first >= unit.min, "beginning of range (%d) below minimum (%d): %s", first, unit.min, part);
        require(last <= max, "end of range (%d) above maximum (%d): %s", last, max, part);
        require(first <= last, "beginning of range (%d) beyond end of range (%d): %s", first, last, part);
        require(step > 0, "step of range should be a positive number: %s", part);
        long values = 0;
        for (long value = first; value <= last; value += Math.min(step, Long.SIZE)) {
            values |= 1L << (allowsSeven ? value % SUNDAY_AS_SEVEN : value);
        }
        return new CronField(values, isAll && step == 1);
    }

    private static long number(String text) {
        if (!INTEGER.matcher(text).matches()) {
            throw notANumber(text, "invalid syntax");
        }
        try {
            long number = Long.parseLong(text);
            require(number >= 0, "negative number (%d) not allowed: %s", number, text);
            return number;
        } catch (NumberFormatException e) {
            throw notANumber(text, "value out of range");
        }
    }

    private static IllegalArgumentException notANumber(String text, String reason) {
        return new IllegalArgumentException("failed to parse int from %s: strconv.Atoi: parsing %s: %s"
                .formatted(text, GoDuration.quote(text), reason));
    }

    private static void require(boolean condition, String format, Object... arguments) {
        if (!condition) {
            throw new IllegalArgumentException(format.formatted(arguments));
        }
    }
}
