package io.kvorum.registry.cache;

/** What stands in the store under an object's key is no object that this release can read; the message says why. */
public final class UnreadableValue extends RuntimeException {
    public UnreadableValue(String why) {
        super(why);
    }

    public UnreadableValue(String why, Throwable cause) {
        super(why, cause);
    }
}
