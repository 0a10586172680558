package io.kvorum.status.doctor.check;

import java.util.List;

/**
 * The result of one check.
 *
 * @param summary what was verified, or why the check does not apply; empty for the other statuses
 * @param skipped the reason for each part of the check that could not run
 */
public record CheckResult(String check, Status status, String summary, List<Finding> findings, List<String> skipped) {
    public CheckResult {
        findings = List.copyOf(findings);
        skipped = List.copyOf(skipped);
    }

    /** A check has passed only if all of it ran. */
    public enum Status {
        PASSED,
        FAILED,
        SKIPPED,
        NOT_APPLICABLE
    }

    static CheckResult notApplicable(String check, String reason) {
        return new CheckResult(check, Status.NOT_APPLICABLE, reason, List.of(), List.of());
    }
}
