package io.kvorum.raft;

/** The index and term of a Raft entry. */
public record LogPosition(long term, long index) {
    public static final LogPosition START = new LogPosition(0, 0);
}
