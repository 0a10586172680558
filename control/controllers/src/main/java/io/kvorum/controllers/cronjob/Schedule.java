package io.kvorum.controllers.cronjob;

import io.kvorum.model.CronExpression;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;

/** The schedule of a CronJob. Immutable. */
sealed interface Schedule permits CronSchedule, IntervalSchedule {
    /** IANA zone names that Java knows only by their long form. */
    Map<String, String> SHORT_ZONES =
            Map.of("EST", "America/Panama", "MST", "America/Phoenix", "HST", "Pacific/Honolulu", "ROC", "Asia/Taipei");

    /** Returns the latest scheduled time after {@code since} and not after now. */
    Optional<Instant> latest(Instant since, Instant now);

    /** Returns the first scheduled time after now; empty if there is none. */
    Optional<Instant> next(Instant since, Instant now);

    /** @throws IllegalArgumentException if the schedule is malformed */
    static Schedule parse(String text, ZoneId zone) {
        String trimmed = text.strip();
        return trimmed.startsWith(CronExpression.EVERY)
                ? IntervalSchedule.parse(trimmed)
                : new CronSchedule(CronExpression.parse(trimmed), zone);
    }

    /** @throws DateTimeException when there is no such zone */
    static ZoneId zone(String name) {
        return ZoneId.of(name, SHORT_ZONES);
    }
}
