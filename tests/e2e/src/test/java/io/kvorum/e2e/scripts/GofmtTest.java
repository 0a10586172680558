package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs gofmt on the load generator of {@code ./dev bench kubernetes}. */
final class GofmtTest {
    private static final int SKIPPED = 77;

    @Test
    void loadGeneratorIsFormatted() {
        String script = "command -v gofmt >/dev/null || exit " + SKIPPED + "; gofmt -d \"$0\"";
        String sources = Lab.repository().resolve("tests/bench/apiload").toString();

        Shell.Outcome outcome = new Shell().run(Duration.ofMinutes(1), List.of("sh", "-c", script, sources));

        assumeTrue(outcome.exitCode() != SKIPPED, "gofmt needs Go");
        assertThat(outcome.out()).isEmpty();
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    }
}
