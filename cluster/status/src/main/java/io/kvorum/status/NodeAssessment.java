package io.kvorum.status;

import static io.kvorum.status.StatusAssessment.limited;
import static io.kvorum.status.StatusAssessment.sentence;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.HealthProblem.Severity;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.status.node.NodeReports;
import io.kvorum.status.rule.FlagDifference;
import io.kvorum.status.rule.HostLimits;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the problems of single nodes, and of differences between servers, from their Nodes and reports. Immutable. */
final class NodeAssessment {
    private static final int MAX_NODES = 5;
    private static final String SILENT_KUBELET = "Kubelet stopped posting node status.";

    private final List<Observation.Server> servers;
    private final List<NodeState> nodes;
    private final Set<String> unreachable;
    private final Set<String> notReady;

    NodeAssessment(List<Observation.Server> servers, List<NodeState> nodes) {
        this.servers = servers;
        this.nodes = nodes;
        this.unreachable = servers.stream()
                .filter(server -> !server.isReachable())
                .map(Observation.Server::name)
                .collect(Collectors.toSet());
        this.notReady = nodes.stream()
                .filter(node -> !node.isReady())
                .map(NodeState::name)
                .collect(Collectors.toSet());
    }

    boolean isNotReady(String node) {
        return notReady.contains(node);
    }

    /** Omits the unreachable servers, whose problem names this consequence. */
    List<HealthProblem> readiness() {
        ProblemKind kind = ProblemKind.NODE_NOT_READY;
        List<HealthProblem> problems = nodes.stream()
                .filter(node -> !node.isReady() && !unreachable.contains(node.name()))
                .map(node -> kind.of(
                        node.name(),
                        sentence(
                                "Node %s is not ready".formatted(node.name()),
                                node.readyMessage().equals(SILENT_KUBELET) ? silenceOf(node) : node.readyMessage())))
                .toList();
        return limited(problems, MAX_NODES, total -> kind.of("", "In total, %d nodes are not ready.".formatted(total)));
    }

    private String silenceOf(NodeState silent) {
        return nodes.stream()
                .filter(node -> node.isReady() && node.host().succeeds(silent.host()))
                .findFirst()
                .map(node ->
                        ("its host has probably been renamed, and runs as node %s. To use the volumes of %2$s again, start it with"
                                        + " --node-name %2$s and delete the Node %1$s; otherwise delete the Node %2$s")
                                .formatted(node.name(), silent.name()))
                .orElse("its host is off or disconnected, its service is stopped, or it reaches no server");
    }

    List<HealthProblem> others() {
        SortedMap<String, String> dnsFailures = dnsFailures();
        List<HealthProblem> clocks = clocks();
        return Stream.of(
                        dns(dnsFailures),
                        reported(dnsFailures.keySet(), !clocks.isEmpty()),
                        clocks,
                        cordoned(),
                        settings(),
                        flags())
                .flatMap(List::stream)
                .toList();
    }

    private List<HealthProblem> cordoned() {
        ProblemKind kind = ProblemKind.NODE_CORDONED;
        List<HealthProblem> problems = nodes.stream()
                .filter(node -> node.isReady() && node.isCordoned())
                .map(node ->
                        kind.of(node.name(), "Node %s is cordoned, so it starts no new pods.".formatted(node.name())))
                .toList();
        return limited(problems, MAX_NODES, total -> kind.of("", "In total, %d nodes are cordoned.".formatted(total)));
    }

    /** Also reads the servers' tasks, because a node cannot update its conditions without a quorum. */
    private SortedMap<String, String> dnsFailures() {
        SortedMap<String, String> failures = new TreeMap<>();
        for (NodeState node : nodes) {
            if (node.isReady() && node.dnsFailure() != null) {
                failures.put(node.name(), node.dnsFailure());
            }
        }
        reports()
                .forEach(report -> report.tasks().stream()
                        .filter(task -> task.name().equals("dns-start") && !task.isBroken())
                        .forEach(task -> failures.putIfAbsent(report.name(), task.message())));
        return failures;
    }

    private static List<HealthProblem> dns(SortedMap<String, String> failures) {
        ProblemKind kind = ProblemKind.DNS_UNAVAILABLE;
        List<HealthProblem> problems = failures.entrySet().stream()
                .map(node -> kind.of(
                        node.getKey(),
                        sentence("Pods on node %s cannot resolve names".formatted(node.getKey()), node.getValue())))
                .toList();
        return limited(
                problems, MAX_NODES, total -> kind.of("", "In total, %d nodes have no cluster DNS.".formatted(total)));
    }

    /**
     * Returns what the nodes report about themselves, except for the consequences of other problems. The annotation of an agent that is
     * not Ready may be outdated.
     *
     * @param isServerClockWrong true if agents may have compared their clocks with a wrong one
     */
    private List<HealthProblem> reported(Set<String> withoutDns, boolean isServerClockWrong) {
        Map<String, List<NodeProblem>> byNode = new HashMap<>();
        nodes.stream()
                .filter(node -> node.isReady() && !unreachable.contains(node.name()))
                .forEach(node -> byNode.put(
                        node.name(),
                        node.problems().stream()
                                .filter(problem -> !problem.kind().isRefusalOfServer())
                                .toList()));
        boolean acceptsWrites = servers.stream()
                .filter(server -> server.member().kind() != DatastoreProbe.Kind.WITNESS)
                .flatMap(server -> Stream.ofNullable(server.report()))
                .anyMatch(report -> report.host().problems().stream()
                        .noneMatch(problem -> problem.kind().isRefusalOfServer()));
        reports()
                .forEach(report -> byNode.put(
                        report.name(),
                        report.host().problems().stream()
                                .map(problem -> problem.warningIf(
                                        acceptsWrites && problem.kind().isRefusalOfServer()))
                                .toList()));
        byNode.replaceAll((node, problems) -> problems.stream()
                .filter(problem -> switch (problem.kind()) {
                    case CLOCK_SKEW -> !isServerClockWrong;
                    case POD_DNS_UNREACHABLE -> !withoutDns.contains(node) && !notReady.contains(node);
                    case HOST_REQUIREMENT_MISSING -> !notReady.contains(node);
                    default ->
                        !notReady.contains(node) || !problem.kind().check().equals("pod-network");
                })
                .toList());
        return new NodeReports(
                        byNode,
                        Stream.concat(unreachable.stream(), notReady.stream()).collect(Collectors.toSet()))
                .problems();
    }

    /** Compares each server's clock with the median one, so that all servers name the same one. */
    private List<HealthProblem> clocks() {
        List<Observation.Server> measured = servers.stream()
                .filter(server -> server.report() != null)
                .sorted(Comparator.comparing(Observation.Server::clockAhead))
                .toList();
        return measured.stream()
                .flatMap(server -> skew(server, measured.get(measured.size() / 2)))
                .toList();
    }

    private static Stream<HealthProblem> skew(Observation.Server server, Observation.Server median) {
        Duration ahead = server.clockAhead().minus(median.clockAhead());
        if (!HostLimits.isSkewed(ahead)) {
            return Stream.empty();
        }
        String message = "The clock of %s is %s that of %s."
                .formatted(server.name(), HostLimits.describeSkew(ahead), median.name());
        return Stream.of(ProblemKind.CLOCK_SKEW
                .of(server.name(), message)
                .with(HostLimits.isSkewLarge(ahead) ? Severity.WARNING : Severity.ADVICE));
    }

    /** Prefers a server's own report, because a server may have no Node. */
    private List<HealthProblem> settings() {
        SortedMap<String, List<String>> settings = new TreeMap<>();
        nodes.forEach(node -> settings.put(node.name(), node.unsupportedSettings()));
        reports().forEach(report -> settings.put(report.name(), report.unsupportedSettings()));
        ProblemKind kind = ProblemKind.SETTINGS_UNSUPPORTED;
        List<HealthProblem> problems = settings.entrySet().stream()
                .filter(node -> !node.getValue().isEmpty())
                .map(node -> kind.of(
                        node.getKey(),
                        sentence(
                                "Node %s has settings that have no effect".formatted(node.getKey()),
                                String.join(", ", node.getValue()))))
                .toList();
        return limited(
                problems,
                MAX_NODES,
                total -> kind.of("", "In total, %d nodes have settings that have no effect.".formatted(total)));
    }

    private List<HealthProblem> flags() {
        Map<String, Map<String, String>> byServer = new TreeMap<>();
        reports().forEach(report -> byServer.put(report.name(), report.host().flags()));
        Map<String, HealthProblem> byFlag = new TreeMap<>();
        FlagDifference.among(byServer)
                .forEach(difference -> byFlag.putIfAbsent(
                        difference.flag(),
                        ProblemKind.SERVER_SETTINGS_DIFFER
                                .of(difference.name(), sentence("The servers' settings differ", difference.describe()))
                                .with(
                                        difference.isAdvice()
                                                ? HealthProblem.Severity.ADVICE
                                                : HealthProblem.Severity.WARNING)));
        return List.copyOf(byFlag.values());
    }

    private Stream<ServerReport> reports() {
        return servers.stream().flatMap(server -> Stream.ofNullable(server.report()));
    }
}
