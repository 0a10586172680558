package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs ruff on the Python files that ruff.toml selects. */
final class RuffTest {
    private static final int SKIPPED = 77;

    @Test
    void pythonFilesHaveNoFindings() {
        String script = Lab.repository().resolve("tests/differential/lint").toString();

        Shell.Outcome outcome = new Shell().run(Duration.ofMinutes(5), List.of(script));

        assumeTrue(outcome.exitCode() != SKIPPED, () -> outcome.err().strip());
        assertThat(outcome.out()).as(outcome.err()).isEqualToIgnoringWhitespace("All checks passed!");
    }
}
