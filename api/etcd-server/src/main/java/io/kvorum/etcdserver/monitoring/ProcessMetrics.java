package io.kvorum.etcdserver.monitoring;

import com.sun.management.UnixOperatingSystemMXBean;
import io.kvorum.etcdserver.backend.MetricsText;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/** The standard Prometheus {@code process_*} metrics. Stateless. */
final class ProcessMetrics {
    private static final Path MEMORY = Path.of("/proc/self/statm");
    private static final int PAGE_BYTES = 4096;

    private ProcessMetrics() {}

    static void write(MetricsText text) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            text.counter(
                    "process_cpu_seconds_total", "CPU time of the whole process.", system.getProcessCpuTime() / 1e9);
            text.gauge(
                    "process_open_fds",
                    "File descriptors that the process has open.",
                    system.getOpenFileDescriptorCount());
            text.gauge(
                    "process_max_fds",
                    "Limit on the file descriptors of the process.",
                    system.getMaxFileDescriptorCount());
        }
        text.gauge(
                "process_start_time_seconds",
                "Unix time at which the process started.",
                ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3);
        try {
            String[] pages = Files.readString(MEMORY).split(" ", 3);
            text.gauge(
                    "process_virtual_memory_bytes",
                    "Virtual memory of the whole process.",
                    Long.parseLong(pages[0]) * PAGE_BYTES);
            text.gauge(
                    "process_resident_memory_bytes",
                    "Resident memory of the whole process.",
                    Long.parseLong(pages[1]) * PAGE_BYTES);
        } catch (IOException | NumberFormatException e) {
            // Not Linux: omit these two.
        }
    }
}
