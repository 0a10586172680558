package io.kvorum.snapshot.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.task.BackgroundTask;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SaveScheduleTest {
    private static final Instant NOON = Instant.parse("2026-02-09T12:00:30Z");

    private final AtomicReference<Instant> now = new AtomicReference<>(NOON);

    @Test
    void fieldsNamesAndIntervalsAreParsed() {
        assertThat(CronTimes.parse("0 */6 * * *", ZoneOffset.UTC).next(NOON))
                .contains(Instant.parse("2026-02-09T18:00:00Z"));
        assertThat(CronTimes.parse("0 */12 * * *", ZoneOffset.UTC).last(NOON))
                .contains(Instant.parse("2026-02-09T12:00:00Z"));
        assertThat(CronTimes.parse("@daily", ZoneOffset.UTC).next(NOON))
                .contains(Instant.parse("2026-02-10T00:00:00Z"));
        assertThat(CronTimes.parse("@every 1m", ZoneOffset.UTC).next(NOON))
                .contains(Instant.parse("2026-02-09T12:01:00Z"));
        assertThat(CronTimes.parse("@every 1.5h", ZoneOffset.UTC).next(NOON))
                .contains(Instant.parse("2026-02-09T13:30:00Z"));
        assertThat(CronTimes.parse("@every 1h30m", ZoneOffset.UTC).next(NOON))
                .contains(Instant.parse("2026-02-09T13:30:00Z"));
    }

    @Test
    void aScheduleMayNameItsOwnTimeZone() {
        assertThat(CronTimes.parse("CRON_TZ=Asia/Tokyo 0 6 * * *", ZoneOffset.UTC)
                        .next(NOON))
                .contains(Instant.parse("2026-02-09T21:00:00Z"));
        assertThat(CronTimes.parse("TZ=Asia/Tokyo @daily", ZoneOffset.UTC).next(NOON))
                .contains(Instant.parse("2026-02-09T15:00:00Z"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "every day",
                "@every nothing",
                "@every 1h x",
                "@every 0.1s",
                "CRON_TZ=Nowhere 0 6 * * *",
                "TZ=UTC"
            })
    void invalidScheduleIsRejected(String text) {
        assertThatThrownBy(() -> CronTimes.parse(text, ZoneOffset.UTC)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theStepRunsAtTheScheduledTime() throws Exception {
        Instant due = Instant.parse("2026-02-09T13:00:00Z");
        now.set(due.minusMillis(100));
        BlockingQueue<Long> slots = new LinkedBlockingQueue<>();
        try (var schedule = new SaveSchedule(
                BackgroundTask.named("test-schedule"),
                Optional.of(CronTimes.parse("@hourly", ZoneOffset.UTC)),
                now::get,
                slot -> {
                    slots.add(slot.orElseThrow());
                    now.set(due);
                })) {
            schedule.start();

            assertThat(slots.poll(10, TimeUnit.SECONDS)).isEqualTo(due.getEpochSecond() - 3600);
            assertThat(slots.poll(10, TimeUnit.SECONDS)).isEqualTo(due.getEpochSecond());
        }
    }
}
