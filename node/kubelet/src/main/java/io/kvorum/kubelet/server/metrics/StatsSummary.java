package io.kvorum.kubelet.server.metrics;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.ObjectKey;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.runtime.Container;
import io.kvorum.cri.runtime.FilesystemUsage;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.csi.VolumeStatistics;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.kubelet.pod.runtime.RunningContainer;
import io.kvorum.model.linux.FileSystemUsage;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The body of {@code /stats/summary}: the resource usage of the node, pods and containers. Thread-safe. */
public final class StatsSummary {
    private static final String NODE = "";

    private final CriClient cri;
    private final Supplier<List<Pod>> pods;
    private final String nodeName;
    private final NodePaths paths;
    private final VolumeMetrics volumes;
    private final CgroupDriver driver;
    private final HostInfo machine = new HostInfo();
    private final CgroupReadings cgroups = new CgroupReadings(Path.of("/sys/fs/cgroup"));
    private final CpuUsage processors = new CpuUsage();

    public StatsSummary(
            CriClient cri, Supplier<List<Pod>> pods, VolumeMetrics volumes, KubeletConfig config, CgroupDriver driver) {
        this.driver = driver;
        this.cri = cri;
        this.pods = pods;
        this.volumes = volumes;
        this.nodeName = config.identity().name();
        this.paths = config.paths();
    }

    public ObjectNode at(Instant now) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        node(root.putObject("node"), now);
        ArrayNode list = root.putArray("pods");
        List<Pod> present = pods.get();
        ContainerCgroups places = new ContainerCgroups(cgroups, driver, present);
        SortedMap<ObjectKey, VolumeStatistics> full = volumes.measure();
        Map<String, ObjectNode> known = new HashMap<>();
        Set<String> measured = new HashSet<>(Set.of(NODE));
        for (RunningContainer running : RunningContainer.list(cri)) {
            PodRef ref = running.pod();
            Container container = running.container();
            String cgroup = places.of(ref, container.getId());
            Instant start = Instant.ofEpochSecond(0, container.getCreatedAt());
            ObjectNode pod = known.computeIfAbsent(ref.uid(), uid -> {
                String parent = cgroup.substring(0, Math.max(1, cgroup.lastIndexOf('/')));
                measured.add(parent);
                return pod(list.addObject(), ref, parent, start, now)
                        .setAll(network(places.network(ref, cgroup), "eth0", now));
            });
            measured.add(cgroup);
            ObjectNode entry = pod.withArrayProperty("containers").addObject();
            entry.put("name", container.getMetadata().getName()).put("startTime", start.toString());
            use(entry, cgroup, start, now);
            disk(entry.putObject("rootfs"), running.stats().getWritableLayer(), now);
            logs(entry.putObject("logs"), ref, container, now);
            ObjectNode storage = pod.withObjectProperty("ephemeral-storage");
            long bytes = storage.path("usedBytes").asLong(0)
                    + entry.at("/rootfs/usedBytes").asLong()
                    + entry.at("/logs/usedBytes").asLong();
            long files = storage.path("inodesUsed").asLong(0)
                    + entry.at("/rootfs/inodesUsed").asLong()
                    + entry.at("/logs/inodesUsed").asLong();
            storage.setAll(entry.withObjectProperty("logs")
                    .deepCopy()
                    .put("usedBytes", bytes)
                    .put("inodesUsed", files));
        }
        processors.keep(measured);
        for (Pod pod : present) {
            @Nullable ObjectNode entry = known.get(pod.getMetadata().getUid());
            if (entry != null) {
                entry.set("volume", VolumeSummary.of(pod, full, now));
            }
        }
        return root;
    }

    private void node(ObjectNode node, Instant now) {
        Duration uptime = machine.uptime();
        node.put("nodeName", nodeName).put("startTime", now.minus(uptime).toString());
        processor(node, NODE, machine.busyNanos(), uptime, now);
        long used = machine.memoryBytes() - machine.memoryAvailableBytes();
        ObjectNode memory = node.putObject("memory")
                .put("time", now.toString())
                .put("availableBytes", machine.memoryAvailableBytes())
                .put("usageBytes", used)
                .put("workingSetBytes", used);
        put(memory, "rssBytes", cgroups.of("/").get("container_memory_rss"));
        cgroups.pageFaults("/").forEach((name, count) -> put(memory, name, count));
        List<NetworkReadings> interfaces = ContainerCgroups.network(Path.of("/proc/self/net/dev")).stream()
                .filter(each -> !each.device().startsWith("veth")) // Each belongs to a pod, which reports it itself.
                .toList();
        node.setAll(network(interfaces, machine.defaultInterface(), now));
        fileSystem(node.putObject("fs"), paths.kubelet(), now);
        ObjectNode runtime = node.putObject("runtime");
        ObjectNode images = runtime.putObject("imageFs");
        fileSystem(images, paths.containerdRoot(), now);
        cri.imageFilesystems().stream()
                .findFirst()
                .ifPresent(usage -> images.put("usedBytes", usage.getUsedBytes().getValue())
                        .put("inodesUsed", usage.getInodesUsed().getValue()));
        runtime.set("containerFs", images);
        node.putObject("rlimit")
                .put("time", now.toString())
                .put("maxpid", machine.largestPid())
                .put("curproc", machine.processes());
    }

    private ObjectNode pod(ObjectNode pod, PodRef ref, String cgroup, Instant start, Instant now) {
        pod.putObject("podRef")
                .put("name", ref.name())
                .put("namespace", ref.namespace())
                .put("uid", ref.uid());
        pod.put("startTime", start.toString()).putArray("containers");
        use(pod, cgroup, start, now);
        return pod;
    }

    /** Values that the kernel does not report are omitted. */
    private void use(ObjectNode entry, String cgroup, Instant start, Instant now) {
        SortedMap<String, Double> readings = cgroups.of(cgroup);
        @Nullable Double seconds = readings.get("container_cpu_usage_seconds_total");
        if (seconds != null) {
            processor(entry, cgroup, Math.round(seconds * 1e9), Duration.between(start, now), now);
        }
        ObjectNode memory = entry.putObject("memory").put("time", now.toString());
        put(memory, "usageBytes", readings.get("container_memory_usage_bytes"));
        put(memory, "workingSetBytes", readings.get("container_memory_working_set_bytes"));
        put(memory, "rssBytes", readings.get("container_memory_rss"));
        cgroups.pageFaults(cgroup).forEach((name, count) -> put(memory, name, count));
        long limit =
                readings.getOrDefault("container_spec_memory_limit_bytes", 0.0).longValue();
        if (limit > 0) {
            memory.put(
                    "availableBytes",
                    Math.max(0, limit - memory.path("workingSetBytes").asLong(0)));
        }
        put(
                entry.putObject("swap").put("time", now.toString()),
                "swapUsageBytes",
                readings.get("container_memory_swap"));
        if (entry.has("podRef")) {
            put(entry.putObject("process_stats"), "process_count", readings.get("container_processes"));
        }
    }

    private static void put(ObjectNode target, String name, @Nullable Double value) {
        if (value != null) {
            target.put(name, value.longValue());
        }
    }

    private void processor(ObjectNode entry, String what, long usedNanos, Duration age, Instant now) {
        entry.putObject("cpu")
                .put("time", now.toString())
                .put("usageNanoCores", processors.nanoCores(what, usedNanos, age, System.nanoTime()))
                .put("usageCoreNanoSeconds", usedNanos);
    }

    /**
     * @return an object that is empty or has the field {@code network}: the statistics of the main interface, then those of each
     *     interface
     */
    private static ObjectNode network(List<NetworkReadings> interfaces, String main, Instant now) {
        ObjectNode holder = JsonNodeFactory.instance.objectNode();
        if (interfaces.isEmpty()) {
            return holder;
        }
        ObjectNode network = holder.putObject("network").put("time", now.toString());
        interfaces.stream().filter(each -> each.device().equals(main)).forEach(each -> traffic(network, each));
        ArrayNode list = network.putArray("interfaces");
        interfaces.forEach(each -> traffic(list.addObject(), each));
        return holder;
    }

    private static void traffic(ObjectNode target, NetworkReadings readings) {
        target.put("name", readings.device());
        put(target, "rxBytes", readings.values().get("container_network_receive_bytes_total"));
        put(target, "rxErrors", readings.values().get("container_network_receive_errors_total"));
        put(target, "txBytes", readings.values().get("container_network_transmit_bytes_total"));
        put(target, "txErrors", readings.values().get("container_network_transmit_errors_total"));
    }

    private void fileSystem(ObjectNode target, Path directory, Instant now) {
        long capacity = machine.diskBytes(directory);
        long available = machine.diskAvailableBytes(directory);
        target.put("time", now.toString())
                .put("availableBytes", available)
                .put("capacityBytes", capacity)
                .put("usedBytes", capacity - available);
        FileSystemUsage.of(directory)
                .ifPresent(usage -> target.put("inodes", usage.totalInodes())
                        .put("inodesFree", usage.freeInodes())
                        .put("inodesUsed", usage.totalInodes() - usage.freeInodes()));
    }

    private void logs(ObjectNode target, PodRef pod, Container container, Instant now) {
        fileSystem(target, paths.podLogs(), now);
        File[] files = paths.podLogs()
                .resolve(
                        String.join("_", pod.namespace(), pod.name(), pod.uid()),
                        container.getMetadata().getName())
                .toFile()
                .listFiles();
        target.put(
                "usedBytes",
                Stream.ofNullable(files)
                        .flatMap(Stream::of)
                        .mapToLong(File::length)
                        .sum());
        target.put("inodesUsed", files == null ? 0 : files.length);
    }

    private void disk(ObjectNode target, FilesystemUsage written, Instant now) {
        fileSystem(target, paths.containerdRoot(), now);
        target.put("usedBytes", written.getUsedBytes().getValue());
        target.put("inodesUsed", written.getInodesUsed().getValue());
    }
}
