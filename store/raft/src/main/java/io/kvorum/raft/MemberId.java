package io.kvorum.raft;

/** The permanent ID of a member, printed as 16 hex digits as in etcd. */
public record MemberId(long value) {
    @Override
    public String toString() {
        return Long.toHexString(value);
    }
}
