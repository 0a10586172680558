package io.kvorum.status.forecast;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.HealthProblem.Severity;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.status.workload.Replicas;
import io.kvorum.status.workload.WorkloadName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The status's field {@value #FIELD}. A workload that has no available pod, or that the leader has not simulated yet, is neither
 * surviving nor at risk.
 *
 * @param atRisk the warnings first
 */
public record Failover(int total, int surviving, List<Risk> atRisk) {
    public static final String FIELD = "failover";

    private static final int MAX_WARNINGS = 20;
    private static final int MAX_ADVICE = 5;

    /**
     * The servers that the control plane cannot lose.
     *
     * @param isDegraded true if that is because other servers are down
     */
    public record ControlPlane(Set<String> essential, boolean isDegraded) {}

    public static Failover of(Forecast forecast, List<Replicas> workloads, ControlPlane controlPlane) {
        Map<String, Risk> simulated = new HashMap<>();
        forecast.risks().forEach(risk -> simulated.put(risk.workload(), risk));
        List<Risk> risks = new ArrayList<>();
        int surviving = 0;
        for (Replicas workload : workloads) {
            Risk risk = simulated.remove(workload.name().path());
            String host = workload.onlyHost().orElse("");
            // The quorum has its own warnings. A server's outage must not end an earlier warning either.
            if (controlPlane.essential().contains(host)
                    && !(risk != null && risk.wasCovered() && controlPlane.isDegraded())) {
                risks.add(Cause.QUORUM.of(workload, host));
            } else if (risk != null) {
                risks.add(risk);
            } else if (!workload.hosts().isEmpty() && forecast.surviving().contains(Forecast.key(workload))) {
                surviving++;
            }
        }
        risks.sort(Comparator.comparing(risk -> !risk.wasCovered()));
        return new Failover(
                workloads.size(), surviving, List.copyOf(risks.subList(0, Math.min(risks.size(), Forecast.MAX_RISKS))));
    }

    public List<HealthProblem> problems() {
        List<HealthProblem> problems = new ArrayList<>();
        for (Risk risk : atRisk) {
            if (problems.size() >= (risk.wasCovered() ? MAX_WARNINGS : MAX_ADVICE)) {
                problems.add(ProblemKind.WORKLOAD_AT_RISK
                        .of("", "More workloads would not survive the loss of a host.")
                        .with(risk.wasCovered() ? Severity.WARNING : Severity.ADVICE));
                break;
            }
            problems.add(problem(risk));
        }
        return problems;
    }

    private static HealthProblem problem(Risk risk) {
        return new HealthProblem(
                ProblemKind.WORKLOAD_AT_RISK.id(),
                risk.workload(),
                risk.wasCovered() ? Severity.WARNING : Severity.ADVICE,
                "%s would %s survive the loss of %s: %s."
                        .formatted(
                                WorkloadName.parse(risk.workload())
                                        .map(WorkloadName::toString)
                                        .orElse(risk.workload()),
                                risk.wasCovered() ? "no longer" : "not",
                                risk.host(),
                                risk.reason()),
                risk.fix());
    }
}
