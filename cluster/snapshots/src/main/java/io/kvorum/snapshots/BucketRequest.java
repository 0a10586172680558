package io.kvorum.snapshots;

import java.util.Map;
import java.util.Optional;

/**
 * The S3 options of a snapshot request. Immutable.
 *
 * @param isWanted true to use S3 as well as the disk; empty for the server's setting
 * @param options overrides of the server's options
 */
public record BucketRequest(Optional<Boolean> isWanted, S3Options options) {
    /** Uses the server's settings. */
    public static final BucketRequest AS_SET = new BucketRequest(Optional.empty(), S3Options.of(Map.of()));
}
