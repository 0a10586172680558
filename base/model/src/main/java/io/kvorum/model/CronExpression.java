package io.kvorum.model;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A cron schedule of five fields or a descriptor such as {@code @daily}, in the syntax of Kubernetes and K3s. It is evaluated in local
 * time: an hour that daylight saving time skips has no runs, and an hour that it repeats has each run twice. Immutable.
 */
public final class CronExpression {
    /**
     * The prefix of an interval such as {@code @every 1h30m}. Callers evaluate intervals themselves, because the start of an interval
     * depends on the caller.
     */
    public static final String EVERY = "@every ";

    private static final Map<String, String> DESCRIPTORS = Map.of(
            "@yearly", "0 0 1 1 *",
            "@annually", "0 0 1 1 *",
            "@monthly", "0 0 1 * *",
            "@weekly", "0 0 * * 0",
            "@daily", "0 0 * * *",
            "@midnight", "0 0 * * *",
            "@hourly", "0 * * * *");
    private static final Pattern FIELD = Pattern.compile("(?U)\\S+");

    /** The time span that is searched for a run. It is long enough for 29 February, which can be eight years away. */
    private static final Duration SEARCH_LIMIT = Duration.ofDays(9 * 366);

    private final CronField minutes;
    private final CronField hours;
    private final CronField daysOfMonth;
    private final CronField months;
    private final CronField daysOfWeek;

    private CronExpression(String schedule, boolean isStrict) {
        if (schedule.startsWith("@") && !DESCRIPTORS.containsKey(schedule)) {
            throw new IllegalArgumentException("unrecognized descriptor: " + schedule);
        }
        List<String> fields = FIELD.matcher(DESCRIPTORS.getOrDefault(schedule, schedule))
                .results()
                .map(MatchResult::group)
                .toList();
        if (fields.size() != 5) {
            throw new IllegalArgumentException(
                    "expected exactly 5 fields, found %d: [%s]".formatted(fields.size(), String.join(" ", fields)));
        }
        minutes = CronField.parse(fields.get(0), CronField.Unit.MINUTE, isStrict);
        hours = CronField.parse(fields.get(1), CronField.Unit.HOUR, isStrict);
        daysOfMonth = CronField.parse(fields.get(2), CronField.Unit.DAY_OF_MONTH, isStrict);
        months = CronField.parse(fields.get(3), CronField.Unit.MONTH, isStrict);
        daysOfWeek = CronField.parse(fields.get(4), CronField.Unit.DAY_OF_WEEK, isStrict);
    }

    /** Returns upstream's error for a schedule or an {@link #EVERY} interval that the API must reject. */
    public static Optional<String> problem(String schedule) {
        if (schedule.startsWith(EVERY)) {
            return GoDuration.problem(schedule.substring(EVERY.length()))
                    .map(problem -> "failed to parse duration " + schedule + ": " + problem);
        }
        try {
            var _ = new CronExpression(schedule, true);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    /**
     * Parses a stored or configured schedule. Unlike {@link #problem}, it also accepts the forms of other cron dialects, such as 7 for
     * Sunday.
     *
     * @throws IllegalArgumentException if the schedule is malformed
     */
    public static CronExpression parse(String schedule) {
        return new CronExpression(schedule.strip(), false);
    }

    /** Returns the first run after now; empty for a date that never occurs. */
    public Optional<Instant> next(Instant now, ZoneId zone) {
        return search(now.truncatedTo(ChronoUnit.MINUTES).plusSeconds(60), zone, true);
    }

    /** Returns the latest run at or before now; empty for a date that never occurs. */
    public Optional<Instant> latest(Instant now, ZoneId zone) {
        return search(now.truncatedTo(ChronoUnit.MINUTES), zone, false);
    }

    /** Skips the days that do not match and scans the others by minute, which needs no special case for daylight saving time. */
    private Optional<Instant> search(Instant start, ZoneId zone, boolean isForward) {
        if (minutes.isEmpty() || hours.isEmpty()) {
            return Optional.empty();
        }
        Instant time = start;
        while (Math.abs(time.getEpochSecond() - start.getEpochSecond()) < SEARCH_LIMIT.toSeconds()) {
            ZonedDateTime local = time.atZone(zone);
            LocalDate date = local.toLocalDate();
            if (!matches(date)) {
                time = isForward
                        ? date.plusDays(1).atStartOfDay(zone).toInstant()
                        : date.atStartOfDay(zone).toInstant().minusSeconds(60);
            } else if (hours.has(local.getHour()) && minutes.has(local.getMinute())) {
                return Optional.of(time);
            } else {
                time = time.plusSeconds(isForward ? 60 : -60);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns true if the date matches. If the day-of-month or day-of-week field is a wildcard, the date must match both fields;
     * otherwise it must match either one.
     */
    private boolean matches(LocalDate date) {
        boolean isDayOfMonth = daysOfMonth.has(date.getDayOfMonth());
        boolean isDayOfWeek = daysOfWeek.has(date.getDayOfWeek().getValue() % 7);
        boolean needsBoth = daysOfMonth.isWildcard() || daysOfWeek.isWildcard();
        return months.has(date.getMonthValue())
                && (needsBoth ? isDayOfMonth && isDayOfWeek : isDayOfMonth || isDayOfWeek);
    }
}
