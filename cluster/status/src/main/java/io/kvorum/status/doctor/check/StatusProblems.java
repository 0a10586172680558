package io.kvorum.status.doctor.check;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.status.StatusJson;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.node.NodeProblemJson;
import io.kvorum.status.node.NodeReports;
import io.kvorum.status.workload.WorkloadName;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The doctor's view of the cluster's problems: each appears under its check, unless the doctor has measured the same itself. Immutable.
 *
 * @param acknowledged those that fail no check
 */
record StatusProblems(String self, Fact<List<HealthProblem>> problems, List<HealthProblem> acknowledged) {
    static final String LOST_VOLUMES = "docs/operating/recovery.md#a-node-with-local-volumes-is-lost";

    private static final String WORKLOAD_STEPS =
            "If the pod's node is down, start it. Otherwise, the events name the cause, such as a missing image or too little memory. "
                    + "For a container that crashes, read kubectl logs --previous; after a bad update, run kubectl rollout undo. For a lost or missing volume, see "
                    + LOST_VOLUMES + ".";
    /** The checks that measure whether a node is running and reachable. */
    private static final Set<String> REACHABILITY = Set.of("service", "nodes", "ports", "mtu", "pod-network");
    /** Advice that is a finding, because data or alerts are at risk. */
    private static final List<ProblemKind> FAILING_ADVICE =
            List.of(ProblemKind.NOTIFICATIONS_UNDELIVERED, ProblemKind.CNI_CONFIGURATION_FOREIGN);

    static StatusProblems ofServer(String self, Fact<JsonNode> status) {
        return new StatusProblems(
                self,
                status.map(json -> Stream.concat(
                                StatusJson.problemList(json.path("problemDetails")).stream(),
                                StatusJson.problemList(json.path("advice")).stream())
                        .toList()),
                status.known()
                        .map(json -> StatusJson.problemList(json.path("acknowledged")))
                        .orElse(List.of()));
    }

    /** An agent may not read the status, so it shows what it has reported in its Node. */
    static StatusProblems ofAgent(String self, Fact<JsonNode> nodeList) {
        return new StatusProblems(
                self,
                nodeList.map(list -> list.path("items")
                        .valueStream()
                        .filter(node -> node.at("/metadata/name").asString("").equals(self))
                        .flatMap(node -> new NodeReports(Map.of(self, NodeProblemJson.ofNode(node)), Set.of())
                                .problems().stream())
                        .toList()),
                List.of());
    }

    /** Returns the result of a check that measures nothing itself. */
    CheckResult check(String name, String verified) {
        var result = new ResultBuilder(name);
        result.require("the cluster's status", problems);
        return result.build(verified);
    }

    List<CheckResult> addTo(List<CheckResult> measured) {
        return measured.stream().map(result -> addTo(result, measured)).toList();
    }

    private CheckResult addTo(CheckResult result, List<CheckResult> measured) {
        List<HealthProblem> open = unmeasured(problems.known().orElse(List.of()), result, measured);
        Stream<String> advice = open.stream().filter(problem -> !fails(problem)).map(HealthProblem::message);
        Stream<String> known = unmeasured(acknowledged, result, measured).stream()
                .map(problem -> "Acknowledged: " + problem.message());
        return result.with(open.stream()
                        .filter(StatusProblems::fails)
                        .map(this::finding)
                        .toList())
                .withNotes(Stream.concat(advice, known).toList());
    }

    private static List<HealthProblem> unmeasured(
            List<HealthProblem> all, CheckResult result, List<CheckResult> measured) {
        return all.stream()
                .filter(problem ->
                        kind(problem).map(ProblemKind::check).orElse("service").equals(result.check()))
                .filter(problem -> !isMeasured(problem, result, measured))
                .toList();
    }

    private static boolean isMeasured(HealthProblem problem, CheckResult result, List<CheckResult> measured) {
        if (problem.node().isEmpty()) {
            return !result.findings().isEmpty() && (problem.blocksWrites() || isComparison(problem));
        }
        Pattern node = Pattern.compile("(?<![-\\w.])" + Pattern.quote(problem.node()) + "(?![-\\w.])");
        boolean isAboutReachability =
                result.check().equals("nodes") || result.check().equals("pod-network");
        return measured.stream()
                .filter(other -> other.equals(result) || (isAboutReachability && REACHABILITY.contains(other.check())))
                .flatMap(other -> other.findings().stream())
                .anyMatch(finding -> node.matcher(finding.problem()).find());
    }

    private static boolean isComparison(HealthProblem problem) {
        return problem.is(ProblemKind.EVEN_SERVER_COUNT) || problem.is(ProblemKind.SERVER_SETTINGS_DIFFER);
    }

    private static boolean fails(HealthProblem problem) {
        return problem.severity() != HealthProblem.Severity.ADVICE
                // Without an object, backups are off.
                || (problem.is(ProblemKind.VOLUME_BACKUP_MISSING)
                        && problem.object().isEmpty())
                || FAILING_ADVICE.stream().anyMatch(problem::is);
    }

    private Finding finding(HealthProblem problem) {
        var severity = Finding.Severity.errorIf(
                problem.severity() == HealthProblem.Severity.CRITICAL || problem.is(ProblemKind.TASK_BROKEN));
        String text = problem.message().replaceFirst("\\.$", "");
        String command = kind(problem).map(ProblemKind::command).orElse("k3s status");
        if (problem.is(ProblemKind.WORKLOAD_UNAVAILABLE)) {
            return new Finding(
                    severity,
                    text,
                    WORKLOAD_STEPS,
                    self,
                    WorkloadName.parse(problem.object())
                            .map(StatusProblems::inspect)
                            .orElse(command));
        }
        String others =
                kind(problem).filter(kind -> kind.scope().isOfOneNode()).isPresent() ? "each of these nodes" : self;
        return new Finding(
                severity, text, problem.action(), problem.node().isEmpty() ? others : problem.node(), command);
    }

    /** Returns empty for a kind that only another release knows. */
    private static Optional<ProblemKind> kind(HealthProblem problem) {
        return ProblemKind.find(problem.kind());
    }

    private static String inspect(WorkloadName workload) {
        if (workload.kind().equals(WorkloadName.STATIC_POD)) {
            return "kubectl -n %s get pods -o wide".formatted(FixCommands.quote(workload.namespace()));
        }
        return "kubectl -n %1$s describe %2$s; kubectl -n %1$s get events --field-selector type=Warning"
                .formatted(
                        FixCommands.quote(workload.namespace()),
                        FixCommands.quote(workload.kind().toLowerCase(Locale.ROOT) + "/" + workload.name()));
    }
}
