package io.kvorum.restic;

import io.kvorum.model.linux.DiskThresholds;
import java.nio.file.Path;

/** The free space that backups and restores leave on a disk. Immutable. */
public final class DiskReserve {
    private static final long SPARE_BYTES = 64L << 20;

    /** For a volume's own file system, which its data may fill. */
    public static final DiskReserve NONE = new DiskReserve(0, 0, DiskThresholds.DEFAULT);
    /** For a few temporary packs. */
    public static final DiskReserve MINIMUM = new DiskReserve(SPARE_BYTES, 0, DiskThresholds.DEFAULT);
    /** For what must succeed when volume data has reached the standard reserve. */
    public static final DiskReserve REDUCED = new DiskReserve(SPARE_BYTES, 1, DiskThresholds.DEFAULT);
    /** For volume data. */
    public static final DiskReserve STANDARD = new DiskReserve(SPARE_BYTES, 2, DiskThresholds.DEFAULT);

    private final long spareBytes;
    private final int marginPercent;
    private final DiskThresholds thresholds;

    /** @param marginPercent the distance from the eviction threshold; 0 to ignore that threshold */
    private DiskReserve(long spareBytes, int marginPercent, DiskThresholds thresholds) {
        this.spareBytes = spareBytes;
        this.marginPercent = marginPercent;
        this.thresholds = thresholds;
    }

    /** Returns this reserve for a kubelet whose thresholds may differ from the default. */
    public DiskReserve above(DiskThresholds configured) {
        return new DiskReserve(spareBytes, marginPercent, configured);
    }

    /** Returns true if these bytes would start the garbage collection of images, which a site may be unable to pull again. */
    public boolean startsImageGc(Path directory, long bytes) {
        long free = directory.toFile().getUsableSpace();
        long threshold = thresholds.imageGc(directory.toFile().getTotalSpace());
        return free >= threshold && free - bytes < threshold + spareBytes;
    }

    /** Returns a negative number if the reserve is in use. */
    public long availableBytes(Path directory) {
        return directory.toFile().getUsableSpace() - reservedBytes(directory);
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
        return reservedOf(directory.toFile().getTotalSpace());
    }

    public long reservedOf(long capacityBytes) {
        return spareBytes
                + (marginPercent == 0 ? 0 : thresholds.eviction(capacityBytes) + capacityBytes / 100 * marginPercent);
    }
}
