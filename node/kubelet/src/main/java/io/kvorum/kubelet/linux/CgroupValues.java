package io.kvorum.kubelet.linux;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The weight and the limits of a cgroup, converted from Kubernetes' amounts as upstream does. A limit of zero means no limit.
 *
 * @param hugePageLimitBytes by the kernel's name of the page size, such as {@code 2MB}; here zero allows no pages
 */
public record CgroupValues(
        long cpuShares,
        long cpuQuotaMicros,
        long cpuPeriodMicros,
        long memoryLimitBytes,
        long pidsLimit,
        SortedMap<String, Long> hugePageLimitBytes) {
    public static final long PERIOD_MICROS = 100_000;
    private static final long FEWEST_SHARES = 2;
    private static final long MAX_SHARES = 262_144;
    private static final long SHORTEST_QUOTA_MICROS = 1_000;

    public CgroupValues {
        hugePageLimitBytes = Collections.unmodifiableSortedMap(new TreeMap<>(hugePageLimitBytes));
    }

    /** Converts a CPU request and limit in millicores and a memory limit in bytes. */
    public static CgroupValues of(long cpuRequestMilli, long cpuLimitMilli, long memoryLimitBytes) {
        return new CgroupValues(
                shares(cpuRequestMilli), quota(cpuLimitMilli), PERIOD_MICROS, memoryLimitBytes, 0, new TreeMap<>());
    }

    public CgroupValues withLimits(long pids, SortedMap<String, Long> hugePageBytes) {
        return new CgroupValues(cpuShares, cpuQuotaMicros, cpuPeriodMicros, memoryLimitBytes, pids, hugePageBytes);
    }

    public static long shares(long milliCpu) {
        return Math.clamp(milliCpu * 1024 / 1000, FEWEST_SHARES, MAX_SHARES);
    }

    public static long quota(long milliCpu) {
        return milliCpu == 0 ? 0 : Math.max(SHORTEST_QUOTA_MICROS, milliCpu * PERIOD_MICROS / 1000);
    }

    /** The cgroup v2 equivalent of CPU shares. */
    public long cpuWeight() {
        return 1 + (cpuShares - 2) * 9999 / 262_142;
    }
}
