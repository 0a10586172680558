package io.kvorum.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The release directory of the built distribution, with an install script for each address that serves it. */
final class ReleaseDirectory {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private ReleaseDirectory() {}

    /** A release directory for one suite, whose install script downloads from the address. Large files are links. */
    static Path servedAt(String address, String suite) throws IOException {
        Path made = made();
        Path served = made.resolveSibling("release-" + suite);
        String script = """
            rm -rf "$2"
            cp -al "$1" "$2"
            rm "$2/install.sh"
            sed "s|^DEFAULT_RELEASES=.*|DEFAULT_RELEASES=$3|" "$1/install.sh" >"$2/install.sh"
            chmod 755 "$2/install.sh"
            """;
        run(List.of("bash", "-euc", script, "release", made.toString(), served.toString(), address));
        return served;
    }

    /** The data directory after the release's binary has unpacked itself, which would take each host seconds. */
    static synchronized Path unpacked() throws IOException {
        Path made = made();
        Path folder = made.resolveSibling("unpacked");
        new Shell()
                .with("K3S_DATA_DIR", folder.toString())
                .run(LIMIT, List.of(made.resolve("download/stable/k3s").toString(), "--version"))
                .expectSuccess();
        return folder.resolve("data");
    }

    /** Creates the release unless there is one of this build. */
    private static synchronized Path made() throws IOException {
        Path dist = Lab.repository().resolve("dist");
        Path release = dist.resolve("target/release");
        if (!isFresh(release.resolve("install.sh"), dist)) {
            run(List.of(dist.resolve("release").toString()));
        }
        return release;
    }

    private static boolean isFresh(Path script, Path dist) throws IOException {
        if (!Files.exists(script)) {
            return false;
        }
        List<Path> sources =
                new ArrayList<>(List.of(Distribution.FOLDER.resolve("lib/kvorum.jar"), dist.resolve("release")));
        try (var scripts = Files.newDirectoryStream(dist.resolve("install"))) {
            scripts.forEach(sources::add);
        }
        for (Path source : sources) {
            if (Files.getLastModifiedTime(source).compareTo(Files.getLastModifiedTime(script)) > 0) {
                return false;
            }
        }
        return true;
    }

    private static void run(List<String> command) {
        new Shell()
                .with("JAVA_HOME", System.getProperty("java.home"))
                .run(LIMIT, command)
                .expectSuccess();
    }
}
