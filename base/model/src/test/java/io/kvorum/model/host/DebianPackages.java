package io.kvorum.model.host;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the files of Debian packages, which are either installed or unpacked by {@code tests/lab/unpack}. Thread-safe. */
public final class DebianPackages {
    private static final Path UNPACKED = Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
            .filter(directory -> Files.exists(directory.resolve("tests/lab/unpack")))
            .findFirst()
            .orElse(Path.of("").toAbsolutePath())
            .resolve(".cache/packages");

    private DebianPackages() {}

    /** Prefers the installed program. The result does not exist if there is neither. */
    public static Path program(String name) {
        return Stream.of("/usr/bin", "/usr/sbin", "/bin", "/sbin")
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(UNPACKED.resolve("bin").resolve(name));
    }

    /** Returns the directory that contains a package's {@code usr}: its unpacked copy, or else the root. */
    public static Path root(String name) {
        return Files.isDirectory(UNPACKED.resolve(name)) ? UNPACKED.resolve(name) : Path.of("/");
    }
}
