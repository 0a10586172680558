package io.kvorum.network.virtualip;

/** The age of another cluster, compared with this one. It is measured in writes, because a new host's clock may be wrong. */
enum Seniority {
    OLDER,
    /** Also the servers of this cluster during a CA rotation. */
    SIMILAR,
    YOUNGER;

    /** Keeps the result stable while both numbers grow. */
    private static final long MARGIN = 100;

    static Seniority of(long otherWrites, long ownWrites) {
        long margin = MARGIN + ownWrites / 20;
        if (otherWrites <= 0 || Math.abs(otherWrites - ownWrites) <= margin) {
            return SIMILAR;
        }
        return otherWrites > ownWrites ? OLDER : YOUNGER;
    }
}
