package io.kvorum.server.node;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The resolv.conf files that list the upstream name servers.
 *
 * @param pods for pods that use the node's name servers; omits servers that only the node can reach
 * @param clusterDns for cluster DNS, which runs on the node and can reach all of them
 */
public record ResolvConfFiles(Path pods, Path clusterDns) {
    private static final Logger LOG = LoggerFactory.getLogger(ResolvConfFiles.class);

    /** The second file lists systemd-resolved's upstream servers when the first names its loopback stub. */
    private static final List<Path> MACHINE =
            List.of(Path.of("/etc/resolv.conf"), Path.of("/run/systemd/resolve/resolv.conf"));

    /** The public name servers that K3s also uses. */
    private static final List<String> PUBLIC_SERVERS = List.of("nameserver 8.8.8.8", "nameserver 2001:4860:4860::8888");

    /**
     * Returns the file from {@code --resolv-conf}, or else the host's.
     *
     * @param agentDirectory receives a file with public name servers if pods cannot use any of the host's files
     */
    public static ResolvConfFiles of(@Nullable Path given, Path agentDirectory) {
        return given == null
                ? choose(MACHINE, agentDirectory.resolve("etc/resolv.conf"))
                : new ResolvConfFiles(given, given);
    }

    static ResolvConfFiles choose(List<Path> candidates, Path substitute) {
        for (Path candidate : candidates) {
            List<String> servers = servers(candidate);
            if (!servers.isEmpty() && servers.stream().allMatch(ResolvConfFiles::isReachedFromPods)) {
                return new ResolvConfFiles(candidate, candidate);
            }
        }
        Path own = candidates.stream()
                .filter(candidate -> !servers(candidate).isEmpty())
                .findFirst()
                .orElse(candidates.getFirst());
        write(substitute, own);
        LOG.atWarn()
                .addKeyValue("files", candidates)
                .addKeyValue("instead", "8.8.8.8")
                .addKeyValue(
                        "remedy",
                        "add a non-loopback address of your name server to that file, or to a file passed with --resolv-conf")
                .log("pods with dnsPolicy Default cannot reach any of this host's name servers");
        return new ResolvConfFiles(substitute, own);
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
            return Files.readAllLines(file);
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

    /** Writes the substitute resolv.conf, with the host's search domains and options. */
    private static void write(Path substitute, Path own) {
        List<String> lines = new ArrayList<>(lines(own).stream()
                .filter(line -> !line.strip().startsWith("nameserver"))
                .toList());
        lines.addAll(PUBLIC_SERVERS);
        try {
            Files.createDirectories(substitute.getParent());
            AtomicFile.write(substitute, String.join("\n", lines) + "\n", "rw-r--r--");
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot write " + substitute, failure);
        }
    }
}
