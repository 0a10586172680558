package io.kvorum.snapshots;

import java.time.Instant;

/**
 * A failed snapshot or S3 upload. Immutable.
 *
 * @param name the snapshot's name; the file may not exist
 */
public record FailedSnapshot(String name, Instant at, String reason) {}
