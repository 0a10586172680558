package io.kvorum.status.rule;

import java.time.Duration;

/** The limits beyond which a host's resources are a problem. Stateless. */
public final class HostLimits {
    public static final long MIB = 1 << 20;
    public static final long MIN_MEMORY_BYTES = 256 * MIB;
    public static final Duration SLOW_FSYNC = Duration.ofMillis(10);
    /** Can cause leader elections. */
    public static final Duration VERY_SLOW_FSYNC = Duration.ofMillis(100);

    public static final Duration CLOCK_SKEW = Duration.ofSeconds(1);
    private static final Duration LARGE_CLOCK_SKEW = Duration.ofSeconds(30);

    private HostLimits() {}

    /** The kubelet evicts pods at half of this share. */
    public static boolean isDiskLow(long freeBytes, long totalBytes) {
        return freeBytes < Math.max(1024 * MIB, totalBytes / 10);
    }

    public static boolean areInodesLow(long free, long total) {
        return free < total / 10;
    }

    public static boolean isSkewed(Duration ahead) {
        return ahead.abs().compareTo(CLOCK_SKEW) > 0;
    }

    /** A smaller skew needs no action today. */
    public static boolean isSkewLarge(Duration ahead) {
        return ahead.abs().compareTo(LARGE_CLOCK_SKEW) > 0;
    }

    /** Returns, for example, {@code 40 s behind}. */
    public static String describeSkew(Duration ahead) {
        return "%d s %s"
                .formatted(Math.round(ahead.abs().toMillis() / 1000.0), ahead.isNegative() ? "behind" : "ahead of");
    }
}
