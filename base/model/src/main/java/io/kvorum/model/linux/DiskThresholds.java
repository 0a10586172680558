package io.kvorum.model.linux;

/**
 * The free space below which a node's kubelet acts.
 *
 * @param evictionBytes the highest hard or soft eviction threshold that is set in bytes
 * @param evictionShare the highest one that is set as a part of the capacity
 * @param imageGcShare the free part of the capacity below which unused images are deleted; 0 if they never are
 */
public record DiskThresholds(long evictionBytes, double evictionShare, double imageGcShare) {
    public static final DiskThresholds DEFAULT = new DiskThresholds(0, 0.05, 0.15);

    /** Never returns less than the default, which the datastore relies on too. */
    public long eviction(long capacityBytes) {
        return Math.max(evictionBytes, (long) (Math.max(evictionShare, DEFAULT.evictionShare) * capacityBytes));
    }

    public long imageGc(long capacityBytes) {
        return (long) (imageGcShare * capacityBytes);
    }
}
