package io.kvorum.controllers.cronjob;

import io.kvorum.model.CronExpression;
import io.kvorum.model.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** A schedule such as {@code @every 1h30m}, counted from the last run or from the CronJob's creation. */
record IntervalSchedule(Duration interval) implements Schedule {
    static IntervalSchedule parse(String text) {
        Duration interval =
                GoDuration.parse(text.substring(CronExpression.EVERY.length()).strip());
        return new IntervalSchedule(Duration.ofSeconds(Math.max(1, interval.toSeconds())));
    }

    @Override
    public Optional<Instant> latest(Instant since, Instant now) {
        long passed = Duration.between(since, now).dividedBy(interval);
        return passed < 1 ? Optional.empty() : Optional.of(since.plus(interval.multipliedBy(passed)));
    }

    @Override
    public Optional<Instant> next(Instant since, Instant now) {
        return Optional.of(latest(since, now).orElse(since).plus(interval));
    }
}
