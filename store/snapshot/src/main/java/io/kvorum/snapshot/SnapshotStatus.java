package io.kvorum.snapshot;

import io.kvorum.model.Revision;

/**
 * The output of {@code etcdctl snapshot status} for a file.
 *
 * @param hash CRC-32C over the bucket names, keys and values, in order
 * @param revision the revision of the last change
 * @param totalKeys the number of entries in all buckets
 * @param totalBytes the size of all pages, without the trailer
 */
public record SnapshotStatus(int hash, Revision revision, long totalKeys, long totalBytes) {
    /** The hash in etcdctl's format. */
    public String hashText() {
        return Integer.toHexString(hash);
    }
}
