package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import io.kvorum.architecture.Repository.TextFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Keeps the rule of docs/decisions/deletion.md: each call that deletes or overwrites data outside {@code io.kvorum.nodestate.replaced}
 * is declared in {@code deletions.txt}, with the reason why it cannot erase the last copy of a user's data.
 */
class DeletionsTest {
    private static final String MECHANISM = "io.kvorum.nodestate.replaced.";

    /** Code that runs on no node. */
    private static final Pattern NOT_ON_NODES = Pattern.compile("(testkit|testcluster|store\\.testing)\\..*");

    /** A move replaces its destination. Writes count where the file holds a key; other small files are state of Kvorum's own. */
    private static final Pattern PRIMITIVE = Pattern.compile(String.join(
            "|",
            "java\\.nio\\.file\\.Files\\.(delete|deleteIfExists|move)",
            "java\\.nio\\.file\\.SecureDirectoryStream\\.(delete.*|move)",
            "java\\.nio\\.file\\.Standard(Copy|Open)Option\\.(REPLACE|TRUNCATE)_EXISTING",
            "java\\.nio\\.channels\\.\\w+\\.truncate",
            "java\\.io\\.(File\\.(delete.*|renameTo)|RandomAccessFile\\.setLength)",
            "io\\.kvorum\\.files\\.(Directories\\.delete|AtomicFile\\.(delete|publish))",
            "io\\.kvorum\\.pki\\.BackedUpFile\\.(write|delete)",
            "io\\.kvorum\\.[\\w.]+\\.(RepositoryFiles|Subtree|RemoteFiles|DirectoryFiles|BucketFiles|S3Objects|S3Requests)\\.delete",
            "software\\.amazon\\.[\\w.]+\\.S3Client\\.delete.*"));

    /** Programs and arguments that erase, as a Java literal. */
    private static final Pattern PROGRAM = Pattern.compile(
            "rm( .*)?|lvremove|lvreduce|mkfs.*|mke2fs|wipefs|blkdiscard|dd|shred|forget|prune|invalidate(-remote)?|--discard-my-data.*|(create|wipe)-md");

    private static final Pattern SHELL_COMMAND = Pattern.compile(
            "(?<![\\w./-])(rm|mv|dd|shred|truncate|lvremove|mkfs[.\\w]*|run uninstall|remove) |-delete\\b");
    private static final List<String> SCRIPTS = List.of("dist/install", "dist/images/helm", "dist/images/k3s-upgrade");

    private static final Set<String> CATEGORIES = Set.of(
            "primitive", "gated", "kept", "command", "replicated", "derived", "scratch", "state", "ephemeral", "none");
    private static final Pattern ENTRY = Pattern.compile("([\\w./-]+)(?:\\*(\\d+))?");

    private record Declaration(String category, String name, int calls) {}

    @Test
    void everyDeletionIsDeclaredAndNoDeclarationIsStale() {
        Map<String, Integer> found = found();
        List<String> differences = new ArrayList<>();
        for (Declaration declared : declarations()) {
            int calls = found.getOrDefault(declared.name(), 0);
            found.remove(declared.name());
            if (calls != declared.calls()) {
                differences.add("%s*%d is declared with %d".formatted(declared.name(), calls, declared.calls()));
            }
        }
        found.forEach((name, calls) -> differences.add("%s*%d is not declared".formatted(name, calls)));

        assertThat(differences)
                .as(
                        "send a user's data through ReplacedData or Erasure, and update tests/architecture/src/test/resources/deletions.txt")
                .isEmpty();
    }

    @Test
    void gatedClassesUseTheMechanism() {
        Set<String> users = new TreeSet<>();
        for (JavaClass each : DirectionsTest.Product.read()) {
            if (each.getDirectDependenciesFromSelf().stream()
                    .anyMatch(used -> used.getTargetClass().getName().matches(MECHANISM + "(Erasure|ReplacedData)"))) {
                users.add(shortName(each.getName()));
            }
        }

        assertThat(declarations().stream()
                        .filter(each -> each.category().equals("gated"))
                        .map(Declaration::name))
                .isNotEmpty()
                .isSubsetOf(users);
    }

    private static Map<String, Integer> found() {
        Map<String, Integer> calls = new TreeMap<>();
        for (JavaClass each : DirectionsTest.Product.read()) {
            count(calls, each.getName(), each.getAccessesFromSelf().stream().filter(DeletionsTest::isPrimitive));
        }
        for (TextFile source : Repository.productSources()) {
            String name = source.path().replaceAll(".*/java/|\\.java$", "").replace('/', '.');
            count(calls, name, source.literals().stream().filter(PROGRAM.asMatchPredicate()));
        }
        for (TextFile script : SCRIPTS.stream()
                .flatMap(path -> Repository.files(path, "").stream())
                .toList()) {
            long count = SHELL_COMMAND
                    .matcher(script.text().replaceAll("(?m)^ *#.*", ""))
                    .results()
                    .count();
            if (count > 0) {
                calls.put(script.path(), (int) count);
            }
        }
        return calls;
    }

    private static boolean isPrimitive(JavaAccess<?> access) {
        return PRIMITIVE
                .matcher(access.getTargetOwner().getName() + "." + access.getName())
                .matches();
    }

    private static void count(Map<String, Integer> calls, String className, Stream<?> uses) {
        int count = (int) uses.count();
        if (count > 0
                && !className.startsWith(MECHANISM)
                && !NOT_ON_NODES
                        .matcher(className.substring("io.kvorum.".length()))
                        .matches()) {
            calls.merge(shortName(className), count, Integer::sum);
        }
    }

    /** Returns the module and the top-level class, such as {@code kubelet.PodVolumes}. */
    private static String shortName(String className) {
        String[] parts = className.replaceFirst("\\$.*", "").split("\\.", -1);
        return parts[2] + "." + parts[parts.length - 1];
    }

    private static List<Declaration> declarations() {
        List<Declaration> all = new ArrayList<>();
        String category = "";
        for (String line : Repository.read(Path.of("../../tests/architecture/src/test/resources/deletions.txt"))
                .text()
                .lines()
                .toList()) {
            if (line.startsWith(" ")) {
                for (Matcher entry = ENTRY.matcher(line); entry.find(); ) {
                    all.add(new Declaration(
                            category, entry.group(1), entry.group(2) == null ? 1 : Integer.parseInt(entry.group(2))));
                }
            } else if (!line.isBlank() && !line.startsWith("#")) {
                assertThat(line).as("a category and a reason").matches("\\w+: .{10,}");
                category = line.substring(0, line.indexOf(':'));
                assertThat(category).isIn(CATEGORIES);
            }
        }
        return all;
    }
}
