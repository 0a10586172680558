package io.kvorum.controllers.cronjob;

import io.kvorum.model.CronExpression;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;

/** A cron expression, evaluated in the local time of a time zone. */
record CronSchedule(CronExpression expression, ZoneId zone) implements Schedule {
    @Override
    public Optional<Instant> next(Instant since, Instant now) {
        return expression.next(now, zone);
    }

    @Override
    public Optional<Instant> latest(Instant since, Instant now) {
        return expression.latest(now, zone).filter(since::isBefore);
    }
}
