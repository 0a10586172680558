package io.kvorum.status.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.linux.FileSystemUsage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeReportsTest {
    private final Map<String, List<NodeProblem>> reports = new TreeMap<>();

    @Test
    void nodeThatReachesNoOtherIsTheOnlyProblem() {
        cannotReach("a", "c");
        cannotReach("b", "c");
        cannotReach("c", "a", "b");

        assertThat(ids()).containsExactly("PodNodesUnreachable/c");
    }

    @Test
    void twoNodesThatDoNotReachEachOtherAreOneProblem() {
        cannotReach("a", "b");
        cannotReach("b", "a");

        assertThat(ids()).containsExactly("PodNodesUnreachable/a");
    }

    @Test
    void problemRemainsIfNoNodeReachesAnyOther() {
        cannotReach("a", "b", "c");
        cannotReach("b", "a", "c");
        cannotReach("c", "a", "b");

        assertThat(ids()).containsExactly("PodNodesUnreachable/a", "PodNodesUnreachable/b");
    }

    @Test
    void nodeWithAFirewallHidesTheReportsAboutIt() {
        cannotReach("a", "b");
        reports.put("b", List.of(new NodeProblem(ProblemKind.POD_SERVICES_UNREACHABLE, "")));

        assertThat(ids()).containsExactly("PodServicesUnreachable/b");
    }

    @Test
    void sharedProblemIsReportedOnceWithItsWorstSeverity() {
        reports.put("a", List.of(new NodeProblem(ProblemKind.UPSTREAM_DNS_FAILING, "never")));
        reports.put("b", List.of(new NodeProblem(ProblemKind.UPSTREAM_DNS_FAILING, "it fails").warningIf(true)));

        assertThat(new NodeReports(reports, Set.of()).problems())
                .containsExactly(ProblemKind.UPSTREAM_DNS_FAILING
                        .of("", "On nodes a, b, it fails.")
                        .with(HealthProblem.Severity.WARNING));
    }

    @Test
    void manyNodesWithOneKindAreSummarized() {
        for (int i = 0; i < 100; i++) {
            reports.put("n" + i, List.of(new NodeProblem(ProblemKind.MEMORY_LOW, "")));
        }

        assertThat(ids()).hasSize(6).endsWith("MemoryLow");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{",
                "[]",
                "null",
                "{\"version\": \"v\", \"problems\": [1, {\"kind\": {}}, {\"kind\": \"Later\"}]}"
            })
    void invalidAnnotationReportsNothing(String annotation) {
        assertThat(NodeProblemJson.ofAnnotation(annotation, "v")).isEmpty();
    }

    @Test
    void directoriesOnOneFullFileSystemAreOneProblemOfEachKind() {
        var full = Optional.of(new FileSystemUsage(900L << 20, 8L << 30, 5, 100));

        assertThat(HostMeasurements.disks(List.of(Path.of("/a"), Path.of("/a/b")), _ -> full))
                .extracting(NodeProblem::detail)
                .containsExactly("/a has 900 MiB free of 8192 MiB", "/a has 5 free inodes of 100");
    }

    private void cannotReach(String node, String... peers) {
        ProblemKind kind = ProblemKind.POD_NODES_UNREACHABLE;
        reports.put(node, List.of(new NodeProblem(kind, kind.severity(), "", List.of(peers))));
    }

    private List<String> ids() {
        return new NodeReports(reports, Set.of())
                .problems().stream().map(HealthProblem::id).toList();
    }
}
