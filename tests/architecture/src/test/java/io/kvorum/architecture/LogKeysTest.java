package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.architecture.Repository.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Checks the keys of log lines against docs/developing/log-keys.md. Older keys stay in the classes that {@code legacy-log-keys.txt}
 * lists, because users may match them. With {@code -Dupdate=true}, removes the unused entries of that file; it never adds one.
 */
class LogKeysTest {
    private static final Path LEGACY = Path.of("src/test/resources/legacy-log-keys.txt");
    private static final Pattern TABLE_ROW = Pattern.compile("(?m)^\\| (`[^|]+)\\|");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    /** Captures no key if the first argument is not one string literal. */
    private static final Pattern CALL = Pattern.compile("\\.addKeyValue\\(\\s*+(?:\"([^\"]*)\"\\s*,)?");

    private static final List<String> KEYS = TABLE_ROW
            .matcher(Repository.read(Repository.ROOT.resolve("docs/developing/log-keys.md"))
                    .text())
            .results()
            .flatMap(row -> CODE.matcher(row.group(1)).results())
            .map(code -> code.group(1))
            .toList();

    private static final List<String> UNLISTED = unlistedKeys(Repository.productSources());

    @Test
    void listedKeysAreUniqueAndInCamelCase() {
        assertThat(KEYS).contains("reason").doesNotHaveDuplicates().allMatch(key -> key.matches("[a-z][a-zA-Z]*"));
    }

    @Test
    void newCodeUsesOnlyListedKeys() throws IOException {
        List<String> legacy = Files.readAllLines(LEGACY);

        assertThat(UNLISTED.stream().filter(use -> !legacy.contains(use)))
                .as("use a key from docs/developing/log-keys.md")
                .isEmpty();
    }

    @Test
    void legacyListHasNoUnusedEntries() throws IOException {
        List<String> used = Files.readAllLines(LEGACY).stream()
                .filter(line -> line.startsWith("#") || UNLISTED.contains(line))
                .toList();

        Repository.assertCurrent(LEGACY, String.join("\n", used) + "\n");
    }

    @Test
    void unlistedAndComputedKeysAreDetected() {
        var source = new TextFile("a/Example.java", """
                LOG.atWarn().addKeyValue("reason", a).addKeyValue(
                        "why", b).addKeyValue("file" + c, d).log("failed");
                """);

        assertThat(unlistedKeys(List.of(source))).containsExactly("Example (computed)", "Example why");
    }

    /** Returns the class and key of each use of a key that is not listed. */
    private static List<String> unlistedKeys(List<TextFile> sources) {
        return sources.stream()
                .flatMap(source -> CALL.matcher(source.text())
                        .results()
                        .map(call -> call.group(1) == null ? "(computed)" : call.group(1))
                        .filter(key -> !KEYS.contains(key))
                        .map(key -> source.path().replaceAll(".*/|\\.java$", "") + " " + key))
                .distinct()
                .sorted()
                .toList();
    }
}
