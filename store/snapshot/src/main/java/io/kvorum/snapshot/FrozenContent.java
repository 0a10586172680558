package io.kvorum.snapshot;

import java.nio.file.Path;

/** The point-in-time content of a running store, while writes continue. Not thread-safe; close it soon. */
public interface FrozenContent extends SnapshotContent, AutoCloseable {
    /** What all of it takes on disk, more or less. */
    long sizeBytes();

    /** A folder for files in the making, on the disk of the store. */
    Path scratch();

    @Override
    void close();
}
