package io.kvorum.kubelet.probe;

/** Counts one probe's consecutive results. Not thread-safe. */
final class ProbeThresholds {
    private final int successThreshold;
    private final int failureThreshold;
    private CheckOutcome.Result state = CheckOutcome.Result.UNKNOWN;
    private CheckOutcome.Result last = CheckOutcome.Result.UNKNOWN;
    private long run;

    ProbeThresholds(int successThreshold, int failureThreshold) {
        this.successThreshold = successThreshold;
        this.failureThreshold = failureThreshold;
    }

    /** Returns true if this outcome reaches a threshold and the probe's state was a different one. */
    boolean changesState(CheckOutcome outcome) {
        if (outcome.result() == CheckOutcome.Result.UNKNOWN) {
            return false;
        }
        run = outcome.result() == last ? run + 1 : 1;
        last = outcome.result();
        boolean changes = last != state && run >= (outcome.healthy() ? successThreshold : failureThreshold);
        if (changes) {
            state = last;
        }
        return changes;
    }
}
