package io.kvorum.controllers.cronjob;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    @ParameterizedTest
    @CsvSource({
        "30 2 * * *, 2026-03-28T12:00:00Z, 2026-03-30T00:30:00Z, 2026-03-31T00:30:00Z", // 02:30 is skipped
        "0 3 * * *,  2026-03-28T12:00:00Z, 2026-03-29T01:00:00Z, 2026-03-30T01:00:00Z",
        "30 2 * * *, 2026-10-24T12:00:00Z, 2026-10-25T00:30:00Z, 2026-10-25T01:30:00Z", // 02:30 occurs twice
        "0 * * * *,  2026-10-25T00:30:00Z, 2026-10-25T01:00:00Z, 2026-10-25T02:00:00Z",
        "0 0 29 2 *, 2026-10-25T00:30:00Z, 2028-02-28T23:00:00Z, 2032-02-28T23:00:00Z"
    })
    void scheduleFollowsLocalTimeAcrossDaylightSavingChanges(String text, Instant from, Instant first, Instant second) {
        Schedule schedule = Schedule.parse(text, BERLIN);
        assertThat(schedule.next(from, from)).hasValue(first);
        assertThat(schedule.next(from, first)).hasValue(second);
        assertThat(schedule.latest(from, second.minusSeconds(1))).hasValue(first);
        assertThat(schedule.latest(first, second)).hasValue(second);
        assertThat(schedule.latest(from, first.minusSeconds(1))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "*/60 * * * * | 2026-01-01T01:00:00Z",
                "0 */24 * * * | 2026-01-02T00:00:00Z",
                "5/20 * * * * | 2026-01-01T00:05:00Z",
                "0 0 13 * Mon | 2026-01-05T00:00:00Z",
                "0 0 ? feb-3 */7 | 2026-02-01T00:00:00Z",
                "0 0 * * 7 | 2026-01-04T00:00:00Z",
                "0 0 3,* * 2 | 2026-01-06T00:00:00Z"
            })
    void everyFormOfAFieldIsAccepted(String text, Instant next) {
        Instant now = Instant.parse("2026-01-01T00:00:00Z");
        assertThat(Schedule.parse(text, ZoneId.of("UTC")).next(now, now)).hasValue(next);
    }

    @Test
    void impossibleDateHasNoNextRun() {
        Instant now = Instant.parse("2026-01-01T00:00:00Z");
        assertThat(Schedule.parse("0 0 30 2 *", BERLIN).next(now, now)).isEmpty();
    }

    @Test
    void intervalIsCountedFromTheLastRun() {
        Schedule schedule = Schedule.parse("@every 1m30s", BERLIN);
        Instant created = Instant.parse("2026-01-01T00:00:10Z");
        List<Optional<Instant>> times = new ArrayList<>();
        times.add(schedule.latest(created, created.plusSeconds(89)));
        times.add(schedule.latest(created, created.plusSeconds(200)));
        times.add(schedule.next(created, created.plusSeconds(200)));
        assertThat(times)
                .containsExactly(
                        Optional.empty(), Optional.of(created.plusSeconds(180)), Optional.of(created.plusSeconds(270)));
        assertThatThrownBy(() -> Schedule.parse("@every day", BERLIN)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @CsvSource({"EST, -05:00", "MST, -07:00", "HST, -10:00", "ROC, +08:00", "+05:30, +05:30"})
    void aStoredTimeZoneKeepsWorking(String name, String offset) {
        assertThat(Schedule.zone(name).getRules().getOffset(Instant.parse("2026-07-01T00:00:00Z")))
                .hasToString(offset);
    }
}
