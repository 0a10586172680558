package io.kvorum.snapshots;

import java.nio.file.Path;
import java.util.Optional;

/**
 * A request to save a snapshot. Empty fields other than the retention default to the server's settings. Immutable.
 *
 * @param prefix the first part of its name
 * @param retention the number of snapshots with that prefix to keep; empty for all
 * @param isAutomatic true if no person has made the request
 */
public record SnapshotRequest(
        String prefix,
        Optional<Path> directory,
        Optional<Boolean> isCompressed,
        Optional<Integer> retention,
        BucketRequest bucket,
        boolean isAutomatic) {}
