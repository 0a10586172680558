package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs ShellCheck on every shell script except those that are older than this check. */
final class ShellCheckTest {
    private static final String OLDER_SCRIPTS = "quickstart|examples/.*|tests/(bench|conformance|lab|member|torture)/.*"
            + "|dist/(assemble|release|train|(images|install|launcher)/.*)";

    @Test
    void scriptsHaveNoFindings() {
        assumeTrue(
                new Shell()
                                .run(Duration.ofMinutes(1), List.of("sh", "-c", "command -v shellcheck"))
                                .exitCode()
                        == 0,
                "ShellCheck is not installed (apt-get install shellcheck)");
        String script = """
                cd "$0"
                mapfile -t scripts < <(git grep --untracked -lE '^(#!.*\\b(ba)?sh|# shellcheck shell=.*)$' -- ':!*.java' ':!*.md' | grep -vxE "$1")
                shellcheck --external-sources "${scripts[@]}"
                printf '%s\\n' "${scripts[@]}"
                """;

        String checked = new Shell()
                .run(
                        Duration.ofMinutes(2),
                        List.of("bash", "-euc", script, Lab.repository().toString(), OLDER_SCRIPTS))
                .expectSuccess();

        assertThat(checked.lines()).contains("dist/programs/build", "dist/programs/debian", "tests/vm/run");
    }
}
