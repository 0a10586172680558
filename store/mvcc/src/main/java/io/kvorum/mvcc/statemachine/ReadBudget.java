package io.kvorum.mvcc.statemachine;

import io.kvorum.mvcc.KeyValue;

/** Limits the keys and values that one request reads into the heap. Not thread-safe. */
public final class ReadBudget {
    /** The read limit of one request. It fits in the JVM's 64 MiB of direct memory, where a gRPC response is buffered whole. */
    public static final long MAX_BYTES = 48 << 20;

    /** The start of the error message, by which clients recognise it. */
    public static final String EXCEEDED = "the request reads more than";

    private static final int ITEM_OVERHEAD_BYTES = 64;

    public static final class Exceeded extends RuntimeException {
        private Exceeded() {
            super("%s %d MiB; use a limit, a smaller range or --keys-only".formatted(EXCEEDED, MAX_BYTES >> 20));
        }
    }

    private long usedBytes;

    /** @throws Exceeded when the request is over its budget */
    public void charge(long itemBytes) {
        usedBytes += itemBytes + ITEM_OVERHEAD_BYTES;
        if (isExceeded()) {
            throw new Exceeded();
        }
    }

    KeyValue charge(KeyValue item) {
        charge((long) item.key().bytes().length() + item.value().length());
        return item;
    }

    boolean isExceeded() {
        return usedBytes > MAX_BYTES;
    }
}
