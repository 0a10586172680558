package io.kvorum.restic;

import java.nio.file.Path;

/** The free space that backups and restores leave on a disk. */
public enum DiskReserve {
    /** For a volume's own file system, which its data may fill. */
    NONE(0),
    /** For a few temporary packs. */
    MINIMUM(0),
    /** For what must succeed when volume data has reached the standard reserve. */
    REDUCED(6),
    /** Stays above the 5 % at which the kubelet evicts pods. */
    STANDARD(7);

    private static final long SPARE_BYTES = 64L << 20;

    private final int percent;

    DiskReserve(int percent) {
        this.percent = percent;
    }

    public long availableBytes(Path directory) {
        return Math.max(0, directory.toFile().getUsableSpace() - reservedBytes(directory));
    }

    public boolean allows(Path directory, long bytes) {
        return directory.toFile().getUsableSpace() - bytes >= reservedBytes(directory);
    }

    /** @throws BackupFailed if these bytes would not leave the reserve free */
    public void require(Path directory, long bytes) {
        if (!allows(directory, bytes)) {
            throw new BackupFailed(
                    "the disk of %s is too full: it has %d MiB free, but needs %d MiB and a reserve of %d MiB"
                            .formatted(
                                    directory,
                                    directory.toFile().getUsableSpace() >> 20,
                                    Math.ceilDiv(bytes, 1 << 20),
                                    reservedBytes(directory) >> 20));
        }
    }

    private long reservedBytes(Path directory) {
        return this == NONE ? 0 : SPARE_BYTES + directory.toFile().getTotalSpace() / 100 * percent;
    }
}
