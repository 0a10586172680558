package io.kvorum.snapshots;

import java.time.Instant;

/**
 * The result of a test restore of a snapshot.
 *
 * @param snapshot the snapshot's name
 * @param message a summary of the restored data, or the reason why the test failed or was skipped
 */
public record RestoreTestResult(Instant time, String snapshot, Outcome outcome, String message) {
    /** The outcomes of a restore test. */
    public enum Outcome {
        PASSED,
        FAILED,
        /** The test could not run, for example for lack of disk space. The snapshot may be intact. */
        SKIPPED
    }
}
