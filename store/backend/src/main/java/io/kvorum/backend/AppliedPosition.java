package io.kvorum.backend;

/** Term and index of the last Raft entry that the database contains. */
public record AppliedPosition(long term, long index) {
    public static final AppliedPosition START = new AppliedPosition(0, 0);
}
