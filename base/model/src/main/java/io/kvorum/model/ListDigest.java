package io.kvorum.model;

import java.util.HexFormat;

/**
 * A checksum of the names and resourceVersions of a collection's objects, in any order. With it, a client that has missed events can verify
 * its cache after reading only the objects that have changed. It does not protect against a malicious server. Not thread-safe.
 */
public final class ListDigest {
    /** The query parameter of a list that requests only the objects with a later resourceVersion than its value. */
    public static final String PARAMETER = "kvorumChangedSince";

    /** The response header with the digest of all objects. A response without it is an ordinary list. */
    public static final String HEADER = "Kvorum-List-Digest";

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private long sum;

    /** @param path {@code namespace/name}, or {@code name} */
    public void add(String path, String resourceVersion) {
        long hash = hash(hash(FNV_OFFSET, resourceVersion) * FNV_PRIME, path);
        // Without this step, the sum would cancel changes in the last characters of two paths.
        hash = (hash ^ (hash >>> 32)) * FNV_OFFSET;
        sum += hash ^ (hash >>> 29);
    }

    private static long hash(long start, String text) {
        long hash = start;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * FNV_PRIME;
        }
        return hash;
    }

    public String text() {
        return HexFormat.of().toHexDigits(sum);
    }
}
