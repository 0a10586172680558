package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs ShellCheck on every shell script except those that are older than this check. */
final class ShellCheckTest {
    private static final String OLDER_SCRIPTS =
            "check|dev|quickstart|\\.ci/run|examples/.*|tests/(bench|conformance|lab|member|torture)/.*"
                    + "|dist/(assemble|release|train|(images|install|launcher)/.*)";

    @Test
    void scriptsHaveNoFindings() {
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
