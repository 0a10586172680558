package io.kvorum.status.node;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.health.ProblemScope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the reports of nodes into the cluster's problems, with one problem for each cause. Immutable. */
public final class NodeReports {
    private static final int MAX_NODES = 5;
    /** Failures of a node's own pod network, which also keep the pods of other nodes from reaching it. */
    private static final Set<ProblemKind> LOCAL_FAILURES = Set.of(
            ProblemKind.POD_NETWORK_SETUP_FAILED,
            ProblemKind.POD_SERVICES_UNREACHABLE,
            ProblemKind.POD_DNS_UNREACHABLE,
            ProblemKind.POD_API_UNREACHABLE);

    private final SortedMap<String, List<NodeProblem>> byNode;
    private final Set<String> down;

    /** @param down the nodes that another problem reports as unreachable or not Ready */
    public NodeReports(Map<String, List<NodeProblem>> byNode, Set<String> down) {
        this.byNode = new TreeMap<>(byNode);
        this.down = Set.copyOf(down);
    }

    public List<HealthProblem> problems() {
        Map<ProblemKind, SortedMap<String, NodeProblem>> byKind = new EnumMap<>(ProblemKind.class);
        byNode.forEach((node, problems) -> problems.stream()
                .filter(problem -> !hasOtherCause(node, problem))
                .forEach(problem -> byKind.computeIfAbsent(problem.kind(), _ -> new TreeMap<>())
                        .merge(node, problem, NodeReports::combined)));
        List<HealthProblem> problems = new ArrayList<>();
        byKind.forEach((kind, reports) -> problems.addAll(
                kind.scope() == ProblemScope.SHARED ? List.of(merged(reports)) : separate(kind, reports)));
        return problems;
    }

    /** Each unapplied setting has its own remedy. Of other kinds, a node's first report counts. */
    private static NodeProblem combined(NodeProblem first, NodeProblem next) {
        return first.kind() == ProblemKind.SETTING_NOT_APPLIED
                ? new NodeProblem(first.kind(), first.detail() + ", and " + next.detail())
                : first;
    }

    private boolean hasOtherCause(String node, NodeProblem problem) {
        return !problem.peers().isEmpty() && problem.peers().stream().allMatch(peer -> isCause(peer, node, problem));
    }

    /** Of two nodes that fail to reach each other, the cause is the one that fails to reach more nodes, or else the first by name. */
    private boolean isCause(String peer, String node, NodeProblem problem) {
        return down.contains(peer)
                || byNode.getOrDefault(peer, List.of()).stream().anyMatch(theirs -> {
                    int more = theirs.peers().size() - problem.peers().size();
                    return LOCAL_FAILURES.contains(theirs.kind())
                            || more > 0
                            || (more == 0 && theirs.peers().contains(node) && peer.compareTo(node) < 0);
                });
    }

    private static List<HealthProblem> separate(ProblemKind kind, SortedMap<String, NodeProblem> reports) {
        Stream<HealthProblem> first = reports.entrySet().stream()
                .sorted(Comparator.comparing(report -> report.getValue().severity(), Comparator.reverseOrder()))
                .limit(MAX_NODES)
                .map(report -> problem(report.getKey(), "node " + report.getKey(), report.getValue()));
        Stream<HealthProblem> summary = reports.size() <= MAX_NODES
                ? Stream.empty()
                : Stream.of(kind.of("", "In total, %d nodes report %s.".formatted(reports.size(), kind.id()))
                        .with(worst(reports).severity()));
        return Stream.concat(first, summary).toList();
    }

    private static HealthProblem merged(SortedMap<String, NodeProblem> reports) {
        String names = reports.keySet().stream().limit(MAX_NODES).collect(Collectors.joining(", "));
        String rest = reports.size() > MAX_NODES ? " and %d more".formatted(reports.size() - MAX_NODES) : "";
        return problem("", (reports.size() == 1 ? "node " : "nodes ") + names + rest, worst(reports));
    }

    private static NodeProblem worst(SortedMap<String, NodeProblem> reports) {
        return Collections.max(reports.values(), Comparator.comparing(NodeProblem::severity));
    }

    private static HealthProblem problem(String object, String place, NodeProblem report) {
        String detail = report.detail();
        return report.kind()
                .of(object, "On %s, %s%s".formatted(place, detail, detail.endsWith(".") ? "" : "."))
                .with(report.severity());
    }
}
