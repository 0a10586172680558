package io.kvorum.kubelet.server.metrics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the statistics of a v1 or v2 cgroup, with cAdvisor's names. Unavailable values are omitted. Thread-safe. */
final class CgroupReadings {
    private static final double NANO = 1e-9;
    private static final double MICRO = 1e-6;
    /** The kernel's CPU time unit for user space, in seconds. */
    private static final double TICK = 0.01;
    /** A value at or above this threshold means no limit. */
    private static final long BOUNDLESS = 1L << 60;

    private final Path root;
    private final boolean unified;

    CgroupReadings(Path root) {
        this.root = root;
        this.unified = Files.exists(root.resolve("cgroup.controllers"));
    }

    /** @param path such as {@code /kubepods/burstable/podX/Y} */
    SortedMap<String, Double> of(String path) {
        SortedMap<String, Double> found = new TreeMap<>();
        if (unified) {
            ofUnified(path, found);
        } else {
            ofSeparate(path, found);
        }
        Long threads = number(path, "pids", "pids.current");
        put(found, "container_threads", threads, 1);
        put(found, "container_processes", threads, 1);
        put(found, "container_threads_max", number(path, "pids", "pids.max"), 1);
        return found;
    }

    private void ofUnified(String path, SortedMap<String, Double> found) {
        Map<String, Long> cpu = pairs(path, "", "cpu.stat");
        put(found, "container_cpu_usage_seconds_total", cpu.get("usage_usec"), MICRO);
        put(found, "container_cpu_user_seconds_total", cpu.get("user_usec"), MICRO);
        put(found, "container_cpu_system_seconds_total", cpu.get("system_usec"), MICRO);
        put(found, "container_cpu_cfs_throttled_seconds_total", cpu.get("throttled_usec"), MICRO);
        periods(cpu, found);
        Map<String, Long> memory = pairs(path, "", "memory.stat");
        put(found, "container_memory_rss", memory.get("anon"), 1);
        put(found, "container_memory_cache", memory.get("file"), 1);
        put(found, "container_memory_swap", number(path, "", "memory.swap.current"), 1);
        put(found, "container_spec_memory_limit_bytes", limit(number(path, "", "memory.max")), 1);
        usage(number(path, "", "memory.current"), memory.get("inactive_file"), found);
        put(found, "container_memory_max_usage_bytes", number(path, "", "memory.peak"), 1);
        Map<String, Long> events = pairs(path, "", "memory.events");
        put(found, "container_oom_events_total", events.get("oom_kill"), 1);
        put(found, "container_memory_failcnt", events.get("max"), 1);
        put(found, "container_memory_mapped_file", memory.get("file_mapped"), 1);
        put(found, "container_memory_kernel_usage", memory.get("kernel"), 1);
        put(found, "container_memory_total_active_file_bytes", memory.get("active_file"), 1);
        pressure(path, found);
        String[] quota = read(path, "", "cpu.max").strip().split(" ");
        quota(parsed(quota[0]), parsed(quota[quota.length - 1]), found);
    }

    private void ofSeparate(String path, SortedMap<String, Double> found) {
        put(found, "container_cpu_usage_seconds_total", number(path, "cpuacct", "cpuacct.usage"), NANO);
        Map<String, Long> time = pairs(path, "cpuacct", "cpuacct.stat");
        put(found, "container_cpu_user_seconds_total", time.get("user"), TICK);
        put(found, "container_cpu_system_seconds_total", time.get("system"), TICK);
        Map<String, Long> cpu = pairs(path, "cpu", "cpu.stat");
        put(found, "container_cpu_cfs_throttled_seconds_total", cpu.get("throttled_time"), NANO);
        periods(cpu, found);
        Map<String, Long> memory = pairs(path, "memory", "memory.stat");
        put(found, "container_memory_rss", memory.get("total_rss"), 1);
        put(found, "container_memory_cache", memory.get("total_cache"), 1);
        put(found, "container_memory_swap", memory.get("total_swap"), 1);
        put(found, "container_spec_memory_limit_bytes", limit(number(path, "memory", "memory.limit_in_bytes")), 1);
        usage(number(path, "memory", "memory.usage_in_bytes"), memory.get("total_inactive_file"), found);
        put(found, "container_memory_max_usage_bytes", number(path, "memory", "memory.max_usage_in_bytes"), 1);
        put(
                found,
                "container_oom_events_total",
                pairs(path, "memory", "memory.oom_control").get("oom_kill"),
                1);
        put(found, "container_memory_failcnt", number(path, "memory", "memory.failcnt"), 1);
        put(found, "container_memory_mapped_file", memory.get("total_mapped_file"), 1);
        put(found, "container_memory_kernel_usage", number(path, "memory", "memory.kmem.usage_in_bytes"), 1);
        put(found, "container_memory_total_active_file_bytes", memory.get("total_active_file"), 1);
        quota(number(path, "cpu", "cpu.cfs_quota_us"), number(path, "cpu", "cpu.cfs_period_us"), found);
    }

    private void pressure(String path, SortedMap<String, Double> found) {
        for (String resource : List.of("cpu", "io", "memory")) {
            read(path, "", resource + ".pressure")
                    .lines()
                    .forEach(line -> put(
                            found,
                            "container_pressure_%s_%s_seconds_total"
                                    .formatted(resource, line.startsWith("some") ? "waiting" : "stalled"),
                            parsed(line.substring(line.lastIndexOf('=') + 1)),
                            MICRO));
        }
    }

    /** Returns the fields of {@code /stats/summary} that count page faults. */
    SortedMap<String, Double> pageFaults(String path) {
        Map<String, Long> memory = pairs(path, "memory", "memory.stat");
        SortedMap<String, Double> found = new TreeMap<>();
        put(found, "pageFaults", memory.get(unified ? "pgfault" : "total_pgfault"), 1);
        put(found, "majorPageFaults", memory.get(unified ? "pgmajfault" : "total_pgmajfault"), 1);
        return found;
    }

    private static void periods(Map<String, Long> cpu, SortedMap<String, Double> found) {
        put(found, "container_cpu_cfs_periods_total", cpu.get("nr_periods"), 1);
        put(found, "container_cpu_cfs_throttled_periods_total", cpu.get("nr_throttled"), 1);
    }

    private static void quota(@Nullable Long micros, @Nullable Long period, SortedMap<String, Double> found) {
        put(found, "container_spec_cpu_period", period, 1);
        put(found, "container_spec_cpu_quota", micros != null && micros > 0 ? micros : null, 1);
    }

    private static void usage(@Nullable Long used, @Nullable Long inactive, SortedMap<String, Double> found) {
        put(found, "container_memory_usage_bytes", used, 1);
        put(found, "container_memory_total_inactive_file_bytes", inactive, 1);
        if (used != null) {
            long idle = inactive == null ? 0 : inactive;
            put(found, "container_memory_working_set_bytes", Math.max(0, used - idle), 1);
        }
    }

    /** Zero for no limit, as in cAdvisor. */
    private static @Nullable Long limit(@Nullable Long bytes) {
        return bytes != null && bytes > BOUNDLESS ? Long.valueOf(0) : bytes;
    }

    private static void put(SortedMap<String, Double> found, String name, @Nullable Long value, double unit) {
        if (value != null) {
            found.put(name, value * unit);
        }
    }

    /** The cgroup's I/O statistics, by disk. */
    List<DiskReadings> disks(String path) {
        return unified
                ? DiskReadings.ofUnified(read(path, "", "io.stat"))
                : DiskReadings.ofSeparate(
                        read(path, "blkio", "blkio.throttle.io_service_bytes"),
                        read(path, "blkio", "blkio.throttle.io_serviced"));
    }

    /** Returns any process in the cgroup, through which its network can be found. */
    Optional<String> anyProcess(String path) {
        return read(path, "memory", "cgroup.procs").lines().findFirst();
    }

    private @Nullable Long number(String path, String controller, String file) {
        String text = read(path, controller, file).strip();
        return text.equals("max") ? Long.valueOf(0) : parsed(text);
    }

    private static @Nullable Long parsed(String text) {
        try {
            return Long.valueOf(text);
        } catch (NumberFormatException notThere) {
            return null;
        }
    }

    private Map<String, Long> pairs(String path, String controller, String file) {
        Map<String, Long> pairs = new HashMap<>();
        for (String line : read(path, controller, file).lines().toList()) {
            List<String> words = List.of(line.split(" "));
            Long value = words.size() == 2 ? parsed(words.getLast()) : null;
            if (value != null) {
                pairs.put(words.getFirst(), value);
            }
        }
        return pairs;
    }

    private String read(String path, String controller, String file) {
        Path hierarchy = unified ? root : root.resolve(controller);
        try {
            return Files.readString(hierarchy.resolve(path.substring(1)).resolve(file));
        } catch (IOException notThere) {
            return "";
        }
    }
}
