package io.kvorum.snapshot.s3;

import io.kvorum.snapshot.catalogue.DataVersion;
import io.kvorum.snapshot.catalogue.NamedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotName;
import java.time.Instant;
import java.util.Optional;

/**
 * A snapshot in a bucket.
 *
 * @param bucket the settings that locate it
 * @param tokenHash the hash of the server token that decrypts it; empty if it was not fetched or is not available
 */
public record BucketSnapshot(
        SnapshotName name,
        S3Settings bucket,
        long sizeBytes,
        Instant createdAt,
        String tokenHash,
        Optional<DataVersion> data)
        implements NamedSnapshot {
    public BucketSnapshot(SnapshotName name, S3Settings bucket, long sizeBytes, Instant createdAt, String tokenHash) {
        this(name, bucket, sizeBytes, createdAt, tokenHash, Optional.empty());
    }

    /** The location in K3s's format: {@code s3://bucket/prefix/name}. */
    public String location() {
        return bucket.place().location(name);
    }

    public BucketSnapshot with(ObjectMetadata metadata) {
        return new BucketSnapshot(name, bucket, sizeBytes, createdAt, metadata.tokenHash(), metadata.data());
    }
}
