package io.kvorum.kubelet.server.metrics;

import io.kvorum.model.metrics.PrometheusText;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The type and help text of each metric of the kubelet and the service proxy. Immutable. */
final class MetricCatalog {
    private record Family(String name, String type, String help) {}

    private static final Map<String, Family> FAMILIES = Stream.of(
                    kubelet(), volumes(), proxy(), process(), node(), containers(), containerIo())
            .flatMap(List::stream)
            .collect(Collectors.toUnmodifiableMap(Family::name, family -> family));

    private MetricCatalog() {}

    /** Declares the type and help text of a metric, if it is listed here. */
    static void declare(String name, PrometheusText text) {
        Family family = FAMILIES.get(name);
        if (family != null) {
            text.family(name, family.help(), family.type());
        }
    }

    private static List<Family> kubelet() {
        return List.of(
                gauge("kubelet_node_name", "Name of this node, in the label."),
                gauge("kubernetes_build_info", "Kubernetes version, in the label."),
                gauge("kubelet_running_containers", "Containers in the runtime, by state."),
                gauge("kubelet_running_pods", "Pods with a running container."),
                counter("kubelet_runtime_operations_total", "Calls to the container runtime."),
                counter("kubelet_runtime_operations_errors_total", "Calls to the container runtime that failed."),
                histogram("kubelet_runtime_operations_duration_seconds", "Duration of calls to the container runtime."),
                histogram(
                        "kubelet_pod_start_duration_seconds",
                        "Time from the kubelet first seeing a pod to its phase Running."),
                histogram("kubelet_pod_worker_duration_seconds", "Duration of one sync of a pod."),
                histogram("kubelet_pleg_relist_duration_seconds", "Time taken to list all sandboxes and containers."),
                histogram(
                        "kubelet_pleg_relist_interval_seconds",
                        "Time between two listings of all sandboxes and containers, normally 10 s."),
                histogram(
                        "kubelet_cgroup_manager_duration_seconds", "Time taken to create, update or remove a cgroup."),
                counter("kubelet_evictions", "Pods that this kubelet evicted, by signal."),
                gauge(
                        "kubelet_certificate_manager_client_ttl_seconds",
                        "Remaining lifetime of the kubelet's client certificate."),
                gauge(
                        "kubelet_certificate_manager_server_ttl_seconds",
                        "Remaining lifetime of the kubelet's serving certificate."),
                counter(
                        "kubelet_certificate_manager_client_expiration_renew_errors",
                        "Failed attempts to renew the kubelet's client certificate."),
                counter(
                        "kubelet_server_expiration_renew_errors",
                        "Failed attempts to renew the kubelet's serving certificate."),
                gauge(
                        "kvorum_background_tasks",
                        "Background tasks of the process, by name and state: healthy, retrying, failed or hung."),
                counter(
                        "kvorum_background_task_wakeups_total",
                        "Times that the background tasks of a name started a run or continued after waiting for work."),
                counter(
                        "kvorum_background_task_busy_seconds_total",
                        "Elapsed time of the runs of the background tasks of a name, without their waits for work."),
                gauge("kvorum_node_answers", "1 if another node with Service endpoints responds to this node."),
                counter("prober_probe_total", "Probes run, by container, type and result."));
    }

    private static List<Family> volumes() {
        return List.of(
                histogram(
                        "storage_operation_duration_seconds",
                        "Duration of volume mounts and unmounts. Volumes that are unmounted together report the same duration."),
                gauge(
                        "volume_manager_total_volumes",
                        "Volumes that pods need (desired state) and that are mounted (actual state)."),
                gauge("kubelet_volume_stats_capacity_bytes", "Size of a claim's volume."),
                gauge("kubelet_volume_stats_used_bytes", "Space used on a claim's volume."),
                gauge("kubelet_volume_stats_available_bytes", "Space available on a claim's volume."),
                gauge("kubelet_volume_stats_inodes", "Inodes of a claim's volume."),
                gauge("kubelet_volume_stats_inodes_free", "Free inodes of a claim's volume."),
                gauge("kubelet_volume_stats_inodes_used", "Used inodes of a claim's volume."));
    }

    private static List<Family> proxy() {
        return List.of(
                histogram("kubeproxy_sync_proxy_rules_duration_seconds", "Duration of one sync of the Service rules."),
                histogram(
                        "kubeproxy_network_programming_duration_seconds",
                        "Time from a change of a pod or Service to the update of this node's rules."),
                gauge(
                        "kubeproxy_sync_proxy_rules_last_timestamp_seconds",
                        "Unix time of the last successful sync of the Service rules."),
                counter(
                        "kubeproxy_sync_proxy_rules_nftables_sync_failures_total",
                        "Syncs of the Service rules that failed."));
    }

    private static List<Family> process() {
        return List.of(
                counter("rest_client_requests_total", "Requests to the API server, by method and status code."),
                histogram("rest_client_request_duration_seconds", "Duration of requests to the API server."),
                gauge("process_start_time_seconds", "Unix time at which the process started."),
                counter("process_cpu_seconds_total", "CPU time of the whole process."),
                gauge("process_resident_memory_bytes", "Resident memory of the whole process."));
    }

    private static List<Family> node() {
        return List.of(
                gauge("machine_cpu_cores", "Logical CPUs of the host."),
                gauge("machine_memory_bytes", "Memory of the host."),
                counter("node_cpu_usage_seconds_total", "CPU time used on the node."),
                gauge("node_memory_working_set_bytes", "Memory in use on the node."),
                counter("pod_cpu_usage_seconds_total", "CPU time of a pod's containers."),
                gauge("pod_memory_working_set_bytes", "Working set of a pod's containers."),
                gauge("kubernetes_healthcheck", "Whether the health check passed at the time of this scrape."),
                gauge(
                        "resource_scrape_error",
                        "Always 0: if the runtime does not respond, the request fails instead."));
    }

    private static List<Family> containers() {
        return List.of(
                gauge("container_start_time_seconds", "Unix time at which the container was created."),
                gauge("container_threads", "Threads in the container."),
                gauge("container_last_seen", "Unix time of this scrape."),
                gauge("container_processes", "Processes and threads in the container."),
                counter("container_cpu_usage_seconds_total", "CPU time used."),
                counter("container_cpu_user_seconds_total", "CPU time used in user mode."),
                counter("container_cpu_system_seconds_total", "CPU time used in kernel mode."),
                counter("container_cpu_cfs_periods_total", "CPU quota periods in which the container ran."),
                counter(
                        "container_cpu_cfs_throttled_periods_total",
                        "CPU quota periods in which the container was throttled."),
                counter("container_cpu_cfs_throttled_seconds_total", "Time for which the container was throttled."),
                gauge("container_spec_cpu_period", "Length of a CPU quota period, in microseconds."),
                gauge("container_spec_cpu_quota", "CPU time allowed in each period, in microseconds."),
                gauge("container_spec_memory_limit_bytes", "Memory limit; 0 for none."),
                gauge("container_memory_usage_bytes", "Memory in use, including the page cache."),
                gauge("container_memory_max_usage_bytes", "Peak memory use."),
                gauge("container_memory_working_set_bytes", "Memory in use, without inactive file pages."),
                gauge("container_memory_rss", "Anonymous memory, in bytes."),
                gauge("container_memory_cache", "Page cache, in bytes."),
                gauge("container_memory_mapped_file", "Mapped files, in bytes."),
                gauge("container_memory_kernel_usage", "Kernel memory, in bytes."),
                gauge("container_memory_total_active_file_bytes", "Active pages of the page cache."),
                gauge("container_memory_total_inactive_file_bytes", "Inactive pages of the page cache."),
                counter("container_memory_failcnt", "Times that the memory limit was reached."),
                gauge("container_threads_max", "Limit of threads; 0 for none."),
                counter(
                        "container_pressure_cpu_waiting_seconds_total",
                        "Time for which a task waited for a CPU; needs cgroup v2."),
                counter(
                        "container_pressure_cpu_stalled_seconds_total",
                        "Time for which all tasks waited for a CPU; needs cgroup v2."),
                counter(
                        "container_pressure_io_waiting_seconds_total",
                        "Time for which a task waited for I/O; needs cgroup v2."),
                counter(
                        "container_pressure_io_stalled_seconds_total",
                        "Time for which all tasks waited for I/O; needs cgroup v2."),
                counter(
                        "container_pressure_memory_waiting_seconds_total",
                        "Time for which a task waited for memory; needs cgroup v2."),
                counter(
                        "container_pressure_memory_stalled_seconds_total",
                        "Time for which all tasks waited for memory; needs cgroup v2."),
                gauge("container_memory_swap", "Swap in use, in bytes."),
                counter("container_oom_events_total", "Processes killed for lack of memory."));
    }

    private static List<Family> containerIo() {
        return List.of(
                gauge("container_fs_limit_bytes", "Size of the kubelet's file system."),
                gauge(
                        "container_fs_usage_bytes",
                        "Space used by a container's writable layer, or on the kubelet's file system."),
                counter("container_fs_reads_total", "Read operations, by device."),
                counter("container_fs_reads_bytes_total", "Bytes read, by device."),
                counter("container_fs_writes_total", "Write operations, by device."),
                counter("container_fs_writes_bytes_total", "Bytes written, by device."),
                counter("container_network_receive_bytes_total", "Bytes that a pod received."),
                counter("container_network_receive_packets_total", "Packets that a pod received."),
                counter("container_network_receive_errors_total", "Receive errors of a pod's interface."),
                counter(
                        "container_network_receive_packets_dropped_total",
                        "Incoming packets that a pod's interface dropped."),
                counter("container_network_transmit_bytes_total", "Bytes that a pod sent."),
                counter("container_network_transmit_packets_total", "Packets that a pod sent."),
                counter("container_network_transmit_errors_total", "Transmit errors of a pod's interface."),
                counter(
                        "container_network_transmit_packets_dropped_total",
                        "Outgoing packets that a pod's interface dropped."));
    }

    private static Family gauge(String name, String help) {
        return new Family(name, "gauge", help);
    }

    private static Family counter(String name, String help) {
        return new Family(name, "counter", help);
    }

    private static Family histogram(String name, String help) {
        return new Family(name, "histogram", help);
    }
}
