package io.kvorum.cri.logs;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Reads a container's log file from a position to its end, or follows it. Not thread-safe. */
public final class ContainerLog {
    private static final Duration LOOK = Duration.ofMillis(150);
    private static final int CHUNK = 64 << 10;
    /** Runtimes write lines of at most 16 KB. A longer line is not from a runtime, and its remainder is dropped. */
    private static final int LONGEST_LINE = 1 << 20;

    private final Path file;
    private final LineSink sink;

    public ContainerLog(Path file, LineSink sink) {
        this.file = file;
        this.sink = sink;
    }

    /** Receives the lines that are read. */
    public interface LineSink {
        /** @return false to stop reading */
        boolean take(LogLine line) throws IOException;

        /** Called when no more lines are available for now. */
        void pause() throws IOException;
    }

    /**
     * Delivers lines until the log is complete or the sink wants no more. After a rotation, it finishes the old file and continues with
     * the new one.
     *
     * @param lastLines the number of lines from the end; empty for all
     * @param isWritten true while the log may grow; checked before each read
     */
    public void read(Optional<Long> lastLines, BooleanSupplier isWritten) throws IOException, InterruptedException {
        long from = lastLines.isPresent() ? LogTail.start(file, lastLines.get()) : 0;
        while (readFile(from, isWritten)) {
            from = 0;
        }
    }

    /** Returns true if reading should continue with the file that replaced this one. */
    private boolean readFile(long from, BooleanSupplier isWritten) throws IOException, InterruptedException {
        Optional<Object> before = identity();
        // A pod with write access to the log directory must not be able to redirect the read to another host file.
        try (SeekableByteChannel channel =
                Files.newByteChannel(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
            if (!identity().equals(before)) {
                return true; // Just rotated, so it is unknown which file was opened.
            }
            channel.position(from);
            InputStream in = new BufferedInputStream(Channels.newInputStream(channel), CHUNK);
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            while (true) {
                // Checked before the read, or lines written in between would be lost.
                boolean mayGrow = isWritten.getAsBoolean();
                boolean isReplaced = identity()
                        .filter(now -> !Optional.of(now).equals(before))
                        .isPresent();
                if (!handOver(in, line)) {
                    return false;
                }
                sink.pause();
                if (isReplaced) {
                    return true;
                }
                if (!mayGrow) {
                    return false;
                }
                Thread.sleep(LOOK);
            }
        } catch (NoSuchFileException betweenTwo) {
            if (!isWritten.getAsBoolean()) {
                throw betweenTwo;
            }
            Thread.sleep(LOOK);
            return true;
        }
    }

    /** Delivers each complete line. Returns false if the sink wants no more. */
    private boolean handOver(InputStream in, ByteArrayOutputStream line) throws IOException {
        for (int next = in.read(); next >= 0; next = in.read()) {
            if (line.size() < LONGEST_LINE) {
                line.write(next);
            }
            if (next == '\n') {
                Optional<LogLine> complete = LogLine.parse(line.toByteArray());
                line.reset();
                if (complete.isPresent() && !sink.take(complete.get())) {
                    return false;
                }
            }
        }
        return true;
    }

    private Optional<Object> identity() {
        try {
            return Optional.ofNullable(
                    Files.readAttributes(file, BasicFileAttributes.class).fileKey());
        } catch (IOException betweenTwo) {
            return Optional.empty();
        }
    }
}
