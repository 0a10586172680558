package io.kvorum.status.doctor.bundle;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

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
        try {
            Process process = new ProcessBuilder(
                            "journalctl", "--no-pager", "--reverse", "--output=short-iso", "--unit=" + unit)
                    .redirectErrorStream(true)
                    .start();
            var _ = process.onExit()
                    .orTimeout(JOURNAL_LIMIT.toSeconds(), TimeUnit.SECONDS)
                    .whenComplete((_, _) -> process.toHandle().destroyForcibly());
            try (InputStream in = process.getInputStream()) {
                String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
                return String.join(
                                "\n",
                                text.substring(0, text.lastIndexOf('\n') + 1)
                                        .lines()
                                        .toList()
                                        .reversed()) + "\n";
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException e) {
            return "cannot read the journal of %s: %s\n".formatted(unit, e.getMessage());
        }
    }
}
