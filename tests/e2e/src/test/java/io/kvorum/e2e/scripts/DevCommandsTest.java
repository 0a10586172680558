package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the help of {@code ./dev}, and the commands of it that the repository names. */
final class DevCommandsTest {
    /** In a sentence, the next word is an argument only if the command ends there or has an option. Placeholders are in upper case. */
    private static final Pattern MENTION = Pattern.compile("(?:\\./dev|/dev\") (?<command>[a-z][a-z0-9-]*)"
            + "(?: (?<argument>[-:][\\w-]+|[a-z][\\w-]*(?=[`}]| -|$)))?"
            + "(?: --only (?<only>'[^']+'|(?![A-Z]+\\b)[\\w/-]+))?");

    private static Shell.Outcome run(String... command) {
        List<String> words = new ArrayList<>(
                List.of("sh", "-c", "cd \"$0\" && exec \"$@\"", Lab.repository().toString()));
        words.addAll(List.of(command));
        // Without a repository, a dry run does not hash the sources.
        return new Shell().with("GIT_DIR", "none").run(Duration.ofMinutes(1), words);
    }

    private static List<String> listed(String help) {
        return Pattern.compile("(?m)^  ([a-z][a-z-]*) ")
                .matcher(help)
                .results()
                .map(entry -> entry.group(1))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"./dev --help", "./dev test --help", "./dev bench --help"})
    void helpFitsOnOneScreen(String command) {
        assertThat(run(command.split(" ")).expectSuccess().lines())
                .hasSizeBetween(10, 24)
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(100));
    }

    @Test
    void helpListsEveryCommand() throws IOException {
        assertThat(listed(run("./dev", "--help").expectSuccess()))
                .contains("build", "test", "release", "kubeconfig", "bench")
                .containsExactlyInAnyOrderElementsOf(branches("dev"));
        assertThat(listed(run("./dev", "bench", "--help").expectSuccess()))
                .containsExactlyInAnyOrderElementsOf(branches("tests/bench/benchmarks"));
    }

    private static List<String> branches(String script) throws IOException {
        return Pattern.compile("(?m)^  ([a-z-]+)\\)")
                .matcher(Files.readString(Lab.repository().resolve(script)))
                .results()
                .map(branch -> branch.group(1))
                .toList();
    }

    @Test
    void everyCommandThatTheRepositoryNamesExists() throws IOException {
        List<String> commands = branches("dev");
        List<String> benchmarks = branches("tests/bench/benchmarks");
        String testHelp = run("./dev", "test", "--help").expectSuccess();
        List<String> wrong = new ArrayList<>();
        Set<List<String>> selections = new LinkedHashSet<>();

        for (String line : linesWithCommands()) {
            var mention = MENTION.matcher(line);
            while (mention.find()) {
                String command = mention.group("command");
                String argument = Objects.requireNonNullElse(mention.group("argument"), "");
                boolean exists = switch (argument.isEmpty() || argument.equals("--help") ? "" : command) {
                    case "", "release" -> commands.contains(command);
                    case "bench" -> benchmarks.contains(argument);
                    case "test" -> !argument.startsWith("-") || testHelp.contains("  " + argument + " ");
                    default -> false;
                };
                if (!exists) {
                    wrong.add(line);
                } else if (command.equals("test") && argument.matches(":?[a-z].*")) {
                    String only = Objects.requireNonNullElse(mention.group("only"), ".");
                    selections.add(List.of(argument, only.replace("'", "")));
                }
            }
        }

        assertThat(wrong).isEmpty();
        assertThat(selections).hasSizeGreaterThan(10);
        for (List<String> selection : selections) {
            run("./dev", "test", "--dry-run", selection.getFirst(), "--only", selection.getLast())
                    .expectSuccess();
        }
    }

    /** Omits the tests of the scripts, which name fake suites. */
    private static List<String> linesWithCommands() {
        return run(
                        "grep",
                        "-rIE",
                        "--exclude-dir=.git",
                        "--exclude-dir=.cache",
                        "--exclude-dir=target",
                        "--exclude-dir=scripts",
                        "--exclude=RELEASE-NOTES.md",
                        "(^|[^.])\\./dev [a-z]|(root|checkout)/dev\" [a-z]",
                        ".")
                .expectSuccess()
                .lines()
                .toList();
    }
}
