package io.kvorum.etcdserver.monitoring;

import io.kvorum.model.linux.ProcessUsage;
import io.kvorum.model.metrics.PrometheusText;

/** The standard Prometheus {@code process_*} metrics. Stateless. */
final class ProcessMetrics {
    private ProcessMetrics() {}

    static void write(PrometheusText text) {
        ProcessUsage.cpuSeconds()
                .ifPresent(value -> text.counter("process_cpu_seconds_total", "CPU time of the whole process.", value));
        ProcessUsage.openFiles()
                .ifPresent(
                        value -> text.gauge("process_open_fds", "File descriptors that the process has open.", value));
        ProcessUsage.maxOpenFiles()
                .ifPresent(
                        value -> text.gauge("process_max_fds", "Limit on the file descriptors of the process.", value));
        ProcessUsage.startTimeSeconds()
                .ifPresent(value ->
                        text.gauge("process_start_time_seconds", "Unix time at which the process started.", value));
        ProcessUsage.virtualBytes()
                .ifPresent(value ->
                        text.gauge("process_virtual_memory_bytes", "Virtual memory of the whole process.", value));
        ProcessUsage.residentBytes()
                .ifPresent(value ->
                        text.gauge("process_resident_memory_bytes", "Resident memory of the whole process.", value));
    }
}
