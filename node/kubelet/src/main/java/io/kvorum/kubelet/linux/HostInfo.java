package io.kvorum.kubelet.linux;

import io.kvorum.model.linux.CgroupUsage;
import io.kvorum.model.linux.HostResources;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads information about the host from /proc, /sys and /etc. Stateless. */
public final class HostInfo {
    /** The part of the default reservation that Kvorum and containerd do not use at rest. */
    private static final long RESERVE_MARGIN_BYTES = 40L << 20;

    /** The Kubernetes name: amd64 or arm64. */
    public String architecture() {
        String name = System.getProperty("os.arch", "").toLowerCase(Locale.ROOT);
        return switch (name) {
            case "x86_64" -> "amd64";
            case "aarch64" -> "arm64";
            default -> name;
        };
    }

    public String kernelVersion() {
        return read("/proc/sys/kernel/osrelease").orElse("unknown");
    }

    public String osImage() {
        return read("/etc/os-release").stream()
                .flatMap(String::lines)
                .filter(line -> line.startsWith("PRETTY_NAME="))
                .map(line -> line.substring("PRETTY_NAME=".length()).replace("\"", ""))
                .findFirst()
                .orElse("Linux");
    }

    public String machineId() {
        return read("/etc/machine-id").orElse("");
    }

    public String systemUuid() {
        return read("/sys/class/dmi/id/product_uuid").orElseGet(this::machineId);
    }

    /** @param hasSeLinux true if the runtime gives containers SELinux labels */
    public SecurityModules securityModules(boolean hasSeLinux) {
        return new SecurityModules(hasAppArmor(), !hasSeLinux && Files.exists(Path.of("/sys/fs/selinux/enforce")));
    }

    public boolean hasAppArmor() {
        return Files.exists(Path.of("/sys/kernel/security/apparmor"))
                && read("/sys/module/apparmor/parameters/enabled")
                        .filter(text -> text.startsWith("Y"))
                        .isPresent();
    }

    public String bootId() {
        return read("/proc/sys/kernel/random/boot_id").orElse("");
    }

    /** The host's CPUs, even if this process may use fewer. */
    public int processors() {
        return read("/sys/devices/system/cpu/online")
                .map(HostInfo::count)
                .filter(count -> count > 0)
                .orElseGet(() -> Runtime.getRuntime().availableProcessors());
    }

    /** Counts the entries of a list such as {@code 0-3,5}. */
    static int count(String list) {
        int count = 0;
        for (String range : list.split(",")) {
            String[] ends = range.strip().split("-", 2);
            try {
                count += Integer.parseInt(ends[ends.length - 1]) - Integer.parseInt(ends[0]) + 1;
            } catch (NumberFormatException malformed) {
                return 0;
            }
        }
        return count;
    }

    public long memoryBytes() {
        return HostResources.LOCAL.memoryBytes();
    }

    public long memoryAvailableBytes() {
        return HostResources.LOCAL.availableBytes().orElse(0L);
    }

    /** The available memory that eviction uses: the host's, or less if the pods are nearer to the limit of their common cgroup. */
    public long memoryForPods() {
        return allPods()
                .flatMap(pods -> pods.availableBytes().stream())
                .mapToLong(bytes -> bytes + RESERVE_MARGIN_BYTES)
                .reduce(memoryAvailableBytes(), Math::min);
    }

    private static Stream<CgroupUsage> allPods() {
        return Stream.of(CgroupDriver.values())
                .map(driver -> new CgroupUsage(HostResources.LOCAL.cgroups(), driver.path("/kubepods")));
    }

    /** The host's PID limit. */
    public long largestPid() {
        return HostResources.LOCAL.maxTasks();
    }

    /** The processes and threads that are not reserved for Kvorum, containerd with its shims, and the system. */
    public long podPids() {
        return podPidsOf(largestPid());
    }

    private static long podPidsOf(long all) {
        return all - Math.min(all / 2, Math.clamp(all / 5, 300, 4096));
    }

    /** Returns the number of further processes and threads that pods can start, given {@link #largestPid}. */
    public long availablePids(long all) {
        long ofPods = allPods().mapToLong(CgroupUsage::tasks).sum();
        return Math.min(all - processes(), podPidsOf(all) - ofPods);
    }

    /** The number of processes and threads. */
    public long processes() {
        return HostResources.LOCAL.tasks();
    }

    /** The total busy CPU time since boot. */
    public long busyNanos() {
        return read("/proc/stat")
                .map(text -> text.lines().findFirst().orElse("").split("\\s+"))
                .filter(words -> words.length > 8)
                .map(words -> {
                    long ticks = 0;
                    for (int i : new int[] {1, 2, 3, 6, 7, 8}) {
                        ticks += Long.parseLong(words[i]);
                    }
                    return ticks * 10_000_000;
                })
                .orElse(0L);
    }

    /** The time since boot. */
    public Duration uptime() {
        return read("/proc/uptime")
                .map(text -> Duration.ofMillis((long) (1000 * Double.parseDouble(text.split(" ")[0]))))
                .orElse(Duration.ZERO);
    }

    /** The interface of the default route; empty if there is none. */
    public String defaultInterface() {
        return read("/proc/net/route").stream()
                .flatMap(String::lines)
                .map(line -> line.split("\\s+"))
                .filter(words -> words.length > 1 && words[1].equals("00000000"))
                .map(words -> words[0])
                .findFirst()
                .orElse("");
    }

    /**
     * The size of the file system; 0 if the path does not exist. Needs one system call, whereas a FileStore reads the whole mount table.
     */
    public long diskBytes(Path directory) {
        return directory.toFile().getTotalSpace();
    }

    /** The part of the file system that pods may use: all but the 5% at which eviction starts. */
    public long podDiskBytes(Path directory) {
        long bytes = diskBytes(directory);
        return bytes - bytes / 20;
    }

    /** Like {@link #diskBytes}, for the space available to unprivileged users. */
    public long diskAvailableBytes(Path directory) {
        return directory.toFile().getUsableSpace();
    }

    /** Returns the device that holds the directory, such as {@code /dev/sda1}. */
    public String diskDevice(Path directory) {
        try {
            return Files.getFileStore(directory).name();
        } catch (IOException unknown) {
            return "";
        }
    }

    /** Reads a file with a single read call, because some kernel files return data only to the first read. */
    private static Optional<String> read(String file) {
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            byte[] buffer = new byte[4096];
            int length = Math.max(0, in.read(buffer));
            return Optional.of(new String(buffer, 0, length, StandardCharsets.UTF_8).strip());
        } catch (IOException notThere) {
            return Optional.empty();
        }
    }
}
