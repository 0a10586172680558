package io.kvorum.apiserver.metrics;

import io.kvorum.model.linux.ProcessUsage;
import java.util.List;

/** The standard Prometheus {@code process_*} metrics, read at each scrape. A value that Linux does not provide is omitted. Stateless. */
public final class ProcessMetrics {
    private ProcessMetrics() {}

    public static void register(MetricFamilies families) {
        families.counter(
                "process_cpu_seconds_total",
                "CPU time that the server's process has used, in seconds.",
                List.of(),
                series -> ProcessUsage.cpuSeconds().ifPresent(series::call));
        families.gauge(
                "process_start_time_seconds",
                "Unix time at which the server's process started.",
                List.of(),
                series -> ProcessUsage.startTimeSeconds().ifPresent(series::call));
        families.gauge(
                "process_resident_memory_bytes",
                "Resident memory of the server's process, in bytes.",
                List.of(),
                series -> ProcessUsage.residentBytes().ifPresent(series::call));
        families.gauge(
                "process_virtual_memory_bytes",
                "Virtual memory of the server's process, in bytes.",
                List.of(),
                series -> ProcessUsage.virtualBytes().ifPresent(series::call));
        families.gauge(
                "process_open_fds",
                "File descriptors that the server's process has open.",
                List.of(),
                series -> ProcessUsage.openFiles().ifPresent(series::call));
        families.gauge(
                "process_max_fds",
                "Limit of open file descriptors of the server's process.",
                List.of(),
                series -> ProcessUsage.maxOpenFiles().ifPresent(series::call));
    }
}
