package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.architecture.Repository.TextFile;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Keeps the code for other releases where it can be found: in a package named {@code migration} if it opens their data, and under
 * {@code @RemoveAfter} if it runs beside them.
 */
class MigrationPackagesTest {
    private static final Pattern OLD_RELEASE = Pattern.compile(
            "(?i)\\b(?:earlier|older)[\\s*/]+(?:Kvorum[\\s*/]+)?(?:release|version|build)|\\brelease[\\s*/]+1\\.0");

    /** A marked declaration with its comment. It ends at the first empty line that no line of its body follows. */
    private static final Pattern MARKED =
            Pattern.compile("(?m)(?:^ *(?:/\\*\\*|\\*|//).*\n)*+^( *)@RemoveAfter.*\n(?:\\1.*\n|\n(?=\\1 ))*+");

    private static final Pattern NAMES_FORMAT = Pattern.compile("(?i)\\bformats?[\\s*]+\\d");

    /** These are about upgrades in general, or about the versions of etcd. */
    private static final Set<String> EXCEPTIONS =
            Set.of("ClusterVersion", "GatewayJson", "MaintenanceService", "RolloutView");

    private static final List<TextFile> SOURCES = Repository.productSources();

    private static boolean isMigration(TextFile file) {
        return file.path().contains("/migration/");
    }

    private static String className(TextFile file) {
        return file.path().replaceAll(".*/|\\.java$", "");
    }

    private static List<String> unmarkedMentions(TextFile file) {
        return OLD_RELEASE
                .matcher(MARKED.matcher(file.text()).replaceAll(""))
                .results()
                .map(found -> className(file) + ": " + found.group().replaceAll("[\\s*/]+", " "))
                .toList();
    }

    @Test
    void aMarkCoversOnlyItsDeclaration() {
        var file = new TextFile("a/A.java", """
                class A {
                    /** For release 1.0. */
                    @RemoveAfter("1.2")
                    void marked() {
                        first();

                        second(); // an older build
                    }

                    /**
                     * For an earlier
                     * release.
                     */
                    void unmarked() {}
                }
                """);

        assertThat(unmarkedMentions(file)).containsExactly("A: earlier release");
    }

    @Test
    void otherCodeDoesNotDependOnAnEarlierRelease() {
        assertThat(SOURCES.stream()
                        .filter(file -> !isMigration(file) && !EXCEPTIONS.contains(className(file)))
                        .flatMap(file -> unmarkedMentions(file).stream()))
                .as("state the general rule, move the code to a package named migration, or mark it with @RemoveAfter")
                .isEmpty();
    }

    @Test
    void eachMigrationNamesItsDataFormats() {
        assertThat(SOURCES.stream()
                        .filter(file -> isMigration(file) && !className(file).equals("package-info")))
                .isNotEmpty()
                .filteredOn(file -> !NAMES_FORMAT.matcher(file.text()).find())
                .map(TextFile::path)
                .as("name the formats of docs/reference/data-directory.md in the class comment")
                .isEmpty();
    }
}
