package io.kvorum.server.node;

import io.kvorum.files.AtomicFile;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Selects the files that list the upstream name servers, at each use, because a DHCP client writes them late. Thread-safe. */
public final class ResolvConfFiles {
    private static final Logger LOG = LoggerFactory.getLogger(ResolvConfFiles.class);

    /** The second file lists systemd-resolved's upstream servers when the first names its loopback stub. */
    private static final List<Path> MACHINE =
            List.of(Path.of("/etc/resolv.conf"), Path.of("/run/systemd/resolve/resolv.conf"));

    /** The public name servers that K3s also uses. */
    private static final List<String> PUBLIC_SERVERS = List.of("nameserver 8.8.8.8", "nameserver 2001:4860:4860::8888");

    private final List<Path> candidates;

    /** Null if the only candidate is used whatever it lists. */
    private final @Nullable Path substitute;

    ResolvConfFiles(List<Path> candidates, @Nullable Path substitute) {
        this.candidates = List.copyOf(candidates);
        this.substitute = substitute;
    }

    /**
     * Uses the file from {@code --resolv-conf}, or else the host's.
     *
     * @param agentDirectory receives a file with public name servers if pods cannot use any of the host's files
     */
    public static ResolvConfFiles of(@Nullable Path given, Path agentDirectory) {
        return given == null
                ? new ResolvConfFiles(MACHINE, NodeFile.RESOLV_CONF.inAgent(agentDirectory))
                : new ResolvConfFiles(List.of(given), null);
    }

    /** Returns the file for pods, which omits servers that only the node can reach. */
    Path pods() {
        return reachedFromPods().orElseGet(() -> substitute == null ? clusterDns() : write(substitute, clusterDns()));
    }

    /** Returns the file for cluster DNS, which runs on the node and can reach all servers. */
    Path clusterDns() {
        return reachedFromPods()
                .or(() -> candidates.stream()
                        .filter(file -> !servers(file).isEmpty())
                        .findFirst())
                .orElse(candidates.getFirst());
    }

    private Optional<Path> reachedFromPods() {
        return candidates.stream()
                .filter(file -> {
                    List<String> servers = servers(file);
                    return !servers.isEmpty() && servers.stream().allMatch(ResolvConfFiles::isReachedFromPods);
                })
                .findFirst();
    }

    private static List<String> servers(Path file) {
        return lines(file).stream()
                .map(line -> List.of(line.strip().split("\\s+")))
                .filter(words -> words.size() > 1 && words.getFirst().equals("nameserver"))
                .map(words -> words.get(1))
                .toList();
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        } catch (IOException notThere) {
            return List.of();
        }
    }

    private static boolean isReachedFromPods(String server) {
        try {
            InetAddress address = InetAddress.ofLiteral(server);
            return !address.isLoopbackAddress()
                    && !address.isLinkLocalAddress()
                    && !address.isMulticastAddress()
                    && !address.isAnyLocalAddress();
        } catch (IllegalArgumentException withZoneOrNoAddress) {
            return false;
        }
    }

    /** Writes the substitute resolv.conf, with the host's search domains and options. A full disk leaves the previous one. */
    private synchronized Path write(Path file, Path own) {
        List<String> wanted = Stream.concat(
                        lines(own).stream().filter(line -> line.matches("\\s*(search|options)\\s.*")),
                        PUBLIC_SERVERS.stream())
                .toList();
        if (!wanted.equals(lines(file))) {
            LOG.atWarn()
                    .addKeyValue("files", candidates)
                    .addKeyValue("instead", "8.8.8.8")
                    .addKeyValue(
                            "remedy",
                            "add a non-loopback address of your name server to that file, or to a file passed with --resolv-conf")
                    .log("pods with dnsPolicy Default cannot reach any of this host's name servers");
            try {
                AtomicFile.write(file, String.join("\n", wanted) + "\n", "rw-r--r--");
            } catch (UncheckedIOException failure) {
                LOG.atWarn().addKeyValue("file", file).setCause(failure).log("failed to write the pods' resolv.conf");
            }
        }
        return file;
    }
}
