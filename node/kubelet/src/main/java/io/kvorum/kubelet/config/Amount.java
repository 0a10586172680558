package io.kvorum.kubelet.config;

/** A number of bytes, inodes or processes, or a percentage of the capacity. */
public record Amount(long count, double share) {
    public static final Amount NONE = new Amount(0, 0);

    public static Amount of(long count) {
        return new Amount(count, 0);
    }

    public static Amount percent(double percent) {
        return new Amount(0, percent / 100);
    }

    public long in(long capacity) {
        return count + (long) (share * capacity);
    }
}
