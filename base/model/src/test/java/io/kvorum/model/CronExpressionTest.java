package io.kvorum.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CronExpressionTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "* * * * *",
                "*/5 0-6 1,15 jan-MAR mon",
                "@hourly",
                "@every 1h30m",
                "0 0 ? * 6",
                "5/10 * * * *",
                "@every 1.5h"
            })
    void acceptsFiveFieldsOrADescriptor(String schedule) {
        assertThat(CronExpression.problem(schedule)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "* * * *|expected exactly 5 fields, found 4: [* * * *]",
                "60 * * * *|end of range (60) above maximum (59): 60",
                "* * 0 * *|beginning of range (0) below minimum (1): 0",
                "5-1 * * * *|beginning of range (5) beyond end of range (1): 5-1",
                "*/0 * * * *|step of range should be a positive number: */0",
                "x * * * *|failed to parse int from x: strconv.Atoi: parsing \"x\": invalid syntax",
                "@never|unrecognized descriptor: @never",
                "* * * * 7|end of range (7) above maximum (6): 7",
                "1-2-3 * * * *|too many hyphens: 1-2-3",
                "1/2/3 * * * *|too many slashes: 1/2/3",
                "*/-1 * * * *|negative number (-1) not allowed: -1",
                "@every 1|failed to parse duration @every 1: time: missing unit in duration \"1\"",
                "@every 1d|failed to parse duration @every 1d: time: unknown unit \"d\" in duration \"1d\"",
                "@every x|failed to parse duration @every x: time: invalid duration \"x\""
            })
    void invalidScheduleReportsTheReason(String schedule, String problem) {
        assertThat(CronExpression.problem(schedule)).isEqualTo(Optional.of(problem));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 0 * * 7|2026-01-04T00:00:00Z",
                "0 0 * * 5-7|2026-01-02T00:00:00Z",
                "0 0 * * sat-sun|2026-01-03T00:00:00Z",
                "0 0 * * 7-2|2026-01-04T00:00:00Z",
                "0 0 * * 7/2|2026-01-03T00:00:00Z",
                "/15 * * * *|2026-01-01T00:15:00Z",
                "*,5-1 * * * *|2026-01-01T00:01:00Z"
            })
    void scheduleOfAnEarlierReleaseRunsButIsNotValid(String schedule, Instant next) {
        assertThat(CronExpression.problem(schedule)).isPresent();
        assertThat(CronExpression.parse(schedule).next(Instant.parse("2026-01-01T00:00:00Z"), ZoneOffset.UTC))
                .hasValue(next);
    }
}
