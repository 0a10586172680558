package io.kvorum.e2e.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the manual's commands with the source code of {@link ManualCommandsTest}, which makes the same checks only on lab hosts. */
final class ManualCoverageTest {
    private static final List<String> SOURCES =
            List.of("ManualCommandsTest", "BackupProcedures", "RecoveryProcedures", "StorageProcedures");

    private static final String LITERAL = "\"((?:[^\"\\\\\n]++|\\\\.)++)\"";
    private static final String COMMAND_ARGUMENT = "commands\\.(?:text\\(|run\\w*\\([^,]+,)\\s*" + LITERAL;
    private static final String FILE_ARGUMENT = "commands\\.file\\(\\s*" + LITERAL;

    @Test
    void everyDocumentedCommandIsRunOrTestedElsewhere() throws IOException {
        DocumentedCommands pages = Manual.commands();
        CommandsTestedElsewhere.commands().keySet().forEach(command -> pages.take(command, Map.of()));

        for (String literal : literals(LITERAL)) {
            List<String> documented = pages.startingWith(literal);
            if (documented.contains(literal)) {
                pages.take(literal, Map.of());
            } else if (isFilePrefix(literal) && documented.stream().anyMatch(text -> text.endsWith("\n"))) {
                pages.takeFile(literal, Map.of());
            }
        }

        assertThat(pages.unused())
                .as("run these in ManualCommandsTest, or list them in CommandsTestedElsewhere")
                .isEmpty();
    }

    @Test
    void everyCommandThatIsRunIsDocumented() throws IOException {
        DocumentedCommands pages = Manual.commands();

        assertThat(literals(COMMAND_ARGUMENT))
                .hasSizeGreaterThan(50)
                .allSatisfy(command -> assertThat(pages.startingWith(command)).contains(command));
        assertThat(literals(FILE_ARGUMENT))
                .isNotEmpty()
                .allSatisfy(prefix ->
                        assertThat(pages.startingWith(prefix)).as(prefix).hasSize(1));
    }

    /** The tests select a file by its first key or line. */
    private static boolean isFilePrefix(String literal) {
        return literal.contains(":") || literal.endsWith("\n");
    }

    private static List<String> literals(String pattern) throws IOException {
        Path directory = Lab.repository().resolve("tests/e2e/src/test/java/io/kvorum/e2e/manual");
        var source = new StringBuilder();
        for (String name : SOURCES) {
            source.append(Files.readString(directory.resolve(name + ".java")));
        }
        return Pattern.compile(pattern)
                .matcher(source)
                .results()
                .map(literal -> literal.group(1).translateEscapes())
                .toList();
    }
}
