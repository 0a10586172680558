package io.kvorum.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A file with the ID of a process that can outlive this one. Stateless.
 *
 * @param argument a part of that process's command line, which is checked because the ID may have been reused
 */
public record PidFile(Path file, String argument) {
    public Optional<ProcessHandle> process() {
        try {
            long pid = Long.parseLong(Files.readString(file).strip());
            return Files.readString(Path.of("/proc/" + pid + "/cmdline")).contains(argument)
                    ? ProcessHandle.of(pid)
                    : Optional.empty();
        } catch (IOException | NumberFormatException _) {
            return Optional.empty();
        }
    }
}
