package io.kvorum.drbd;

import io.kvorum.nodestate.replaced.Grounds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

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

    /** Returns the block device of a part that is open, without I/O. */
    Optional<Path> find(String part) throws IOException;

    /** Returns 0 if the part is missing. */
    long sizeBytes(String part) throws IOException;

    /** Deletes the complete and the new metadata. */
    void deleteMetadata() throws IOException;

    void eraseData(Grounds grounds) throws IOException;

    /** Makes {@link #DATA} in the copy's directory lead to the file system, for use without DRBD. */
    void prepareImage(Path copy) throws IOException;

    /** Returns true if allocated space reads as zeros, so that it needs no resynchronization. */
    boolean isZeroed();
}
