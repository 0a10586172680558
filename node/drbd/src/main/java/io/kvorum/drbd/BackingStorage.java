package io.kvorum.drbd;

import java.io.IOException;
import java.nio.file.Path;

/** The block devices below one copy, by the name of their part. Every method can be repeated after an interruption. */
sealed interface BackingStorage permits BackingFiles, LogicalVolumes {
    String DATA = "data";
    String METADATA = "metadata";
    /** The metadata until it is complete, so that an interrupted creation does not leave a copy. */
    String NEW_METADATA = "new";

    /** Returns false only if the part is certainly missing. */
    boolean exists(String part) throws IOException;

    /** Creates or enlarges a part. */
    void allocate(String part, long bytes) throws IOException;

    Path open(String part) throws IOException;

    void close(String part) throws IOException;

    void rename(String part, String name) throws IOException;

    void delete(String part) throws IOException;

    /** Returns true if allocated space reads as zeros, so that it needs no resynchronization. */
    boolean isZeroed();
}
