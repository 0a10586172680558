package io.kvorum.e2e.damage;

import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Kvorum's files on the disks of a lab host, or in a copy of them. Files are named by their paths on the host. Change them only while
 * the host is off.
 */
record HostFiles(Path root) {
    static final String SERVER = "/var/lib/rancher/k3s/server";
    private static final List<String> DIRECTORIES =
            List.of("/var/lib/rancher", "/var/lib/kubelet", "/var/lib/cni", "/etc/rancher");

    Path path(String file) {
        return root.resolve(file.replaceFirst("^/var/lib/", "/data/")
                .replaceFirst("^/var/log", "/var-log")
                .substring(1));
    }

    HostFiles copy(String name) {
        return new HostFiles(root.resolve(name));
    }

    void replaceWith(HostFiles source) {
        DIRECTORIES.forEach(directory -> replaceWith(source, directory));
        replaceWith(source, "/var/log");
    }

    /** Uses cp, which keeps the owners, extended attributes and device files of image layers. */
    void replaceWith(HostFiles source, String file) {
        String script = "rm -rf --one-file-system \"$2\" && mkdir -p \"${2%/*}\" && cp -a \"$1\" \"$2\"";
        new Shell()
                .run(
                        Duration.ofMinutes(2),
                        List.of(
                                "sh",
                                "-c",
                                script,
                                "sh",
                                source.path(file).toString(),
                                path(file).toString()))
                .expectSuccess();
    }

    /** The checksum of each regular file and the target of each link, sorted by path. Omits the disk reserve, which is never read. */
    Map<String, String> checksums() throws IOException {
        Map<String, String> checksums = new TreeMap<>();
        for (String directory : DIRECTORIES) {
            Path top = path(directory);
            try (Stream<Path> files =
                    Files.find(top, Integer.MAX_VALUE, (_, type) -> type.isRegularFile() || type.isSymbolicLink())) {
                for (Path file :
                        files.filter(each -> !each.endsWith("db/reserve")).toList()) {
                    checksums.put(directory + "/" + top.relativize(file), checksum(file));
                }
            }
        }
        return checksums;
    }

    private static String checksum(Path file) throws IOException {
        if (Files.isSymbolicLink(file)) {
            return Files.readSymbolicLink(file).toString();
        }
        var checksum = new CRC32C();
        checksum.update(Files.readAllBytes(file));
        return Files.size(file) + ":" + checksum.getValue();
    }
}
