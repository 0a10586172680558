package io.kvorum.site;

import io.kvorum.status.PlannedChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A change that reaches one node at a time. Two releases read and write it, so fields may be added, but no phase or state.
 *
 * <pre>
 * PREPARING to SWITCHING   all nodes have checked the change
 * PREPARING to FAILED      a node cannot take it; nothing has changed
 * SWITCHING to DONE        the site was healthy after each node's restart
 * SWITCHING to RETURNING   a node or a workload got worse; then to FAILED
 * any       to CANCELLED   before any restart, or after a snapshot restore; the nodes stay as they are
 * </pre>
 *
 * @param position the index of the node that is switching or returning
 * @param baseline the IDs of the problems that the site had before
 * @param message what it waits for, or why it has failed
 * @param rejected true if the change itself has caused the failure
 * @param workloads the marks of those that were available before the first restart
 */
public record Rollout(
        String id,
        Change change,
        List<String> nodes,
        Phase phase,
        int position,
        Map<String, NodeReport> reports,
        List<String> baseline,
        String message,
        boolean rejected,
        List<String> workloads) {
    /** See {@link Rollout}. */
    public enum Phase {
        PREPARING,
        SWITCHING,
        RETURNING,
        DONE,
        FAILED,
        CANCELLED;

        public boolean isActive() {
            return this == PREPARING || this == SWITCHING || this == RETURNING;
        }
    }

    public static Rollout of(String id, Change change, List<String> nodes, List<String> baseline) {
        return new Rollout(id, change, nodes, Phase.PREPARING, 0, Map.of(), baseline, "", false, List.of());
    }

    public Optional<NodeReport> report(String node) {
        return Optional.ofNullable(reports.get(node));
    }

    public boolean has(String node, NodeReport.State... states) {
        return report(node)
                .filter(report -> List.of(states).contains(report.state()))
                .isPresent();
    }

    String current() {
        return nodes.get(position);
    }

    /** Ignores a report of another node, and one that would hide a failure before the others have reacted. */
    public Rollout with(String node, NodeReport report) {
        if (!phase.isActive()
                || !(nodes.contains(node) || change.source().equals(node))
                || (phase != Phase.RETURNING
                        && report(node).filter(last -> last.state().isFailure()).isPresent())) {
            return this;
        }
        Map<String, NodeReport> changed = new TreeMap<>(reports);
        changed.put(node, report);
        return new Rollout(id, change, nodes, phase, position, changed, baseline, message, rejected, workloads);
    }

    Rollout at(Phase next, int index, String text) {
        return new Rollout(id, change, nodes, next, index, reports, baseline, text, rejected, workloads);
    }

    Rollout saying(String text) {
        return at(phase, position, text);
    }

    Rollout failing(String reason, boolean isRejection) {
        return new Rollout(
                id,
                change,
                nodes,
                phase == Phase.PREPARING ? Phase.FAILED : Phase.RETURNING,
                position,
                reports,
                baseline,
                reason,
                isRejection,
                workloads);
    }

    Rollout withoutSettings() {
        return new Rollout(
                id, change.withoutSettings(), nodes, phase, position, reports, baseline, message, rejected, List.of());
    }

    Rollout watching(List<String> marks) {
        return new Rollout(id, change, nodes, phase, position, reports, baseline, message, rejected, marks);
    }

    PlannedChange planned() {
        boolean isRestarting = switch (phase) {
            case SWITCHING ->
                !has(current(), NodeReport.State.STARTED, NodeReport.State.HEALTHY, NodeReport.State.UNCHANGED);
            case RETURNING -> !has(current(), NodeReport.State.RETURNED, NodeReport.State.UNCHANGED);
            case PREPARING, DONE, FAILED, CANCELLED -> false;
        };
        return new PlannedChange(isRestarting ? current() : "", change.keys());
    }
}
