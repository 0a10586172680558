package io.kvorum.server.node;

import io.kvorum.kubelet.containerd.ContainerdPrograms;
import io.kvorum.kubelet.containerd.ContainerdUnavailable;
import io.kvorum.kubelet.containerd.NodePrograms;
import io.kvorum.kubelet.containerd.SnapshotterTrial;
import io.kvorum.kubelet.linux.Cgroups;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.network.NftCapabilities;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.process.CommandFailed;
import io.kvorum.server.config.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that a host has what a node needs, and names the fix for each problem. Leaves no change. */
public final class Prerequisites {
    private static final Logger LOG = LoggerFactory.getLogger(Prerequisites.class);

    private record Module(String name, String option) {}

    private static final List<Module> MODULES = List.of(
            new Module("overlay", "OVERLAY_FS"),
            new Module("veth", "VETH"),
            new Module("bridge", "BRIDGE"),
            new Module("br_netfilter", "BRIDGE_NETFILTER"),
            new Module("vxlan", "VXLAN"),
            new Module("nf_tables", "NF_TABLES"),
            new Module("nf_conntrack", "NF_CONNTRACK"));

    public enum Status {
        OK,
        /** The node runs, but a feature may fail. */
        WARNING,
        MISSING
    }

    /** @param detail what was found, or the fix */
    public record Finding(String what, Status status, String detail) {}

    private final Path host;
    private final NodePrograms programs;

    /** @param host the root of the host's file system */
    Prerequisites(Path host, NodePrograms programs) {
        this.host = host;
        this.programs = programs;
    }

    public static List<Finding> ofThisHost(Path dataDir, boolean prefersBundledPrograms) {
        Prerequisites host = new Prerequisites(Path.of("/"), KubeletStartup.programs(prefersBundledPrograms));
        return Stream.of(
                        List.of(user()),
                        host.programs(),
                        host.system(),
                        isRoot() ? host.nftables() : List.<Finding>of())
                .flatMap(List::stream)
                .toList();
    }

    void logProblems(boolean hasSeLinux) {
        Stream.concat(system().stream(), seLinux(host, hasSeLinux).stream())
                .filter(finding -> finding.status() != Status.OK)
                .forEach(finding -> LOG.atWarn()
                        .addKeyValue("what", finding.what())
                        .addKeyValue("remedy", finding.detail())
                        .log("this host does not meet a requirement"));
    }

    private static Finding user() {
        return require("user", isRoot(), "root", "run it as root");
    }

    private static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    /** Returns the missing requirements that break pods, although the node runs. */
    List<NodeProblem> problems() {
        return Stream.concat(cgroups().stream(), nftables().stream())
                .filter(finding -> finding.status() == Status.MISSING)
                .limit(1)
                .map(finding -> new NodeProblem(
                        ProblemKind.HOST_REQUIREMENT_MISSING,
                        "the kernel lacks %s: %s".formatted(finding.what(), finding.detail())))
                .toList();
    }

    List<NodeProblem> outdatedRuntime() {
        try {
            return Stream.of(programs.containerd())
                    .filter(runtime -> runtime.version().isOutdated())
                    .map(runtime -> new NodeProblem(ProblemKind.RUNTIME_OUTDATED, outdated(runtime)))
                    .toList();
        } catch (ContainerdUnavailable _) {
            return List.of(); // The node is then not Ready.
        }
    }

    private static String outdated(ContainerdPrograms runtime) {
        return "%s has version %d.%d, which is unsupported"
                .formatted(
                        runtime.containerd(),
                        runtime.version().major(),
                        runtime.version().minor());
    }

    /** Returns nothing if nft cannot be run, which {@link #programs} reports. */
    private List<Finding> nftables() {
        Optional<Path> nft =
                programs.tools().stream().filter(tool -> tool.endsWith("nft")).findFirst();
        try {
            return nft
                    .map(program -> NftCapabilities.missing(program.toString()))
                    .map(Prerequisites::nftFinding)
                    .stream()
                    .toList();
        } catch (CommandFailed _) {
            return List.of();
        }
    }

    private static Finding nftFinding(List<String> missing) {
        String what = "nftables expressions";
        if (missing.isEmpty()) {
            return new Finding(what, Status.OK, "available");
        }
        return new Finding(
                what,
                NftCapabilities.OPTIONAL.containsAll(missing) ? Status.WARNING : Status.MISSING,
                "install a kernel with "
                        + missing.stream().map("CONFIG_"::concat).collect(Collectors.joining(", ")));
    }

    /** Returns the reason why the node's snapshotter cannot work on this host. Finds none for a user other than root. */
    public static Optional<String> snapshotterFailure(Path dataDir, ServerConfig.NodeSettings node) {
        Path existing = NodeFile.CONTAINERD_ROOT.in(dataDir.toAbsolutePath());
        while (Files.notExists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        try {
            return isRoot()
                            && RuntimeStartup.endpoints(node.runtime())
                                    .runtime()
                                    .isEmpty()
                    ? SnapshotterTrial.failure(
                            node.containers().snapshotter(),
                            KubeletStartup.programs(node).containerd().containerd(),
                            existing.resolve(
                                    ".overlay-trial-" + ProcessHandle.current().pid()))
                    : Optional.empty();
        } catch (ContainerdUnavailable _) {
            return Optional.empty(); // reported with the programs
        }
    }

    List<Finding> programs() {
        List<Finding> findings = new ArrayList<>();
        try {
            ContainerdPrograms runtime = programs.containerd();
            findings.add(new Finding(
                    "containerd",
                    runtime.version().isOutdated() ? Status.WARNING : Status.OK,
                    runtime.version().isOutdated()
                            ? outdated(runtime) + "; set --prefer-bundled-bin"
                            : runtime.containerd().toString()));
            findings.add(
                    new Finding("CNI plugins", Status.OK, runtime.cniPlugins().toString()));
        } catch (ContainerdUnavailable failure) {
            findings.add(new Finding("container runtime", Status.MISSING, String.valueOf(failure.getMessage())));
        }
        programs.tools()
                .forEach(tool -> findings.add(new Finding(tool.getFileName().toString(), Status.OK, tool.toString())));
        Optional<Path> setsid = programs.onHost("setsid");
        findings.add(
                require("setsid", setsid.isPresent(), setsid.map(Path::toString).orElse(""), "install util-linux"));
        return findings;
    }

    List<Finding> system() {
        List<Finding> findings = new ArrayList<>(cgroups());
        findings.addAll(modules());
        Stream.of(appArmor(), cloudSetup()).flatMap(Optional::stream).forEach(findings::add);
        return findings;
    }

    private List<Finding> cgroups() {
        Cgroups cgroups = new Cgroups(host.resolve("sys/fs/cgroup"));
        return List.of(
                require(
                        "cgroups",
                        cgroups.isUnified() || cgroups.hasController("cpu"),
                        cgroups.isUnified() ? "v2" : "v1",
                        "mount them: mount -t cgroup2 cgroup2 /sys/fs/cgroup"),
                require(
                        "CPU limits",
                        cgroups.hasController("cpu"),
                        "enabled",
                        "enable the cpu cgroup controller in the kernel"),
                require(
                        "memory limits",
                        cgroups.hasController("memory"),
                        "enabled",
                        "add cgroup_memory=1 cgroup_enable=memory to the kernel command line"
                                + " (on a Raspberry Pi in /boot/firmware/cmdline.txt) and reboot"),
                require(
                        "PID limits",
                        cgroups.hasController("pids"),
                        "enabled",
                        "enable the pids cgroup controller in the kernel"));
    }

    private List<Finding> modules() {
        KernelModules kernel = new KernelModules(host);
        String system = KernelModules.read(host.resolve("etc/os-release"));
        String fix = system.contains("ubuntu")
                ? "run: apt-get install linux-modules-extra-"
                        + (kernel.release().endsWith("raspi") ? "raspi" : kernel.release())
                : system.contains("rhel") || system.contains("fedora")
                        ? "run: dnf install kernel-modules-extra-" + kernel.release()
                        : "install the modules of kernel %s, or reboot if the kernel was upgraded"
                                .formatted(kernel.release());
        return MODULES.stream()
                .map(module -> kernel.has(module.name(), module.option())
                        .map(isThere -> require("module " + module.name(), isThere, "available", fix))
                        .orElseGet(() -> new Finding(
                                "module " + module.name(),
                                Status.WARNING,
                                "not loaded; run: modprobe " + module.name())))
                .toList();
    }

    private Optional<Finding> appArmor() {
        if (!Files.exists(host.resolve("sys/kernel/security/apparmor"))) {
            return Optional.empty();
        }
        return Optional.of(programs.onHost("apparmor_parser")
                .map(parser -> new Finding("AppArmor", Status.OK, parser.toString()))
                .orElse(new Finding(
                        "AppArmor",
                        Status.WARNING,
                        "containers run unconfined without apparmor_parser; run: apt-get install apparmor"
                                + " (openSUSE: zypper install apparmor-parser)")));
    }

    /** Compares {@code --selinux} with the mode of the host. */
    public static Optional<Finding> seLinux(Path host, boolean hasSeLinux) {
        String mode = KernelModules.read(host.resolve("sys/fs/selinux/enforce"));
        if (hasSeLinux == mode.startsWith("1")) {
            return Optional.empty();
        }
        String detail = hasSeLinux
                ? "is %s on this host, so --selinux confines no container"
                        .formatted(mode.isEmpty() ? "disabled" : "permissive")
                : "is enforcing, but containers run without labels; set --selinux";
        return Optional.of(new Finding("SELinux", Status.WARNING, detail));
    }

    /** It adds routing rules that override the pod network's routes. */
    private Optional<Finding> cloudSetup() {
        return warnIf(
                Files.isSymbolicLink(host.resolve("etc/systemd/system/timers.target.wants/nm-cloud-setup.timer")),
                "nm-cloud-setup",
                "breaks the pod network; run: systemctl disable nm-cloud-setup.service nm-cloud-setup.timer && reboot");
    }

    private static Optional<Finding> warnIf(boolean applies, String what, String fix) {
        return applies ? Optional.of(new Finding(what, Status.WARNING, fix)) : Optional.empty();
    }

    private static Finding require(String what, boolean isMet, String found, String fix) {
        return new Finding(what, isMet ? Status.OK : Status.MISSING, isMet ? found : fix);
    }
}
