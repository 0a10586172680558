package io.kvorum.model;

import org.jspecify.annotations.Nullable;

/** A key of the store; keys are ordered byte by byte, unsigned. */
public record Key(Bytes bytes) implements Comparable<Key> {
    public Key {
        if (bytes.isEmpty()) {
            throw new IllegalArgumentException("a key must not be empty");
        }
    }

    public static Key of(String text) {
        return new Key(Bytes.utf8(text));
    }

    @Override
    public int compareTo(Key other) {
        return bytes.compareTo(other.bytes);
    }

    @Override
    public String toString() {
        return bytes.toString();
    }

    // Implemented explicitly, because a record's generated methods are slow until the JIT has fully optimized their
    // callers.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Key that && bytes.equals(that.bytes);
    }

    @Override
    public int hashCode() {
        return bytes.hashCode();
    }
}
