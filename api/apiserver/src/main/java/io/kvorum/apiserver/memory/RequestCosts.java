package io.kvorum.apiserver.memory;

import io.kvorum.apimachinery.codec.Limits;
import io.kvorum.apimachinery.codec.TreeSize;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Estimates the heap that a request needs, for {@link RequestMemory}. Stateless. */
public final class RequestCosts {
    /** The body, its strings, the stored value, the Raft entry and the response. */
    private static final int BYTES_PER_BODY_BYTE = 8;
    /** A node in each of the copies that admission, defaulting and field management make. */
    private static final int BYTES_PER_VALUE = 300;
    /** The stored value, its decoded form and the encoded response. */
    private static final int BYTES_PER_SENT_BYTE = 4;
    /** Measures stored objects too, which an earlier release may have accepted beyond today's limits. */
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
