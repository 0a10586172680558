package io.kvorum.snapshot.s3;

import io.kvorum.snapshot.catalogue.NamedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotName;
import java.time.Instant;

/**
 * A snapshot in a bucket.
 *
 * @param bucket the settings that locate it
 * @param tokenHash the hash of the server token that decrypts it; empty if it was not fetched or is not available
 */
public record BucketSnapshot(SnapshotName name, S3Settings bucket, long sizeBytes, Instant createdAt, String tokenHash)
        implements NamedSnapshot {
    /** The location in K3s's format: {@code s3://bucket/prefix/name}. */
    public String location() {
        return bucket.place().location(name);
    }

    public BucketSnapshot withTokenHash(String hash) {
        return new BucketSnapshot(name, bucket, sizeBytes, createdAt, hash);
    }
}
