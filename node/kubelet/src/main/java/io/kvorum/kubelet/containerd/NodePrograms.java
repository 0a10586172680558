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
 * Selects the programs that a node runs: those installed on the host if they exist, otherwise the bundled ones. Programs that must have
 * the same version are selected together. Immutable.
 */
public final class NodePrograms {
    private static final String CONTAINERD = "containerd";
    private static final List<String> RUNTIME = List.of(CONTAINERD, "containerd-shim-runc-v2");
    private static final List<String> CNI_PLUGINS = List.of("bridge", "host-local", "loopback", "portmap");
    private static final List<String> NFT = List.of("nft");
    private static final Pattern NEWER_NFT = Pattern.compile("nftables v(1\\.[1-9]|[2-9])");
    private static final List<List<String>> TOOLS = List.of(
            List.of("runc"),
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
    private final boolean prefersBundled;

    /** @param bundle the directory {@code programs} of the distribution */
    public NodePrograms(Path bundle, boolean prefersBundled) {
        this(Path.of("/"), bundle, prefersBundled);
    }

    /** @param host the root of the host's file system */
    public NodePrograms(Path host, Path bundle, boolean prefersBundled) {
        this.host = host;
        this.bundle = bundle;
        this.prefersBundled = prefersBundled;
    }

    /** @throws ContainerdUnavailable if neither the host nor the bundle has a program that a node needs */
    public ContainerdPrograms containerd() {
        List<String> missing = new ArrayList<>();
        TOOLS.stream()
                .filter(group ->
                        !OPTIONAL.contains(group.getFirst()) && select(group).isEmpty())
                .forEach(group -> missing.add(group.getFirst()));
        Optional<Path> plugins =
                withAll(CNI_PLUGINS, candidates(CNI_DIRECTORIES, "cni")).findFirst();
        if (plugins.isEmpty()) {
            missing.add("the CNI plugins " + String.join(", ", CNI_PLUGINS));
        }
        if (!missing.isEmpty()) {
            throw new ContainerdUnavailable("%s not found on this host or in %s; install Kvorum again"
                    .formatted(String.join(", ", missing), bundle));
        }
        for (Path directory :
                withAll(RUNTIME, candidates(PROGRAM_DIRECTORIES, "bin")).toList()) {
            Path containerd = directory.resolve(CONTAINERD);
            Optional<ContainerdVersion> version =
                    ContainerdVersion.of(containerd).filter(ContainerdVersion::isSupported);
            if (version.isPresent()) {
                return new ContainerdPrograms(containerd, version.get(), ctrOf(directory), plugins.orElseThrow());
            }
        }
        throw new ContainerdUnavailable(
                "this host has no containerd 1.6 or later, and the bundled one does not run (it needs glibc 2.34);"
                        + " install containerd with your package manager, or upgrade the system");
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
     * outlive upgrades, so they need a path that does not name a version. The bundled runc loads its libraries from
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
        Optional<Path> required =
                prefersBundled && group.equals(NFT) ? onHost("nft").filter(NodePrograms::isNewerNft) : Optional.empty();
        return required.map(nft -> nft.resolveSibling(""))
                .or(() -> withAll(group, candidates(PROGRAM_DIRECTORIES, "bin")).findFirst());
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

    private Stream<Path> candidates(List<String> ofHost, String ofBundle) {
        Stream<Path> hosts = ofHost.stream().map(host::resolve);
        Stream<Path> bundled = Stream.of(bundle.resolve(ofBundle));
        return prefersBundled ? Stream.concat(bundled, hosts) : Stream.concat(hosts, bundled);
    }

    private static Stream<Path> withAll(List<String> programs, Stream<Path> directories) {
        return directories.filter(
                directory -> programs.stream().map(directory::resolve).allMatch(Files::isExecutable));
    }
}
