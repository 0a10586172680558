package io.kvorum.kubelet.cgroup;

import io.kvorum.kubelet.config.IsolationSettings;
import io.kvorum.kubelet.config.ReservedResources;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.linux.Cgroups;
import io.kvorum.kubelet.linux.SystemdSlices;
import io.kvorum.kubelet.meter.KubeletMeters;
import io.kvorum.kubelet.meter.RuntimeCallMeters;
import io.kvorum.process.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A directory in place of cgroup v2, on a host with 2 CPUs, 2 GiB and 64 MiB of huge pages, and a systemd that records calls. */
public final class CgroupFixture {
    private static final NodeCapacity CAPACITY = new NodeCapacity(
            2000, 2L << 30, 32_768, new TreeMap<>(Map.of("hugepages-2Mi", 65_536L, "hugepages-1Gi", 0L)));
    private static final List<String> FILES = List.of(
            "cpu.weight",
            "cpu.max",
            "memory.oom.group",
            "memory.max",
            "pids.max",
            "hugetlb.2MB.max",
            "hugetlb.2MB.rsvd.max",
            "hugetlb.1GB.max");

    final List<String> systemdCalls = new ArrayList<>();
    final List<String> rejectedMethods = new ArrayList<>();
    private final Path root;
    private final CgroupManager manager;
    private QosCgroups classes;

    public CgroupFixture(Path root, CgroupDriver driver) throws IOException {
        this.root = Files.createDirectories(root);
        Files.writeString(root.resolve("cgroup.controllers"), "cpu memory pids hugetlb\n");
        Files.writeString(root.resolve("cgroup.subtree_control"), "cpu memory pids hugetlb\n");
        this.manager = new CgroupManager(
                driver,
                new Cgroups(root),
                new SystemdSlices(this::call),
                KubeletMeters.create(new RuntimeCallMeters()).cgroupOperations());
        this.classes = classes(ReservedResources.NOTHING);
    }

    private Command.Outcome call(Command command) {
        List<String> words = command.words();
        List<String> call = words.subList(words.indexOf("org.freedesktop.systemd1.Manager") + 1, words.size());
        systemdCalls.add(String.join(" ", call));
        return rejectedMethods.contains(call.getFirst())
                ? new Command.Outcome(1, "", "rejected")
                : new Command.Outcome(0, "", "");
    }

    QosCgroups classes(ReservedResources reserved) {
        classes = new QosCgroups(manager, reserved, () -> CAPACITY);
        return classes;
    }

    public PodCgroups pods(IsolationSettings settings) {
        return pods(settings, new CpuManager.None(true));
    }

    PodCgroups pods(IsolationSettings settings, CpuManager cpus) {
        return new PodCgroups(manager, classes, cpus, settings, CAPACITY);
    }

    /** Creates the files that the kernel would create with these cgroups. */
    void provide(String... paths) throws IOException {
        for (String path : paths) {
            Path directory = Files.createDirectories(root.resolve(path));
            for (String file : FILES) {
                Files.writeString(directory.resolve(file), "unset");
            }
        }
    }

    String read(String file) throws IOException {
        return Files.readString(root.resolve(file));
    }
}
