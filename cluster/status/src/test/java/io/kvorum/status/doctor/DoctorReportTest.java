package io.kvorum.status.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.status.doctor.check.CheckResult;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DoctorReportTest {
    @Test
    void findingsTakePrecedenceOverSkippedChecksInTheExitCode() {
        assertThat(report("", CheckResult.Status.PASSED, CheckResult.Status.NOT_APPLICABLE)
                        .exitCode())
                .isZero();
        assertThat(report("", CheckResult.Status.PASSED, CheckResult.Status.SKIPPED)
                        .exitCode())
                .isEqualTo(4);
        assertThat(report("", CheckResult.Status.SKIPPED, CheckResult.Status.FAILED)
                        .exitCode())
                .isEqualTo(3);
    }

    @Test
    void aReportWithSkippedChecksDoesNotClaimThatNoneFailed() {
        assertThat(report("", CheckResult.Status.PASSED, CheckResult.Status.SKIPPED)
                        .text())
                .endsWith("1 passed, 1 could not run, 0 not applicable\n");
    }

    @Test
    void textHasNoControlCharactersOfOtherNodes() {
        assertThat(report("a\033[2J\nok", CheckResult.Status.SKIPPED).text()).contains("a?[2J?ok");
    }

    private static DoctorReport report(String reason, CheckResult.Status... statuses) {
        return new DoctorReport(
                Instant.EPOCH,
                "a",
                "server",
                "files",
                Stream.of(statuses)
                        .map(status -> new CheckResult("c", status, "", List.of(), List.of(reason)))
                        .toList());
    }
}
