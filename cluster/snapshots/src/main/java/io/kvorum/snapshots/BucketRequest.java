package io.kvorum.snapshots;

import java.util.Map;
import java.util.Optional;

/**
 * Whether a bucket is to be used beside the disk. A value.
 *
 * @param isWanted empty for what the server's settings say
 * @param options what differs from the server's
 */
public record BucketRequest(Optional<Boolean> isWanted, S3Options options) {
    /** As the server's settings say. */
    public static final BucketRequest AS_SET = new BucketRequest(Optional.empty(), S3Options.of(Map.of()));
}
