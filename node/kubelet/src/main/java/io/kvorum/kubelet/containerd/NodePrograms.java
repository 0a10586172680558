package io.kvorum.kubelet.containerd;

import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Selects the programs that a node runs, from the bundled ones and the host's. Programs that must have the same version are selected
 * together. Immutable.
 */
public final class NodePrograms {
    private static final String CONTAINERD = "containerd";
    private static final List<String> RUNTIME = List.of(CONTAINERD, "containerd-shim-runc-v2");
    private static final List<String> CNI_PLUGINS = List.of("bridge", "host-local", "loopback", "portmap");
    private static final List<String> RUNC = List.of("runc");
    private static final List<String> NFT = List.of("nft");
    private static final Pattern NEWER_NFT = Pattern.compile("nftables v(1\\.[1-9]|[2-9])");
    private static final List<List<String>> TOOLS = List.of(
            RUNC,
            NFT,
            List.of("iptables", "iptables-save", "iptables-restore"),
            List.of("ip6tables", "ip6tables-save", "ip6tables-restore"),
            List.of("ip"),
            List.of("bridge"),
            List.of("conntrack"),
            List.of("zstd"));
    /** The optional programs. A node starts without them; a feature that needs one reports that the program is missing. */
    private static final List<String> OPTIONAL = List.of("ip6tables", "conntrack", "zstd");

    private static final List<String> PROGRAM_DIRECTORIES =
            List.of("usr/local/sbin", "usr/local/bin", "usr/sbin", "usr/bin", "sbin", "bin");
    private static final List<String> CNI_DIRECTORIES = List.of("usr/lib/cni", "opt/cni/bin", "usr/libexec/cni");
    /** NVIDIA's GPU operator installs its runtimes here. */
    private static final String NVIDIA_TOOLKIT = "usr/local/nvidia/toolkit";

    private final Path host;
    private final Path bundle;
    private final Bundled bundled;

    /** The bundled programs that precede those of the host. */
    public enum Bundled {
        ALL,
        /** containerd, runc and the CNI plugins. The host's network tools match its firewall. */
        RUNTIME,
        AS_FALLBACK
    }

    /** @param bundle the directory {@code programs} of the distribution */
    public NodePrograms(Path bundle, Bundled bundled) {
        this(Path.of("/"), bundle, bundled);
    }

    /** @param host the root of the host's file system */
    public NodePrograms(Path host, Path bundle, Bundled bundled) {
        this.host = host;
        this.bundle = bundle;
        this.bundled = bundled;
    }

    /** @throws ContainerdUnavailable if neither the host nor the bundle has a program that a node needs */
    public ContainerdPrograms containerd() {
        List<String> missing = new ArrayList<>();
        TOOLS.stream()
                .filter(group ->
                        !OPTIONAL.contains(group.getFirst()) && select(group).isEmpty())
                .forEach(group -> missing.add(group.getFirst()));
        Optional<Path> plugins = withAll(CNI_PLUGINS, candidates(CNI_DIRECTORIES, "cni", true))
                .findFirst()
                .map(this::runnable);
        if (plugins.isEmpty()) {
            missing.add("the CNI plugins " + String.join(", ", CNI_PLUGINS));
        }
        if (!missing.isEmpty()) {
            throw new ContainerdUnavailable("%s not found on this host or in %s; install Kvorum again"
                    .formatted(String.join(", ", missing), bundle));
        }
        for (Path directory :
                withAll(RUNTIME, candidates(PROGRAM_DIRECTORIES, "bin", true)).toList()) {
            Path containerd = directory.resolve(CONTAINERD);
            Optional<ContainerdVersion> version =
                    ContainerdVersion.of(command(containerd)).filter(ContainerdVersion::isSupported);
            if (version.isPresent()) {
                return new ContainerdPrograms(containerd, version.get(), ctrOf(directory), plugins.orElseThrow());
            }
        }
        throw new ContainerdUnavailable(
                "the containerd in %s does not run, and this host has no containerd 1.6 or later; install Kvorum again"
                        .formatted(bundle));
    }

    /** The bundled containerd finds its dynamic linker only after {@link #linkInto}. */
    private List<String> command(Path program) {
        Path linker = bundle.resolve("lib/ld.so");
        return isBundled(program) && Files.exists(linker)
                ? List.of(
                        linker.toString(),
                        "--library-path",
                        bundle.resolve("lib").toString(),
                        program.toString())
                : List.of(program.toString());
    }

    /** The bundled plugins need glibc 2.34. On an older host, scripts start them with the bundled one. */
    private Path runnable(Path plugins) {
        return !isBundled(plugins) || runs(plugins.resolve("loopback")) ? plugins : bundle.resolve("cni-wrappers");
    }

    private static boolean runs(Path program) {
        try {
            return Command.of(Duration.ofMinutes(1), program.toString()).run().succeeded();
        } catch (CommandFailed _) {
            return false;
        }
    }

    /** Returns the distribution's launcher; empty if the programs are not part of a distribution. */
    public Optional<Path> launcher() {
        return Optional.of(bundle.resolveSibling("bin/kvorum")).filter(Files::isExecutable);
    }

    public boolean isBundled(Path program) {
        return program.startsWith(bundle);
    }

    /**
     * Returns the ctr binary to use. The install script may have linked the host's ctr to Kvorum, so running that link would make Kvorum
     * call itself.
     */
    private Path ctrOf(Path directory) {
        Path ctr = directory.resolve("ctr");
        try {
            return ctr.toRealPath().endsWith("ctr") ? ctr : bundle.resolve("bin/ctr");
        } catch (IOException missing) {
            return bundle.resolve("bin/ctr");
        }
    }

    /** The selected programs besides containerd's, one of each group. */
    public List<Path> tools() {
        return TOOLS.stream()
                .flatMap(group -> select(group).map(directory -> directory.resolve(group.getFirst())).stream())
                .toList();
    }

    /**
     * Links the selected programs into {@code run/bin}, which is first in the PATH of this process and of containerd. Shims
     * outlive upgrades, so they need a path that does not name a version. The bundled runtime loads its libraries from
     * {@code run/lib}.
     */
    void linkInto(Path run, ContainerdPrograms runtime) throws IOException {
        Path bin = Files.createDirectories(run.resolve("bin"));
        link(run.resolve("lib"), bundle.resolve("lib"));
        link(bin.resolve("ctr"), runtime.ctr());
        for (String name : RUNTIME) {
            link(bin.resolve(name), runtime.containerd().resolveSibling(name));
        }
        for (List<String> group : TOOLS) {
            Optional<Path> directory = select(group);
            for (String name : group) {
                if (directory.isPresent()) {
                    link(bin.resolve(name), directory.get().resolve(name));
                } else {
                    Files.deleteIfExists(bin.resolve(name));
                }
            }
        }
    }

    private static void link(Path link, Path target) throws IOException {
        Path fresh = link.resolveSibling(link.getFileName() + ".new");
        Files.deleteIfExists(fresh);
        Files.createSymbolicLink(fresh, target);
        Files.move(fresh, link, StandardCopyOption.ATOMIC_MOVE);
    }

    /** A program of the host. */
    public Optional<Path> onHost(String program) {
        return withAll(List.of(program), PROGRAM_DIRECTORIES.stream().map(host::resolve))
                .findFirst()
                .map(directory -> directory.resolve(program));
    }

    /** A container runtime of the host, which may also come with NVIDIA's toolkit. */
    Optional<Path> alternativeRuntime(String program) {
        return Optional.of(host.resolve(NVIDIA_TOOLKIT).resolve(program))
                .filter(Files::isExecutable)
                .or(() -> onHost(program));
    }

    private Optional<Path> select(List<String> group) {
        Optional<Path> required = bundled == Bundled.ALL && group.equals(NFT)
                ? onHost("nft").filter(NodePrograms::isNewerNft)
                : Optional.empty();
        return required.map(nft -> nft.resolveSibling(""))
                .or(() -> withAll(group, candidates(PROGRAM_DIRECTORIES, "bin", group.equals(RUNC)))
                        .findFirst());
    }

    /** The bundled nft 1.0 can crash if any table of the host has a set that a later version has created. */
    private static boolean isNewerNft(Path nft) {
        try {
            return NEWER_NFT
                    .matcher(Command.of(Duration.ofMinutes(1), nft.toString(), "--version")
                            .runOrThrow())
                    .lookingAt();
        } catch (CommandFailed _) {
            return false;
        }
    }

    private Stream<Path> candidates(List<String> ofHost, String ofBundle, boolean isRuntime) {
        Stream<Path> hosts = ofHost.stream().map(host::resolve);
        Stream<Path> own = Stream.of(bundle.resolve(ofBundle));
        return bundled == Bundled.ALL || (bundled == Bundled.RUNTIME && isRuntime)
                ? Stream.concat(own, hosts)
                : Stream.concat(hosts, own);
    }

    private static Stream<Path> withAll(List<String> programs, Stream<Path> directories) {
        return directories.filter(
                directory -> programs.stream().map(directory::resolve).allMatch(NodePrograms::isComplete));
    }

    /** BusyBox's {@code ip} lacks the options that the pod network needs. */
    private static boolean isComplete(Path program) {
        try {
            return Files.isExecutable(program) && !program.toRealPath().endsWith("busybox");
        } catch (IOException _) {
            return false;
        }
    }
}
