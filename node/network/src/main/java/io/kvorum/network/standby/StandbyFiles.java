package io.kvorum.network.standby;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The files below /run through which a node's process and its standby communicate. Stateless. */
record StandbyFiles(Path directory) {
    Path state() {
        return directory.resolve("state");
    }

    /** Exists from before the standby changes a rule until it has removed its rules. */
    Path pid() {
        return directory.resolve("pid");
    }

    /** Exists while the standby serves. */
    Path ready() {
        return directory.resolve("ready");
    }

    /** The standby locks this file, so that only one runs. */
    Path lock() {
        return directory.resolve("lock");
    }

    Path log() {
        return directory.resolve("log");
    }

    /** Checks the command line too, because the PID may have been reused. */
    Optional<ProcessHandle> process() {
        try {
            long pid = Long.parseLong(Files.readString(pid()));
            return Files.readString(Path.of("/proc/" + pid + "/cmdline")).contains(directory.toString())
                    ? ProcessHandle.of(pid)
                    : Optional.empty();
        } catch (IOException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    void markEnded() throws IOException {
        Files.deleteIfExists(ready());
        Files.deleteIfExists(pid());
    }
}
