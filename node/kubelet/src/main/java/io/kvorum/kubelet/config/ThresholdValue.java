package io.kvorum.kubelet.config;

/** A number of bytes, inodes or processes, or a percentage of the capacity. */
public record ThresholdValue(long count, double share) {
    public static final ThresholdValue NONE = new ThresholdValue(0, 0);

    public static ThresholdValue of(long count) {
        return new ThresholdValue(count, 0);
    }

    public static ThresholdValue percent(double percent) {
        return new ThresholdValue(0, percent / 100);
    }

    public long in(long capacity) {
        return count + (long) (share * capacity);
    }
}
