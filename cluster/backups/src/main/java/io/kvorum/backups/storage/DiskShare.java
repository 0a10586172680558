package io.kvorum.backups.storage;

import io.kvorum.model.linux.DiskThresholds;
import io.kvorum.restic.DiskReserve;

/**
 * The space of the target {@code peers} on one server's disk. Pure.
 *
 * @param spareBytes the space that backups may still take; negative if they have too much
 * @param untilEvictionBytes the space until the kubelet is about to evict pods; negative beyond that point
 */
public record DiskShare(long usedBytes, long spareBytes, long untilEvictionBytes) {
    public static final int PERCENT = 25;

    /** The datastore compacts and saves snapshots only with this much space above the eviction threshold. */
    private static final long DATASTORE_BYTES = 256L << 20;

    /** Returns how many of these bytes of old backups must go; 0 if none must, or if that would not make room. */
    public long toFree(long expendableBytes) {
        long missing = -spareBytes <= expendableBytes
                ? -spareBytes
                : -untilEvictionBytes <= expendableBytes && untilEvictionBytes < 0 ? expendableBytes : 0;
        return Math.max(0, missing);
    }

    /** Returns true if the free space has fallen more than halfway from the limit for backups to the point of eviction. */
    public boolean isUrgent() {
        return -spareBytes > untilEvictionBytes;
    }

    /**
     * The rules for one disk.
     *
     * @param isDefault false if the operator has configured the target, which may then take all space up to the reserve
     */
    public record Rules(DiskThresholds thresholds, boolean isDefault) {
        public static final Rules CONFIGURED = new Rules(DiskThresholds.DEFAULT, false);

        public DiskShare apply(long usedBytes, long freeBytes, long capacityBytes) {
            long spare = freeBytes - DiskReserve.STANDARD.above(thresholds).reservedOf(capacityBytes);
            long eviction = thresholds.eviction(capacityBytes);
            long margin = DiskReserve.MINIMUM.reservedOf(capacityBytes);
            if (isDefault) {
                spare = Math.min(spare, capacityBytes / 100 * PERCENT - usedBytes);
                spare = Math.min(spare, freeBytes - eviction - DATASTORE_BYTES);
                long imageGc = thresholds.imageGc(capacityBytes);
                // If other data alone is beyond this threshold, giving up the backups would gain nothing.
                if (freeBytes + usedBytes > imageGc) {
                    spare = Math.min(spare, freeBytes - imageGc - capacityBytes / 100 - margin);
                }
            }
            return new DiskShare(usedBytes, spare, freeBytes - eviction - margin);
        }

        /** Returns false if the disk has so much free space that only the share limits the backups. */
        boolean isTight(long freeBytes, long capacityBytes) {
            return apply(capacityBytes / 100 * PERCENT, freeBytes, capacityBytes)
                            .spareBytes()
                    < 0;
        }
    }
}
