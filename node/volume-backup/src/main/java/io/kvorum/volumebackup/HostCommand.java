package io.kvorum.volumebackup;

import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.ResticCommand;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/** Runs a standard program of the host whose output is at most a line. Stateless. */
final class HostCommand {
    private static final Duration LIMIT = Duration.ofHours(1);

    private HostCommand() {}

    /** Ignores the exit code, because files may vanish while the program walks a volume. */
    static String output(String... command) throws IOException, InterruptedException {
        try (InputStream output = run(command).getInputStream()) {
            return new String(output.readNBytes(8192), StandardCharsets.UTF_8);
        }
    }

    /** Writes all pending data of the directory's file system to its disk. */
    static void sync(Path directory) throws IOException, InterruptedException {
        if (run("sync", "-f", directory.toString()).exitValue() != 0) {
            throw new BackupFailed("failed to sync the file system of %s; check its disk".formatted(directory));
        }
    }

    private static Process run(String... command) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("PATH", ResticCommand.SYSTEM_PATH); // find -execdir rejects relative entries.
        Process process = builder.start();
        try {
            if (!process.waitFor(LIMIT)) {
                throw new BackupFailed(command[0] + " did not finish within an hour");
            }
            return process;
        } finally {
            process.toHandle().destroyForcibly();
        }
    }
}
