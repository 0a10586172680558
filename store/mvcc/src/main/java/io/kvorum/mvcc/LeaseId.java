package io.kvorum.mvcc;

/** The ID of a lease; zero means no lease. */
public record LeaseId(long value) {
    public static final LeaseId NONE = new LeaseId(0);
}
