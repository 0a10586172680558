package io.kvorum.apimachinery.codec;

/**
 * The size, depth and number of values up to which a document is accepted.
 *
 * @param maxValues objects, arrays and scalars together, after aliases are expanded
 */
public record Limits(int maxBytes, int maxDepth, int maxValues) {
    /** Upstream's 3 MiB. The largest CRDs of real operators have about 50,000 values. */
    public static final Limits UPSTREAM = new Limits(3 << 20, 512, 250_000);

    /** The limit for unknown fields and for duplicate fields, as in upstream. */
    static final int MAX_REPORTED_FIELDS = 100;

    public Limits {
        if (maxBytes <= 0 || maxDepth <= 0 || maxValues <= 0) {
            throw new IllegalArgumentException("limits must be positive, got %d bytes, depth %d, %d values"
                    .formatted(maxBytes, maxDepth, maxValues));
        }
    }
}
