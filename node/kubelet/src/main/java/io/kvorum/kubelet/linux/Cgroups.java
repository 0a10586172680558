package io.kvorum.kubelet.linux;

import io.kvorum.model.linux.CgroupUsage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cgroup file system: every hierarchy of cgroup v1, or the single one of v2. Thread-safe. */
public final class Cgroups {
    private static final Logger LOG = LoggerFactory.getLogger(Cgroups.class);
    private static final List<String> CONTROLLERS = List.of("cpu", "memory", "pids", "hugetlb");

    private final Path root;
    private final boolean unified;

    public Cgroups() {
        this(Path.of("/sys/fs/cgroup"));
    }

    public Cgroups(Path root) {
        this.root = root;
        this.unified = Files.exists(root.resolve("cgroup.controllers"));
    }

    /** True on cgroup v2. */
    public boolean isUnified() {
        return unified;
    }

    public boolean hasController(String name) {
        return unified ? words(root.resolve("cgroup.controllers")).contains(name) : isMounted(root.resolve(name));
    }

    public boolean exists(String path) {
        return hierarchies().stream().anyMatch(hierarchy -> Files.isDirectory(hierarchy.resolve(path.substring(1))));
    }

    /** True if the cgroup or one below it has a process; always false on cgroup v1. */
    public boolean isPopulated(String path) {
        List<String> events = words(root.resolve(path.substring(1)).resolve("cgroup.events"));
        return Collections.indexOfSubList(events, List.of("populated", "1")) >= 0;
    }

    /** The number of processes that the OOM killer has ended in the cgroup and below it, also in removed ones; always 0 on cgroup v1. */
    public long oomKills(String path) {
        List<String> events = words(file(path, "memory.events"));
        int key = events.indexOf("oom_kill");
        return key < 0 ? 0 : Long.parseLong(events.get(key + 1));
    }

    public CgroupUsage usage(String path) {
        return new CgroupUsage(root, path);
    }

    /** Creates or updates a cgroup. Values for controllers that the kernel lacks are skipped. */
    public void create(String path, CgroupValues values) {
        for (Path hierarchy : hierarchies()) {
            Path directory = hierarchy.resolve(path.substring(1));
            try {
                createDirectories(hierarchy, directory);
            } catch (IOException failure) {
                LOG.atWarn().addKeyValue("cgroup", directory).setCause(failure).log("failed to create a cgroup");
            }
        }
        (unified ? v2Files(values) : v1Files(values)).forEach((file, value) -> write(path, file, value));
    }

    private void createDirectories(Path hierarchy, Path directory) throws IOException {
        boolean isCpuset = !unified && Files.exists(hierarchy.resolve("cpuset.cpus"));
        if (!unified && !isCpuset) {
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(directory);
            }
            return;
        }
        Path parent = hierarchy;
        for (Path name : hierarchy.relativize(directory)) {
            Path level = parent.resolve(name);
            if (!Files.isDirectory(level)) {
                Files.createDirectories(level);
            }
            if (unified) {
                enableControllers(parent);
            } else {
                inheritCpuset(parent, level);
            }
            parent = level;
        }
    }

    /**
     * Enables controllers for the children of a cgroup, one at a time: the kernel rejects a whole write if it names a controller that
     * cannot be enabled.
     */
    private static void enableControllers(Path parent) {
        Path control = parent.resolve("cgroup.subtree_control");
        List<String> wanted = new ArrayList<>(CONTROLLERS);
        wanted.retainAll(words(parent.resolve("cgroup.controllers")));
        wanted.removeAll(words(control));
        for (String controller : wanted) {
            try {
                Files.writeString(control, "+" + controller + "\n", StandardOpenOption.APPEND);
            } catch (IOException failure) {
                LOG.atWarn()
                        .addKeyValue("file", control)
                        .addKeyValue("controller", controller)
                        .addKeyValue("why", failure.getMessage())
                        .log("failed to enable a cgroup controller");
            }
        }
    }

    private static void inheritCpuset(Path parent, Path child) throws IOException {
        for (String name : List.of("cpuset.cpus", "cpuset.mems")) {
            Path own = child.resolve(name);
            if (Files.exists(own) && Files.readString(own).isBlank()) {
                Files.writeString(own, Files.readString(parent.resolve(name)));
            }
        }
    }

    private static List<String> words(Path file) {
        try {
            return List.of(Files.readString(file).strip().split("\\s+"));
        } catch (IOException missing) {
            return List.of();
        }
    }

    /** Returns the value of each cgroup v2 file. Disables swap for pods, which is upstream's default. */
    private static SortedMap<String, String> v2Files(CgroupValues values) {
        SortedMap<String, String> files = new TreeMap<>();
        files.put("cpu.weight", Long.toString(values.cpuWeight()));
        files.put("cpu.max", limit(values.cpuQuotaMicros(), "max") + " " + values.cpuPeriodMicros());
        files.put("memory.max", limit(values.memoryLimitBytes(), "max"));
        files.put("memory.swap.max", "0");
        files.put("pids.max", limit(values.pidsLimit(), "max"));
        putHugePages(files, values, "max");
        return files;
    }

    private static SortedMap<String, String> v1Files(CgroupValues values) {
        SortedMap<String, String> files = new TreeMap<>();
        files.put("cpu.shares", Long.toString(values.cpuShares()));
        files.put("cpu.cfs_period_us", Long.toString(values.cpuPeriodMicros()));
        files.put("cpu.cfs_quota_us", limit(values.cpuQuotaMicros(), "-1"));
        files.put("memory.limit_in_bytes", limit(values.memoryLimitBytes(), "-1"));
        files.put("memory.swappiness", "0");
        files.put("pids.max", limit(values.pidsLimit(), "max"));
        putHugePages(files, values, "limit_in_bytes");
        return files;
    }

    /**
     * Adds the huge page limits for both usage and reservations. With the reservation limit, an mmap that exceeds the limit fails; with
     * the usage limit alone, the process gets SIGBUS later.
     */
    private static void putHugePages(SortedMap<String, String> files, CgroupValues values, String suffix) {
        values.hugePageLimitBytes().forEach((size, bytes) -> {
            files.put("hugetlb.%s.%s".formatted(size, suffix), bytes.toString());
            files.put("hugetlb.%s.rsvd.%s".formatted(size, suffix), bytes.toString());
        });
    }

    private static String limit(long value, String none) {
        return value > 0 ? Long.toString(value) : none;
    }

    /** Does nothing if the cgroup lacks this file. */
    public void write(String path, String file, String value) {
        Path target = file(path, file);
        try {
            if (Files.exists(target)) {
                Files.writeString(target, value);
            }
        } catch (IOException failure) {
            LOG.atWarn()
                    .addKeyValue("file", target)
                    .addKeyValue("value", value)
                    .log("the kernel rejected a cgroup value");
        }
    }

    public void limitMemory(String path, long bytes) {
        write(path, unified ? "memory.max" : "memory.limit_in_bytes", Long.toString(bytes));
    }

    /** True if the kernel enforces this limit on the processes of the cgroup. */
    public boolean hasPidsLimit(String path, long limit) {
        return words(file(path, "pids.max")).equals(List.of(Long.toString(limit)));
    }

    /**
     * Returns the path of a cgroup's file. The file name starts with the name of its controller, which on cgroup v1 is also the name of
     * the hierarchy.
     */
    private Path file(String path, String name) {
        Path hierarchy = unified ? root : root.resolve(name.substring(0, name.indexOf('.')));
        return hierarchy.resolve(path.substring(1)).resolve(name);
    }

    /** Removes a cgroup and its descendants. A cgroup that still contains a process remains, and the next call retries. */
    public void remove(String path) {
        for (Path hierarchy : hierarchies()) {
            Path folder = hierarchy.resolve(path.substring(1));
            // A cgroup without children is removed with its files, which saves listing them.
            if (Files.isDirectory(folder) && !folder.toFile().delete()) {
                try (Stream<Path> below = Files.walk(folder)) {
                    List<Path> directories = below.filter(Files::isDirectory)
                            .sorted(java.util.Comparator.reverseOrder())
                            .toList();
                    for (Path each : directories) {
                        Files.deleteIfExists(each);
                    }
                } catch (IOException | UncheckedIOException busy) { // Some cgroups are removed concurrently.
                    LOG.atDebug().addKeyValue("cgroup", folder).log("failed to remove a cgroup, will retry");
                }
            }
        }
    }

    /** The names of the entries in a cgroup's directory, of all hierarchies. */
    public List<String> entries(String path) {
        return hierarchies().stream()
                .flatMap(hierarchy -> children(hierarchy.resolve(path.substring(1))))
                .distinct()
                .sorted()
                .toList();
    }

    private static Stream<String> children(Path folder) {
        try (Stream<Path> list = Files.list(folder)) {
            return list.map(path -> path.getFileName().toString()).toList().stream();
        } catch (IOException | UncheckedIOException notThere) {
            return Stream.empty();
        }
    }

    private List<Path> hierarchies() {
        if (unified) {
            return List.of(root);
        }
        // Use all hierarchies, because runc creates a pod's cgroup in each. Symbolic links such as cpu are only second
        // names of a hierarchy.
        return children(root)
                .map(root::resolve)
                .filter(hierarchy -> !Files.isSymbolicLink(hierarchy))
                .filter(Cgroups::isMounted)
                .toList();
    }

    /**
     * Returns true if a cgroup hierarchy is mounted in this directory. systemd leaves an empty directory where it could not mount a
     * hierarchy.
     */
    private static boolean isMounted(Path hierarchy) {
        return Files.exists(hierarchy.resolve("cgroup.procs"));
    }
}
