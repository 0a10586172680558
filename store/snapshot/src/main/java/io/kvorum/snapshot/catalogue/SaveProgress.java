package io.kvorum.snapshot.catalogue;

/** Receives the progress of a save. Called frequently by the saving thread; must not block. */
@FunctionalInterface
public interface SaveProgress {
    /** @param done the number of entries processed in this step, or of bytes when compressing and uploading */
    void reached(Step step, long done);

    /** The current step. */
    enum Step {
        WRITING,
        VERIFYING,
        COMPRESSING,
        UPLOADING
    }
}
