package io.kvorum.backend;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Locates LMDB's shared library: at the configured path, or else extracted once into a directory. Thread-safe. */
final class LmdbLibrary {
    /** Path of a library to load directly, for hosts whose data directory is mounted noexec. */
    static final String PATH_PROPERTY = "kvorum.lmdb.path";

    private static final String VERSION = "0.9.33";

    private LmdbLibrary() {}

    static Path locate(Path directory) {
        String given = System.getProperty(PATH_PROPERTY);
        if (given != null) {
            return Path.of(given).toAbsolutePath();
        }
        String platform = platform();
        String resource = "org/lmdbjava/native/" + platform + ".so";
        try (InputStream in = LmdbLibrary.class.getClassLoader().getResourceAsStream(resource)) {
            if (in == null) {
                throw new BackendException.Unusable(
                        directory,
                        "no LMDB library is bundled for " + platform + "; specify one with -D" + PATH_PROPERTY + "=");
            }
            return unpack(in.readAllBytes(), directory, "liblmdb-" + VERSION + "-" + platform + ".so");
        } catch (IOException e) {
            throw new BackendException.Unusable(directory, "failed to extract the LMDB library: " + e);
        }
    }

    /** Replaces a partial file left by a crash. The atomic rename makes concurrent starts safe. */
    private static Path unpack(byte[] content, Path directory, String name) throws IOException {
        Files.createDirectories(directory);
        Path target = directory.resolve(name).toAbsolutePath();
        if (Files.exists(target) && Arrays.equals(Files.readAllBytes(target), content)) {
            return target;
        }
        Path fresh = directory.resolve(name + "." + ProcessHandle.current().pid());
        Files.write(fresh, content);
        AtomicFile.publish(fresh, target);
        return target;
    }

    private static String platform() {
        String arch = System.getProperty("os.arch");
        String machine = switch (arch) {
            case "amd64", "x86_64" -> "x86_64";
            case "aarch64", "arm64" -> "aarch64";
            default -> arch;
        };
        boolean isMusl = Files.exists(Path.of("/lib/ld-musl-" + machine + ".so.1"))
                && !Files.exists(Path.of("/lib64/ld-linux-x86-64.so.2"))
                && !Files.exists(Path.of("/lib/ld-linux-aarch64.so.1"));
        return machine + (isMusl ? "-linux-musl" : "-linux-gnu");
    }
}
