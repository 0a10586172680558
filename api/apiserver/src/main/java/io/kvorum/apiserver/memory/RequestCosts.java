package io.kvorum.apiserver.memory;

import io.kvorum.apimachinery.codec.Limits;
import io.kvorum.apimachinery.codec.TreeSize;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Estimates the heap that a request needs, for {@link RequestMemory}. Stateless. */
public final class RequestCosts {
    /** The heap bytes per byte of a request body. They cover the body, its strings, the stored value, the Raft entry and the response. */
    private static final int BYTES_PER_BODY_BYTE = 8;
    /**
     * The heap bytes per JSON value. They cover one tree node in each of the copies that admission, defaulting and field management
     * make.
     */
    private static final int BYTES_PER_VALUE = 300;
    /** The heap bytes per byte of a response. They cover the stored value, its decoded form and the encoded response. */
    private static final int BYTES_PER_SENT_BYTE = 4;
    /** No limits apply, because stored objects are measured too, and a stored object may exceed the limits of a request. */
    private static final Limits NO_LIMITS = new Limits(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);

    /** A body up to this size needs no reservation. */
    public static final int FREE_BODY_BYTES = 32 << 10;

    private RequestCosts() {}

    public static long ofBody(long bytes) {
        return bytes * BYTES_PER_BODY_BYTE;
    }

    public static long ofTrees(@Nullable JsonNode object, @Nullable JsonNode old) {
        TreeSize size = new TreeSize(NO_LIMITS);
        if (object != null) {
            size.add(object);
        }
        if (old != null) {
            size.add(old);
        }
        return size.values() * BYTES_PER_VALUE + size.chars() * BYTES_PER_BODY_BYTE / 2;
    }

    /** @param bytes of the largest object that is sent */
    public static long ofResponse(long bytes) {
        return bytes * BYTES_PER_SENT_BYTE;
    }
}
