package io.kvorum.kubelet.server.metrics;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.runtime.Container;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.kubelet.pod.runtime.RunningContainer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The samples of {@code /metrics/cadvisor} that Kubernetes dashboards use. Thread-safe. */
public final class ContainerMetrics {

    private static final String CPU_USAGE = "container_cpu_usage_seconds_total";

    private final CriClient cri;
    private final Path rootDirectory;
    private final CgroupDriver driver;
    private final Supplier<List<Pod>> pods;
    private final CgroupReadings cgroups = new CgroupReadings(Path.of("/sys/fs/cgroup"));
    private final HostInfo machine = new HostInfo();

    public ContainerMetrics(CriClient cri, Supplier<List<Pod>> pods, CgroupDriver driver, Path rootDirectory) {
        this.rootDirectory = rootDirectory;
        this.driver = driver;
        this.cri = cri;
        this.pods = pods;
    }

    public String text(Instant now) {
        MetricsText text = new MetricsText();
        machine(text);
        ContainerCgroups places = new ContainerCgroups(cgroups, driver, pods.get());
        Map<String, String> devices = devices();
        Set<String> networks = new HashSet<>();
        for (RunningContainer running : RunningContainer.list(cri)) {
            PodRef ref = running.pod();
            Container container = running.container();
            String cgroup = places.of(ref, container.getId());
            SortedMap<String, String> labels = labels(ref, container, cgroup);
            addCgroup(cgroup, labels, text);
            for (DiskReadings disk : cgroups.disks(cgroup)) {
                SortedMap<String, String> ofDisk = new TreeMap<>(labels);
                ofDisk.put("device", devices.getOrDefault(disk.device(), disk.device()));
                disk.values().forEach((name, value) -> text.add(name, ofDisk, value));
            }
            text.add("container_last_seen", labels, now.getEpochSecond());
            text.add("container_start_time_seconds", labels, container.getCreatedAt() / 1e9);
            text.add("container_fs_usage_bytes", labels, running.layerBytes());
            if (networks.add(ref.uid())) {
                SortedMap<String, String> ofPod = ofPod(ref);
                String podCgroup = cgroup.substring(0, Math.max(1, cgroup.lastIndexOf('/')));
                ofPod.put("id", podCgroup);
                if (!podCgroup.equals("/")) {
                    addCgroup(podCgroup, ofPod, text);
                }
                // Upstream attributes the network to the sandbox, which has an image and a name, but no container
                // label.
                ofPod.putAll(Map.of("image", "pause", "name", container.getPodSandboxId()));
                network(places.network(ref, cgroup), ofPod, text);
            }
        }
        return text.toString();
    }

    private void addCgroup(String cgroup, SortedMap<String, String> labels, MetricsText text) {
        cgroups.of(cgroup)
                .forEach((name, value) -> text.add(name, name.equals(CPU_USAGE) ? ofAllCpus(labels) : labels, value));
    }

    private static SortedMap<String, String> ofAllCpus(SortedMap<String, String> labels) {
        SortedMap<String, String> all = new TreeMap<>(labels);
        all.put("cpu", "total");
        return all;
    }

    /** Adds the samples of the root cgroup, which cluster dashboards sum. */
    private void machine(MetricsText text) {
        SortedMap<String, String> root = new TreeMap<>(Map.of("id", "/"));
        long usedBytes = machine.memoryBytes() - machine.memoryAvailableBytes();
        text.add("machine_cpu_cores", new TreeMap<>(), machine.processors())
                .add("machine_memory_bytes", new TreeMap<>(), machine.memoryBytes())
                .add(CPU_USAGE, ofAllCpus(root), machine.busyNanos() / 1e9)
                .add("container_memory_usage_bytes", root, usedBytes)
                .add("container_memory_working_set_bytes", root, usedBytes);
        SortedMap<String, String> disk = new TreeMap<>(root);
        disk.put("device", machine.diskDevice(rootDirectory));
        long diskBytes = machine.diskBytes(rootDirectory);
        text.add("container_fs_limit_bytes", disk, diskBytes)
                .add("container_fs_usage_bytes", disk, diskBytes - machine.diskAvailableBytes(rootDirectory));
    }

    private static Map<String, String> devices() {
        try {
            return DiskReadings.devices(Files.readString(Path.of("/proc/partitions")));
        } catch (IOException unknown) {
            return Map.of();
        }
    }

    private static SortedMap<String, String> labels(PodRef ref, Container container, String cgroup) {
        SortedMap<String, String> labels = ofPod(ref);
        labels.put("container", container.getMetadata().getName());
        labels.put("id", cgroup);
        labels.put("image", container.getImage().getImage());
        labels.put("name", container.getId());
        return labels;
    }

    private static SortedMap<String, String> ofPod(PodRef ref) {
        return new TreeMap<>(Map.of("namespace", ref.namespace(), "pod", ref.name()));
    }

    private static void network(List<NetworkReadings> interfaces, SortedMap<String, String> sandbox, MetricsText text) {
        for (NetworkReadings each : interfaces) {
            SortedMap<String, String> labels = new TreeMap<>(sandbox);
            labels.put("interface", each.device());
            each.values().forEach((name, value) -> text.add(name, labels, value));
        }
    }
}
