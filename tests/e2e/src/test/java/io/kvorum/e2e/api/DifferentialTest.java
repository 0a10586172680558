package io.kvorum.e2e.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the quick part of tests/differential, which compares Kvorum with recorded behaviour of upstream Kubernetes. */
final class DifferentialTest {
    private static final int SKIPPED = 77;

    @Test
    void apiResponsesMatchUpstream() {
        assertThat(run("api")).containsPattern("(?m)^([1-9]\\d+) cases, \\1 same");
    }

    @Test
    @Tag("thorough")
    void workloadsMatchUpstream() {
        assertThat(run("workloads")).containsPattern("(?m)observations: [1-9]\\d+ same, \\d+ intended, 0 different$");
    }

    private static String run(String part) {
        String script = Lab.repository().resolve("tests/differential/run").toString();
        Shell.Outcome outcome = new Shell()
                .run(Duration.ofMinutes(10), List.of("env", "DIFFERENTIAL_PATIENCE=2", script, part, "--quick"));
        assumeTrue(outcome.exitCode() != SKIPPED, () -> outcome.err().strip());
        assertThat(outcome.exitCode()).as("%s%s", outcome.out(), outcome.err()).isZero();
        return outcome.out();
    }
}
