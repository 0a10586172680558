package io.kvorum.kinds.batch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CronSyntaxTest {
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
        assertThat(CronSyntax.problem(schedule)).isEmpty();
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
                "x * * * *|failed to parse int from x",
                "@never|unrecognized descriptor: @never"
            })
    void invalidScheduleReportsTheReason(String schedule, String problem) {
        assertThat(CronSyntax.problem(schedule)).isEqualTo(Optional.of(problem));
    }
}
