package io.kvorum.registry.cache;

/**
 * The memory that the watch cache may use for values.
 *
 * @param ringBytes for the recent changes of one resource; a watcher that falls further behind lists again
 * @param totalBytes for the recent changes of all resources; the longest history is shortened first
 * @param valueBytes for the values of current objects, and then their protobuf messages; other values are read from the store, first those of the largest resource
 */
public record CacheBudget(long ringBytes, long totalBytes, long valueBytes) {
    public static final CacheBudget STANDARD = forHeap(Runtime.getRuntime().maxMemory());

    /** A thousand changes of a pod of 4 KiB for each of two resources, and values in 1/64 of the heap limit. */
    public static CacheBudget forHeap(long heapBytes) {
        return new CacheBudget(8L << 20, 16L << 20, Math.max(16L << 20, heapBytes / 64));
    }
}
