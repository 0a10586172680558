package io.kvorum.registry.cache;

/** Thrown when a stored value is not an object that this release can decode. */
public final class UnreadableValue extends RuntimeException {
    public UnreadableValue(String why) {
        super(why);
    }

    public UnreadableValue(String why, Throwable cause) {
        super(why, cause);
    }
}
