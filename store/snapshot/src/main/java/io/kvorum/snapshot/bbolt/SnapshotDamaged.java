package io.kvorum.snapshot.bbolt;

import java.nio.file.Path;

/** A snapshot is corrupt. The message gives the location in the file. */
public final class SnapshotDamaged extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long fromByte;
    private final long toByte;

    /** @param toByte the first byte after the damaged range */
    public SnapshotDamaged(Path file, long fromByte, long toByte, String what) {
        super("snapshot %s is damaged in bytes %d to %d: %s; copy it again or use another snapshot"
                .formatted(file, fromByte, toByte, what));
        this.fromByte = fromByte;
        this.toByte = toByte;
    }

    public long fromByte() {
        return fromByte;
    }

    public long toByte() {
        return toByte;
    }
}
