package io.kvorum.snapshot;

import java.nio.file.Path;

/** The point-in-time content of a running store, while writes continue. Not thread-safe; close it soon. */
public interface PointInTimeContent extends SnapshotContent, AutoCloseable {
    /** The approximate size on disk. */
    long sizeBytes();

    /** A directory for temporary files on the store's disk. */
    Path scratch();

    @Override
    void close();
}
