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

    /** Counts an outcome. Returns true if the outcome reaches a threshold and thereby changes the probe's state. */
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
