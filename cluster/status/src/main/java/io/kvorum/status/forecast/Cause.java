package io.kvorum.status.forecast;

import io.kvorum.scheduler.placement.Placement;
import io.kvorum.status.workload.Replicas;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The reason why a workload gets no new pod in time, and its fix.
 *
 * @param reason a clause
 */
record Cause(String reason, String fix) {
    private static final String SECOND_REPLICA = "a second replica on another node";
    private static final String MORE_ROOM = "Lower the pods' requests, or add capacity.";

    static final Cause QUORUM = new Cause(
            "the control plane would stop with it, so no pod could move",
            "Keep three servers running, or two and a witness, or run " + SECOND_REPLICA + ".");
    static final Cause SLOW_FAILOVER = new Cause(
            "without fast failover, its pod is replaced only after minutes",
            "Fast failover needs several servers, and no `edge-failover: false`. Otherwise, run " + SECOND_REPLICA
                    + ".");
    static final Cause OPERATOR = new Cause(
            "all its pods are there, and only its operator knows whether it would replace them",
            "Configure " + SECOND_REPLICA + ".");
    static final Cause ALWAYS_PULL = new Cause(
            "the admission plugin AlwaysPullImages lets no new pod start while its registry is unreachable",
            "Run " + SECOND_REPLICA + ".");
    static final Cause CONTENTION =
            new Cause("the other pods of that host can take the place that its pod needs", MORE_ROOM);

    /** The fix for each part of a scheduler's message. */
    private static final List<Map.Entry<String, String>> FIXES = List.of(
            Map.entry("Insufficient", MORE_ROOM),
            Map.entry("Too many pods", "Raise max-pods, or add a node."),
            Map.entry("unschedulable", "Uncordon a node."),
            Map.entry("taint", "Remove the cause of another node's taint, such as a full disk, or tolerate the taint."),
            Map.entry("affinity/selector", "Give another node the labels that the pod selects."),
            Map.entry("replicated volume", "Restore the volume's second copy; see `k3s volume list`."),
            Map.entry("pod affinity", "Make its pod affinity a preference."),
            Map.entry("anti-affinity", "Make the anti-affinity a preference, or add a node."),
            Map.entry("topology spread", "Set `nodeTaintsPolicy: Honor` or `whenUnsatisfiable: ScheduleAnyway`."),
            Map.entry("free ports", "Free its host ports on another node."));

    private static final String FAILED_NODE = "node(s) had untolerated taint(s)";

    static Cause unschedulable(Placement placement) {
        String details = switch (placement) {
            case Placement.Blocked blocked -> blocked.obstacle();
            case Placement.Nowhere nowhere -> ofOtherNodes(nowhere);
            case Placement.On _ -> "it tolerates the taints of the failed node";
        };
        String fixes = FIXES.stream()
                .filter(fix -> details.contains(fix.getKey()))
                .map(Map.Entry::getValue)
                .collect(Collectors.joining(" "));
        return new Cause(
                "no other node can run its pod (%s)".formatted(details),
                fixes.isEmpty() ? "Remove that constraint, or run " + SECOND_REPLICA + "." : fixes);
    }

    private static String ofOtherNodes(Placement.Nowhere nowhere) {
        Map<String, Integer> reasons = new TreeMap<>(nowhere.reasons());
        reasons.computeIfPresent(FAILED_NODE, (_, count) -> count == 1 ? null : count - 1);
        return reasons.entrySet().stream()
                .map(reason -> reason.getValue() + " " + reason.getKey())
                .collect(Collectors.joining(", "));
    }

    static Cause missingImages(List<String> images, String node) {
        return new Cause(
                "no node that could take over has all of its images (%s)".formatted(String.join(", ", images)),
                "Images are copied soon after a pod starts. If this lasts, check the free disk space and the release of %s."
                        .formatted(node));
    }

    static Cause preemption(String pod) {
        return new Cause(
                "the replacement of %s has a higher priority, and can preempt its pod".formatted(pod), MORE_ROOM);
    }

    Risk of(Replicas workload, String host) {
        return new Risk(workload.name().path(), host, reason, fix, false);
    }
}
