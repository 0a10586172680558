package io.kvorum.controllers.cronjob;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.Map;
import java.util.Optional;

/**
 * A five-field cron schedule, evaluated in the local time of a time zone. As in upstream, an hour that daylight saving time skips has no
 * runs, and an hour that it repeats has each run twice.
 */
record CronSchedule(ExecutionTime times, ZoneId zone) implements Schedule {
    private static final Map<String, String> NAMED = Map.of(
            "@yearly", "0 0 1 1 *",
            "@annually", "0 0 1 1 *",
            "@monthly", "0 0 1 * *",
            "@weekly", "0 0 * * 0",
            "@daily", "0 0 * * *",
            "@midnight", "0 0 * * *",
            "@hourly", "0 * * * *");

    /** Enough for any 29 February, of which the farthest two are eight years apart. */
    private static final int CLOCK_CHANGES = 40;

    static CronSchedule parse(String text, ZoneId zone) {
        String fields = CronFields.expand(NAMED.getOrDefault(text, text));
        var parser = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));
        return new CronSchedule(ExecutionTime.forCron(parser.parse(fields)), zone);
    }

    /** The offset is fixed between two daylight saving transitions, so the library need not handle them. */
    @Override
    public Optional<Instant> next(Instant since, Instant now) {
        Instant from = now;
        ZoneOffset offset = zone.getRules().getOffset(now);
        for (int changes = 0; changes < CLOCK_CHANGES; changes++) {
            Optional<Instant> next = times.nextExecution(from.atZone(offset)).map(ZonedDateTime::toInstant);
            ZoneOffsetTransition change = zone.getRules().nextTransition(from);
            if (next.isEmpty() || change == null || next.get().isBefore(change.getInstant())) {
                return next;
            }
            offset = change.getOffsetAfter();
            if (times.isMatch(change.getInstant().atZone(offset))) {
                return Optional.of(change.getInstant());
            }
            from = change.getInstant();
        }
        return Optional.empty();
    }

    @Override
    public Optional<Instant> latest(Instant since, Instant now) {
        Instant before = now.truncatedTo(ChronoUnit.MINUTES).plus(1, ChronoUnit.MINUTES);
        while (before.isAfter(since)) {
            Instant inside = before.minusNanos(1);
            ZoneOffset offset = zone.getRules().getOffset(inside);
            Optional<Instant> last = times.lastExecution(before.atZone(offset)).map(ZonedDateTime::toInstant);
            ZoneOffsetTransition change = zone.getRules().previousTransition(before);
            if (last.isEmpty() || change == null || !last.get().isBefore(change.getInstant())) {
                return last.filter(time -> time.isAfter(since));
            }
            before = change.getInstant();
        }
        return Optional.empty();
    }
}
