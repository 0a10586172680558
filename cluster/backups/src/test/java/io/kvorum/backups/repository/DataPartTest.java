package io.kvorum.backups.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DataPartTest {
    @Test
    void weeklyTestsReadEachEighthInTurn() {
        assertThat(LongStream.range(6, 15)
                        .mapToObj(tests ->
                                DataPart.after(tests, Duration.ofDays(7)).option()))
                .map(option -> option.replace("--read-data-subset=", ""))
                .containsExactly("7/8", "8/8", "1/8", "2/8", "3/8", "4/8", "5/8", "6/8", "7/8");
    }

    @Test
    void aMonthOfTestsReadsLessThanTheStoredDataAtAnyInterval() {
        for (long hours = 4; hours < 31 * 24; hours++) {
            double tests = Math.ceil(31.0 * 24 / (double) hours);

            assertThat(tests / DataPart.after(0, Duration.ofHours(hours)).count())
                    .as("every %d h", hours)
                    .isLessThanOrEqualTo(1);
        }
    }

    @Test
    void rareTestsReadEverything() {
        assertThat(DataPart.after(3, Duration.ofDays(90)).option()).isEqualTo("--read-data");
    }
}
