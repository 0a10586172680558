package io.kvorum.snapshot.schedule;

import io.kvorum.model.CronExpression;
import io.kvorum.model.GoDuration;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The times of a cron schedule: five fields, a shorthand such as {@code @daily}, or an interval such as {@code @every 30m}. A prefix
 * such as {@code CRON_TZ=Europe/Vienna} selects another time zone. Immutable.
 */
public sealed interface CronTimes {
    /** Returns the latest scheduled time at or before now. */
    Optional<Instant> last(Instant now);

    /** Returns the first scheduled time after now. */
    Optional<Instant> next(Instant now);

    /** Returns the longest gap between scheduled times in the coming eight days; empty if the schedule never fires. */
    default Optional<Duration> longestInterval(Instant now) {
        Instant end = now.plus(Duration.ofDays(8));
        Optional<Instant> from = last(now).or(() -> next(now));
        Duration longest = Duration.ZERO;
        // The bound covers a schedule that fires every minute.
        for (int i = 0;
                i < 12_000
                        && from.isPresent()
                        && (longest.isZero() || from.get().isBefore(end));
                i++) {
            Optional<Instant> to = next(from.get());
            Duration gap = Duration.between(from.get(), to.orElse(from.get()));
            longest = gap.compareTo(longest) > 0 ? gap : longest;
            from = to;
        }
        return longest.isZero() ? Optional.empty() : Optional.of(longest);
    }

    /** @throws IllegalArgumentException if the text cannot be parsed */
    static CronTimes parse(String text, ZoneId zone) {
        String stripped = text.strip();
        Matcher zoned = Fields.ZONED.matcher(stripped);
        if (zoned.matches()) {
            return parse(zoned.group(2), zone(zoned.group(1)));
        }
        if (stripped.startsWith(CronExpression.EVERY)) {
            return new Every(
                    interval(stripped.substring(CronExpression.EVERY.length()).strip()));
        }
        return new Fields(CronExpression.parse(stripped), zone);
    }

    private static ZoneId zone(String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("a time zone is like Europe/Vienna, not " + name, e);
        }
    }

    /** Returns the interval in whole seconds. */
    private static Duration interval(String text) {
        Duration interval = GoDuration.read(text)
                .orElseThrow(() -> new IllegalArgumentException("an interval is like 1h30m or 1.5h, not " + text));
        if (interval.toSeconds() < 1) {
            throw new IllegalArgumentException("an interval is at least a second, not " + text);
        }
        return interval.truncatedTo(ChronoUnit.SECONDS);
    }

    /** A schedule of wall-clock times. */
    record Fields(CronExpression expression, ZoneId zone) implements CronTimes {
        /** The time zone prefix, as in the cron library that K3s uses. */
        private static final Pattern ZONED = Pattern.compile("(?:CRON_)?TZ=(\\S+)\\s+(.*)");

        @Override
        public Optional<Instant> last(Instant now) {
            return expression.latest(now, zone);
        }

        @Override
        public Optional<Instant> next(Instant now) {
            return expression.next(now, zone);
        }
    }

    /** One time each day. Unlike {@link Fields}, it also fires exactly once if daylight saving time skips or repeats that time. */
    record Daily(LocalTime time, ZoneId zone) implements CronTimes {
        @Override
        public Optional<Instant> last(Instant now) {
            return around(now).filter(each -> !each.isAfter(now)).max(Comparator.naturalOrder());
        }

        @Override
        public Optional<Instant> next(Instant now) {
            return around(now).filter(each -> each.isAfter(now)).findFirst();
        }

        private Stream<Instant> around(Instant now) {
            LocalDate today = LocalDate.ofInstant(now, zone);
            return today.minusDays(2)
                    .datesUntil(today.plusDays(2))
                    .map(day -> day.atTime(time).atZone(zone).toInstant());
        }
    }

    /** A schedule with a fixed interval, counted from the epoch. */
    record Every(Duration interval) implements CronTimes {
        @Override
        public Optional<Instant> last(Instant now) {
            long seconds = interval.toSeconds();
            return Optional.of(Instant.ofEpochSecond(now.getEpochSecond() / seconds * seconds));
        }

        @Override
        public Optional<Instant> next(Instant now) {
            return last(now).map(each -> each.plus(interval));
        }
    }
}
