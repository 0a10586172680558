package io.kvorum.registry.cache;

/**
 * The size of one resource's current objects.
 *
 * @param storedBytes of their values
 * @param heapBytes estimated for the whole process, without the bounded cache of values
 */
public record ResourceUsage(String resource, long objects, long storedBytes, long heapBytes) {
    ResourceUsage plus(CachedObject object, int sign) {
        return new ResourceUsage(
                resource,
                objects + sign,
                storedBytes + (long) sign * object.length(),
                heapBytes + (long) sign * object.heapBytes());
    }

    /** Such as {@code secrets (3000 objects, 1907 MiB)}. */
    public String describe() {
        return "%s (%d objects, %d MiB)".formatted(resource, objects, Math.ceilDiv(storedBytes, 1 << 20));
    }
}
