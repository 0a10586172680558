package io.kvorum.nodestate.replaced;

import io.kvorum.process.Command;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Measures kept data and volumes. Stateless. */
public final class EntryUsage {
    private static final Duration LIMIT = Duration.ofHours(1);

    private EntryUsage() {}

    /** Returns the entry with its usage, which is measured and stored only once. */
    public static KeptEntry measured(KeptEntry entry) throws InterruptedIOException {
        if (entry.isMeasured()) {
            return entry;
        }
        KeptEntry result = entry.withUsage(bytes(entry.path()), Math.max(1, inodes(entry.path())));
        if (Files.exists(entry.path())) {
            EntryFiles.tryWrite(result);
        }
        return result;
    }

    public static long inodes(Path path) throws InterruptedIOException {
        var inodes = new AtomicLong();
        run(_ -> inodes.incrementAndGet(), "find", path.toString(), "-xdev");
        return inodes.get();
    }

    /** Returns the allocated space of a file or directory, which Java cannot tell for a sparse file. */
    public static long bytes(Path path) throws InterruptedIOException {
        var usage = new StringBuilder();
        run(usage::append, "du", "-sxk", path.toString());
        String kibibytes = usage.toString().split("\\s", 2)[0];
        return kibibytes.matches("\\d{1,15}") ? Long.parseLong(kibibytes) << 10 : 0;
    }

    /** Ignores the exit code, because a partial sum still helps. */
    private static void run(Consumer<String> lines, String... words) throws InterruptedIOException {
        try {
            Command.of(LIMIT, words).withEnvironment(Map.of("PATH", Command.SYSTEM_PATH)).stream(lines);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while measuring kept data");
        }
    }

    /** Identifies the file system of a path. */
    public static long device(Path path) throws IOException {
        return (Long) Files.getAttribute(path, "unix:dev");
    }
}
