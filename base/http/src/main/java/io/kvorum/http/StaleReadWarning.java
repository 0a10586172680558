package io.kvorum.http;

/** The {@code Warning} header of a response from a server that may have missed changes. */
public final class StaleReadWarning {
    /** Clients of other releases also match this text, so it must not change. */
    public static final String PREFIX = "stale read:";

    private StaleReadWarning() {}
}
