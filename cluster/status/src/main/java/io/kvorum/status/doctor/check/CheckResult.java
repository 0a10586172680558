package io.kvorum.status.doctor.check;

import java.util.List;
import java.util.stream.Stream;

/**
 * The result of one check.
 *
 * @param summary what was verified, or why the check does not apply; empty for the other statuses
 * @param skipped the reason for each part of the check that could not run
 * @param notes advice and acknowledged problems, which do not fail the check
 */
public record CheckResult(
        String check, Status status, String summary, List<Finding> findings, List<String> skipped, List<String> notes) {
    private static final int MAX_NAMES = 5;

    public CheckResult {
        findings = List.copyOf(findings);
        skipped = List.copyOf(skipped);
        notes = List.copyOf(notes);
    }

    public CheckResult(String check, Status status, String summary, List<Finding> findings, List<String> skipped) {
        this(check, status, summary, findings, skipped, List.of());
    }

    /** A check has passed only if all of it ran on the reachable nodes. */
    public enum Status {
        PASSED,
        FAILED,
        SKIPPED,
        NOT_APPLICABLE
    }

    /** Notes in the summary of a passed check that it did not cover these nodes, which another check reports. */
    CheckResult without(List<String> nodes) {
        if (status != Status.PASSED || nodes.isEmpty()) {
            return this;
        }
        String names = nodes.size() > MAX_NAMES ? nodes.size() + " nodes" : String.join(", ", nodes);
        return new CheckResult(check, status, "%s (not checked: %s)".formatted(summary, names), findings, skipped);
    }

    /** A check that no server has answered has failed. The checks of the service and the ports have the finding. */
    CheckResult failedIfSkipped() {
        return status == Status.SKIPPED
                ? new CheckResult(check, Status.FAILED, summary, findings, skipped, notes)
                : this;
    }

    CheckResult with(List<Finding> more) {
        return more.isEmpty()
                ? this
                : new CheckResult(
                        check,
                        Status.FAILED,
                        "",
                        Stream.concat(findings.stream(), more.stream()).toList(),
                        skipped);
    }

    /** Replaces the summary of a passed check, which a note would contradict. */
    CheckResult withNotes(List<String> added) {
        return added.isEmpty()
                ? this
                : new CheckResult(
                        check,
                        status,
                        status == Status.PASSED ? "nothing needs action" : summary,
                        findings,
                        skipped,
                        added);
    }

    static CheckResult notApplicable(String check, String reason) {
        return new CheckResult(check, Status.NOT_APPLICABLE, reason, List.of(), List.of());
    }
}
