package io.kvorum.model;

import org.jspecify.annotations.Nullable;

/** A revision of the whole store; every committed change increments it. Zero precedes all changes. */
public record Revision(long value) implements Comparable<Revision> {
    public static final Revision ZERO = new Revision(0);

    /** A snapshot restore adds at least this much, as etcd recommends, so that later revisions are never reused for other content. */
    public static final long RESTORE_JUMP = 1_000_000_000;

    public Revision {
        if (value < 0) {
            throw new IllegalArgumentException("a revision must not be negative, got " + value);
        }
    }

    public Revision next() {
        return new Revision(value + 1);
    }

    public boolean isBefore(Revision other) {
        return value < other.value;
    }

    @Override
    public int compareTo(Revision other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }

    // Implemented explicitly, because a record's generated methods are slow until the JIT has fully optimized their
    // callers.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Revision that && value == that.value;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(value);
    }
}
