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
    private static final String NAMES_IN_RELEASE_1_0 = """
            ha health logs upgrade site-upgrade unattended backup volumes drbd-faults-1 drbd-faults-2 shapes runbook pages settings traefik
            differential clients helm testkit postgres simulation torture damage power disks soak hardened isolation fuzz vm
            vm-features vm-quickstart arm64""";

    /** Returns the words after the keyword, for each line that has it. */
    private static List<List<String>> entries(String keyword) throws IOException {
        return Files.readAllLines(Lab.repository().resolve("tests/check/suites")).stream()
                .map(line -> List.of(line.strip().split(" +")))
                .filter(words -> List.of(words.getFirst().split(",")).contains(keyword))
                .map(words -> words.subList(1, words.size()))
                .toList();
    }

    @Test
    void everySuiteIsDocumentedAndRunsCommandsOfDev() throws IOException {
        String usage = Files.readString(Lab.repository().resolve("dev"));
        String guide = Files.readString(Lab.repository().resolve("CONTRIBUTING.md"));

        assertThat(entries("suite"))
                .isNotEmpty()
                .allSatisfy(words -> assertThat(guide).contains("| `%s` |".formatted(words.getFirst())));
        for (String tier : List.of("sample", "nightly", "release")) {
            assertThat(entries(tier))
                    .isNotEmpty()
                    .allSatisfy(words -> assertThat(usage).containsPattern("\n  " + words.get(1) + "\\b"));
        }
    }

    @Test
    void earlierNamesStillSelectASuite() throws IOException {
        assertThat(List.of(entries("suite"), entries("aliases")).stream()
                        .flatMap(List::stream)
                        .flatMap(List::stream))
                .doesNotHaveDuplicates()
                .contains(NAMES_IN_RELEASE_1_0.split("\\s+"));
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
        List<String> named = entries("nightly").stream()
                .filter(words -> words.get(1).equals("e2e"))
                .flatMap(words -> Stream.of(words.get(2).split("(#[^,]*)?(,|$)")))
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

        Shell.Outcome outcome = new Shell()
                .run(
                        Duration.ofMinutes(1),
                        List.of("bash", "-c", script, Lab.repository().toString()));

        outcome.expectSuccess();
        assertThat(outcome.err()).isEmpty();
    }
}
