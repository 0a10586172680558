package io.kvorum.status.doctor.bundle;

import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Reads the last whole lines of a log, up to 1 MiB. A log that cannot be read yields the reason instead. Stateless. */
public final class LogTail {
    private static final int MAX_BYTES = 1 << 20;
    private static final Duration JOURNAL_LIMIT = Duration.ofSeconds(15);

    private LogTail() {}

    public static String ofFile(Path file) {
        try (SeekableByteChannel channel = Files.newByteChannel(file)) {
            long start = Math.max(0, channel.size() - MAX_BYTES);
            String text = new String(
                    Channels.newInputStream(channel.position(start)).readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
            // Drop the partial first line, which could contain a secret without the name that identifies it.
            return start == 0 ? text : text.replaceFirst("^[^\\n]*+\\n?", "");
        } catch (IOException e) {
            return "cannot read %s: %s\n".formatted(file, e);
        }
    }

    public static String ofJournal(String unit) {
        var newestFirst = new StringBuilder();
        String problem;
        try {
            problem = Command.of(
                            JOURNAL_LIMIT,
                            "journalctl",
                            "--no-pager",
                            "--reverse",
                            "--lines=20000",
                            "--output=short-iso",
                            "--unit=" + unit)
                    .stream(line -> newestFirst.append(newestFirst.length() < MAX_BYTES ? line + "\n" : ""))
                    .errors();
        } catch (CommandFailed e) {
            problem = "cannot read the journal of %s: journalctl %s\n".formatted(unit, e.reason());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            problem = "cannot read the journal of %s: interrupted\n".formatted(unit);
        }
        newestFirst.setLength(newestFirst.lastIndexOf("\n", MAX_BYTES - 1) + 1);
        return problem
                + String.join("\n", newestFirst.toString().lines().toList().reversed()) + "\n";
    }
}
