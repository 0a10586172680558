package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.type.BuiltInCatalogue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Finds, for each field of pods and workloads, the components that read it, and compares the manual's table of the other fields with the result.
 * A field that no component reads must be listed in {@code unread-fields.txt}. Run with {@code -Dupdate=true} to write the table.
 */
class WorkloadFieldsTest {
    private static final Path PAGE = Path.of("../../docs/reference/workload-fields.md");
    private static final List<String> ROOTS = List.of(
            "core.v1.PodSpec",
            "core.v1.ReplicationControllerSpec",
            "apps.v1.DeploymentSpec",
            "apps.v1.ReplicaSetSpec",
            "apps.v1.StatefulSetSpec",
            "apps.v1.DaemonSetSpec",
            "batch.v1.JobSpec",
            "batch.v1.CronJobSpec");
    /** These are copied whole into other objects, or have the same fields as Container. */
    private static final Set<String> NOT_EXPANDED =
            Set.of("ObjectMeta", "PersistentVolumeClaim", "PersistentVolumeClaimSpec", "EphemeralContainer");

    private static final Map<String, String> COMPONENTS = Map.of(
            "kubelet", "kubelet",
            "scheduler", "scheduler",
            "controllers", "controllers",
            "network", "network",
            "client", "shared code");

    private static final String INTRODUCTION = """
            # Fields of pods and workloads

            This page lists the fields of pods and of the workload kinds that Kvorum ignores, drops or rejects. Kvorum uses all other fields,
            and the [differential tests](../developing/differential-tests.md) compare their behaviour with upstream's.
            `WorkloadFieldsTest` generates this page.

            | type | field | effect |
            |---|---|---|
            """;

    private final BuiltInCatalogue catalogue = BuiltInCatalogue.load();
    private final Map<String, SortedSet<String>> readers = readers();
    private final Map<String, String> listed = listed();
    private final Set<String> visited = new HashSet<>();
    private final SortedMap<String, String> effects = new TreeMap<>();

    @BeforeEach
    void visitAllTypes() {
        ROOTS.forEach(root -> visit("io.k8s.api." + root));
    }

    @Test
    void everyFieldIsReadOrListedWithItsEffect() {
        assertThat(effects).hasSizeGreaterThan(300);
        assertThat(effects.keySet().stream().filter(field -> effects.get(field).isEmpty()))
                .isEmpty();
    }

    @Test
    void listedFieldsExistAndAreNotRead() {
        assertThat(effects).containsAllEntriesOf(listed);
    }

    @Test
    void workloadFieldsPageIsUpToDate() throws IOException {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        effects.forEach((field, effect) -> {
            if (!effect.startsWith("read by: ")) {
                page.append("| %s` | %s |\n".formatted(field.replace(".", " | `"), effect));
            }
        });

        Repository.assertCurrent(PAGE, page.toString());
    }

    private void visit(String schemaName) {
        String type = schemaName.substring(schemaName.lastIndexOf('.') + 1);
        if (NOT_EXPANDED.contains(type) || !visited.add(type)) {
            return;
        }
        for (ObjectSchema.Field field :
                catalogue.schema(schemaName).map(ObjectSchema::fields).orElse(List.of())) {
            String name = type + "." + field.name();
            SortedSet<String> components = readers.get((type + ".get" + field.name()).toLowerCase(Locale.ROOT));
            if (components == null) {
                effects.put(name, listed.getOrDefault(name, ""));
            } else {
                effects.put(name, "read by: " + String.join(", ", components));
                visit(field.type());
            }
        }
    }

    private void visit(ObjectSchema.FieldType type) {
        if (type instanceof ObjectSchema.FieldType.Reference(String schema)) {
            visit(schema);
        } else if (type instanceof ObjectSchema.FieldType.ListOf list) {
            visit(list.item());
        }
    }

    /** By "type.method" in lower case. */
    private static Map<String, SortedSet<String>> readers() {
        Map<String, SortedSet<String>> readers = new HashMap<>();
        for (JavaClass user : DirectionsTest.Product.read()) {
            String component = COMPONENTS.get(user.getPackageName().split("\\.")[2]);
            if (component != null) {
                user.getAccessesFromSelf().stream()
                        .filter(access ->
                                access.getTargetOwner().getPackageName().startsWith("io.fabric8"))
                        .map(access -> access.getTargetOwner().getSimpleName() + "." + access.getName())
                        .forEach(
                                getter -> readers.computeIfAbsent(getter.toLowerCase(Locale.ROOT), _ -> new TreeSet<>())
                                        .add(component));
            }
        }
        return readers;
    }

    /** An unindented line states the effect of the indented fields below it. */
    private static Map<String, String> listed() {
        Map<String, String> listed = new HashMap<>();
        String effect = "";
        try {
            for (String line : Files.readAllLines(Path.of("src/test/resources/unread-fields.txt"))) {
                if (line.startsWith(" ")) {
                    for (String field : line.strip().split(" ")) {
                        listed.put(field, effect);
                    }
                } else {
                    effect = line;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return listed;
    }
}
