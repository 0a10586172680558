package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks tests/check/suites against the repository. */
final class SuiteTableTest {
    /** Returns the words after the keyword, for each line that has it. */
    private static List<List<String>> entries(String keyword) throws IOException {
        return Files.readAllLines(Lab.repository().resolve("tests/check/suites")).stream()
                .map(line -> List.of(line.strip().split(" +")))
                .filter(words -> List.of(words.getFirst().split(",")).contains(keyword))
                .map(words -> words.subList(1, words.size()))
                .toList();
    }

    private static Shell.Outcome bash(String script) {
        return new Shell()
                .run(
                        Duration.ofMinutes(2),
                        List.of("bash", "-c", script, Lab.repository().toString()));
    }

    @Test
    void everySuiteIsDocumented() throws IOException {
        String guide = Files.readString(Lab.repository().resolve("CONTRIBUTING.md"));

        assertThat(entries("suite"))
                .isNotEmpty()
                .doesNotHaveDuplicates()
                .allSatisfy(words -> assertThat(guide).contains("| `%s` |".formatted(words.getFirst())));
    }

    @Test
    void everyTestIsInTheReleaseTierAndHasItsScriptClassesAndNeeds() {
        Shell.Outcome outcome = bash("""
                cd "$0" && . tests/check/modules && . tests/check/coverage && . tests/check/selection && . tests/check/records
                for suite in $(awk '$1 == "suite" { print $2 }' tests/check/suites); do
                  for name in $(entries "$suite" test | cut -d ' ' -f 1); do
                    entries "$suite" release | cut -d ' ' -f 2 | grep -qx "$name" || echo "$name is not in the release tier" >&2
                  done
                  while read -r line; do
                    parse "$suite" "$line"
                    [[ -n $classes || -x $target ]] || echo "there is no $target" >&2
                    files=$([[ -z $classes ]] || class_files "$target" | sed 's#^#/#')
                    IFS=, read -ra patterns <<<"${classes//!/}"
                    for pattern in "${patterns[@]%%#*}"; do
                      grep -q "/$(sed 's#^/##; s/[*]/.*/g' <<<"$pattern").java$" <<<"$files" || echo "no class matches $pattern" >&2
                    done
                    for need in ${needs//,/ }; do
                      [[ $need == [-:]* ]] || grep -qE "^ +(- . )?$need\\)" tests/check/run-test tests/lab/prepare || echo "unknown need $need" >&2
                    done
                  done < <(table_lines "$suite")
                done
                """);

        outcome.expectSuccess();
        assertThat(outcome.err()).isEmpty();
    }

    @Test
    void theNightlyTierLeavesFiveOfIts150MinutesForTheBuild() throws IOException {
        assertThat(entries("nightly").stream()
                        .mapToInt(words -> Integer.parseInt(words.getFirst()))
                        .sum())
                .isLessThanOrEqualTo(145);
    }

    @Test
    void theNightlyTierRunsEveryEndToEndTestWithTheTagThorough() throws IOException {
        List<String> nightly = entries("nightly").stream()
                .filter(words -> words.size() == 2)
                .map(List::getLast)
                .toList();
        List<String> named = entries("test").stream()
                .filter(words -> nightly.contains(words.getFirst()) && words.contains("-Dthorough=true"))
                .flatMap(words -> Stream.of(words.get(3).split("(#[^,]*)?(,|$)")))
                .toList();

        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file).contains("@Tag(\"thorough\")")) {
                    assertThat(named).contains(file.getFileName().toString().replace(".java", ""));
                }
            }
        }
    }

    @Test
    void everyCoveredPathExistsAndEveryModuleIsCoveredByASuiteWithSamples() {
        String script = """
                cd "$0" && . tests/check/modules && . tests/check/coverage
                graph=$(module_graph main)
                covered=$(for suite in $(awk '$1 == "suite" { print $2 }' tests/check/suites); do
                  paths=$(covered_paths "$suite" "$graph")
                  for path in $(cut -d ' ' -f 2 <<<"$paths"); do
                    [[ $path == docs/commands ]] || compgen -G "${path%/src/main/}*" >/dev/null || echo "there is no $path" >&2
                  done
                  [[ -z $(entries "$suite" sample) ]] || echo "$paths"
                done)
                for module in $(all_modules | grep -vE '^(tests/|dist$)'); do
                  [[ $covered == *" $module/src/main/"* ]] || echo "no suite covers $module" >&2
                done
                """;

        Shell.Outcome outcome = bash(script);

        outcome.expectSuccess();
        assertThat(outcome.err()).isEmpty();
    }
}
