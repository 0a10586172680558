package io.kvorum.snapshot.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotScheduleTest {
    private static final Instant NOON = Instant.parse("2026-02-09T12:00:30Z");

    private final AtomicReference<Instant> now = new AtomicReference<>(NOON);
    private final Semaphore taken = new Semaphore(0);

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
    void manyMissedRunsTriggerOneCatchUpSnapshot() throws Exception {
        try (var _ = schedule("@hourly", Optional.of(NOON.minusSeconds(90_000)))) {
            assertThat(taken.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
            assertThat(taken.tryAcquire(100, TimeUnit.MILLISECONDS)).isFalse();
        }
    }

    @Test
    void noCatchUpSnapshotIsTakenIfTheLastRunWasNotMissed() throws Exception {
        try (var _ = schedule("@hourly", Optional.of(NOON.minusSeconds(30)))) {
            assertThat(taken.tryAcquire(100, TimeUnit.MILLISECONDS)).isFalse();
        }
        try (var _ = schedule("@hourly", Optional.empty())) {
            assertThat(taken.tryAcquire(100, TimeUnit.MILLISECONDS)).isFalse();
        }
    }

    @Test
    void snapshotIsTakenAtTheScheduledTime() throws Exception {
        now.set(Instant.parse("2026-02-09T12:59:59.900Z"));
        Semaphore started = new Semaphore(0);
        Supplier<Optional<Instant>> latest = () -> {
            started.release();
            return Optional.empty();
        };
        try (var _ =
                new SnapshotSchedule(CronTimes.parse("@hourly", ZoneOffset.UTC), now::get, latest, taken::release)) {
            assertThat(started.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
            now.set(Instant.parse("2026-02-09T13:00:00Z"));
            assertThat(taken.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
        }
    }

    private SnapshotSchedule schedule(String text, Optional<Instant> latest) {
        return new SnapshotSchedule(CronTimes.parse(text, ZoneOffset.UTC), now::get, () -> latest, taken::release);
    }
}
