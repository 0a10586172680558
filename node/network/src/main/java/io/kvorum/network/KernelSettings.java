package io.kvorum.network;

import io.kvorum.model.IpFamily;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the sysctls that pod networking needs and loads their kernel modules. Not thread-safe. */
public final class KernelSettings {
    private static final Logger LOG = LoggerFactory.getLogger(KernelSettings.class);
    private static final Duration DEADLINE = Duration.ofSeconds(20);
    private static final Path SETTINGS = Path.of("/proc/sys");

    /** The minimum size of the conntrack table. A full table drops packets, including those of nodes and probes. */
    private static final int CONNECTIONS = 131_072;

    private static final int CONNECTIONS_PER_CORE = 32_768;

    private enum Wanted {
        EXACTLY,
        /** A minimum: an administrator may have set a higher value. */
        AT_LEAST;

        private boolean isMetBy(String found, String value) {
            return found.equals(value) || (this == AT_LEAST && Long.parseLong(found) > Long.parseLong(value));
        }
    }

    /**
     * One sysctl.
     *
     * @param module provides the setting; empty if the kernel always has it
     */
    private record Setting(String file, Wanted wanted, String value, String module, String without) {
        private Setting(String file, String value, String module, String without) {
            this(file, Wanted.EXACTLY, value, module, without);
        }
    }

    private static final List<Setting> CONNTRACK = List.of(
            new Setting(
                    "net/netfilter/nf_conntrack_tcp_timeout_established",
                    "86400",
                    "nf_conntrack",
                    "idle connections keep the kernel's default timeout"),
            // After a pod resets a connection, a new one from the same client port reuses the entry and goes to the
            // same pod, even if
            // that pod has left the Service. The default of 10 s is longer than the usual drain period.
            new Setting(
                    "net/netfilter/nf_conntrack_tcp_timeout_close",
                    "1",
                    "nf_conntrack",
                    "a few connections may be refused during a rolling update"));

    private static final List<Setting> LOOPBACK = List.of(
            new Setting("net/ipv4/conf/all/route_localnet", "1", "", "node ports are unreachable on 127.0.0.1"));

    private final Path directory;
    private final Consumer<String> loadModule;
    private final List<Setting> settings;
    /** The settings that could not be applied. Each is attempted and logged once. */
    private final Set<Setting> missed = new HashSet<>();

    private KernelSettings(List<Setting> settings, Path directory, Consumer<String> loadModule) {
        this.settings = settings;
        this.directory = directory;
        this.loadModule = loadModule;
    }

    /** The settings for forwarding pod traffic. */
    static KernelSettings forwarding(IpFamily family) {
        return forwarding(family, SETTINGS, Runtime.getRuntime().availableProcessors(), KernelSettings::load);
    }

    static KernelSettings forwarding(IpFamily family, Path directory, int cores, Consumer<String> loadModule) {
        List<Setting> settings = new ArrayList<>(family == IpFamily.IPV6 ? routerAdvertisements(directory) : List.of());
        settings.add(new Setting(
                family.select("net/ipv4/ip_forward", "net/ipv6/conf/all/forwarding"),
                "1",
                "",
                "pods cannot reach anything outside their node"));
        settings.add(new Setting(
                "net/bridge/bridge-nf-call-" + family.select("iptables", "ip6tables"),
                "1",
                "br_netfilter",
                "Services fail and network policies are not enforced between pods on the same node"));
        settings.addAll(CONNTRACK);
        settings.add(connections(cores));
        return new KernelSettings(settings, directory, loadModule);
    }

    /** Forwarding would make the interfaces that accept router advertisements ignore them, and the host would lose its default route. */
    private static List<Setting> routerAdvertisements(Path directory) {
        return Stream.ofNullable(directory.resolve("net/ipv6/conf").toFile().list())
                .flatMap(Stream::of)
                .filter(device -> !device.matches("all|default|lo|(cni|flannel|veth|docker|br-).*"))
                .map(device -> "net/ipv6/conf/" + device)
                .filter(device -> has(directory.resolve(device + "/accept_ra"), "1")
                        && has(directory.resolve(device + "/forwarding"), "0"))
                .map(device -> new Setting(device + "/accept_ra", "2", "", "the host loses its IPv6 default route"))
                .toList();
    }

    private static boolean has(Path file, String value) {
        try {
            return Files.readString(file).strip().equals(value);
        } catch (IOException deleted) {
            return false;
        }
    }

    private static Setting connections(int cores) {
        return new Setting(
                "net/netfilter/nf_conntrack_max",
                Wanted.AT_LEAST,
                Integer.toString(Math.max(CONNECTIONS, CONNECTIONS_PER_CORE * cores)),
                "nf_conntrack",
                "new connections fail when many are open, and the node may appear unreachable");
    }

    /**
     * The setting that routes loopback connections to pods. It would also let other hosts send packets to loopback addresses, so load
     * the rules that drop such packets first.
     */
    public static KernelSettings loopback() {
        return new KernelSettings(LOOPBACK, SETTINGS, KernelSettings::load);
    }

    private static void load(String module) {
        try {
            Command.of(DEADLINE, "modprobe", module).runOrThrow();
        } catch (CommandFailed failure) {
            LOG.atDebug().setCause(failure).log("failed to load a kernel module");
        }
    }

    /** Applies the settings that differ. Each failure is logged once. */
    public void ensure() {
        settings.forEach(this::ensure);
    }

    private void ensure(Setting setting) {
        Path file = directory.resolve(setting.file());
        if (!Files.exists(file) && !setting.module().isEmpty() && !isMissed(setting.module())) {
            loadModule.accept(setting.module());
        }
        try {
            if (!setting.wanted().isMetBy(Files.readString(file).strip(), setting.value())) {
                Files.writeString(file, setting.value());
            }
        } catch (IOException rejected) {
            if (missed.add(setting)) {
                boolean isModuleThere = setting.module().isEmpty() || Files.exists(file);
                String command = "sysctl -w " + setting.file().replace('/', '.') + "=" + setting.value();
                LOG.atWarn()
                        .addKeyValue("remedy", isModuleThere ? command : "modprobe " + setting.module())
                        .addKeyValue("without", setting.without())
                        .log("failed to apply a kernel setting that pods need");
            }
        }
    }

    private boolean isMissed(String module) {
        return missed.stream().anyMatch(setting -> setting.module().equals(module));
    }
}
