package io.kvorum.kubelet.pod.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The files of one container's log: the current file and the rotated ones named after it. Stateless. */
public final class LogFiles {
    private LogFiles() {}

    /** The name of the current file after rotation. */
    public static Path aside(Path log, String stamp) {
        return log.resolveSibling(log.getFileName() + "." + stamp);
    }

    /** The rotated files, newest first. */
    public static List<Path> rotated(Path log) throws IOException {
        Path directory = log.getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith(log.getFileName() + "."))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }

    public static void delete(Path log) throws IOException {
        for (Path old : rotated(log)) {
            Files.deleteIfExists(old);
        }
        Files.deleteIfExists(log);
    }
}
