package io.kvorum.jraft.log;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.model.linux.DiskSpace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the log files at startup and rejects corruption. A separate step cleans up after a crash. Single-use and not thread-safe.
 *
 * <pre>
 *  good records | damage | nothing valid                        torn tail, truncated
 *  good records | damage | valid records of the damaged batch   torn tail, truncated (pages reach the disk out of order)
 *  good records | damage | a valid record of a later batch      corruption: the damaged batch had been synced
 *  damage in a segment that is not the last                     corruption
 *  the log ends before its {@link SyncedEnd}                    corruption
 * </pre>
 */
public final class LogRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    private final Path directory;
    private final List<Segment> segments = new ArrayList<>();
    private final List<StoredEntry> configurations = new ArrayList<>();
    private final List<Path> obsolete = new ArrayList<>();
    private boolean isTorn;
    private long lastBatch;

    private LogRecovery(Path directory) {
        this.directory = directory;
    }

    /**
     * Verifies and indexes all records. Changes nothing and leaves no file open.
     *
     * @throws LogCorrupt if the files have damage that a crash cannot explain
     * @throws UncheckedIOException if the files cannot be read
     */
    public static LogRecovery scan(Path directory) {
        var recovery = new LogRecovery(directory);
        try {
            recovery.readSegments();
        } catch (IOException e) {
            throw new UncheckedIOException("could not read the Raft log in " + directory, e);
        }
        SyncedEnd.read(directory).ifPresent(recovery::checkEnd);
        return recovery;
    }

    public boolean hasSegments() {
        return !segments.isEmpty();
    }

    public long firstIndex() {
        return hasSegments() ? segments.getFirst().firstIndex() : 1;
    }

    public long lastIndex() {
        return hasSegments() ? segments.getLast().lastIndex() : 0;
    }

    /** The configuration entries, in order. */
    public List<StoredEntry> configurations() {
        return List.copyOf(configurations);
    }

    Path directory() {
        return directory;
    }

    private void readSegments() throws IOException {
        List<Headed> headed = withoutVoided(headers());
        for (Headed file : headed) {
            lastBatch = Math.max(lastBatch, file.header().birth());
            long first = file.header().firstIndex();
            if (hasSegments() && lastIndex() + 1 != first) {
                throw new LogCorrupt(
                        segments.getLast().path(),
                        segments.getLast().end(),
                        "the next segment starts with entry %d, so this file is truncated or %s is missing"
                                .formatted(first, Segment.pathOf(directory, lastIndex() + 1)));
            }
            try (Segment segment = Segment.open(file.path(), file.header())) {
                read(segment, file.equals(headed.getLast()));
                segments.add(segment);
            }
        }
    }

    private void checkEnd(SyncedEnd.Position synced) {
        if (lastIndex() < synced.index()) {
            Path file = Segment.pathOf(directory, synced.segment());
            throw new LogCorrupt(
                    file,
                    hasSegments() && segments.getLast().path().equals(file)
                            ? segments.getLast().end()
                            : 0,
                    "it ends with entry %d, but entry %d was synced".formatted(lastIndex(), synced.index()));
        }
    }

    /** Deletes obsolete files, truncates a torn tail, and returns the open segments in order. */
    List<Segment> recover() throws IOException {
        // A killed process may have left a new segment or its last batch only in the page cache.
        Directories.sync(directory);
        if (hasSegments()) {
            Directories.sync(segments.getLast().path());
        }
        for (Path file : obsolete) {
            AtomicFile.delete(file);
        }
        List<Segment> opened = new ArrayList<>();
        for (Segment segment : segments) {
            opened.add(segment.reopen());
        }
        if (isTorn) {
            truncateTail(opened.getLast());
        }
        return opened;
    }

    /** Returns the largest batch number in the records and segment headers. */
    long lastBatch() {
        return lastBatch;
    }

    private record Headed(Path path, SegmentHeader header) {}

    private List<Headed> headers() throws IOException {
        List<Headed> headers = new ArrayList<>();
        for (String name : Directories.names(directory)) {
            Path path = directory.resolve(name);
            if (name.endsWith(".log")) {
                headers.add(new Headed(path, headerOf(directory, path)));
            } else if (name.endsWith(".log.new") && !name.equals(SyncedEnd.NAME)) {
                obsolete.add(path);
            }
        }
        headers.sort(Comparator.comparingLong(headed -> headed.header().firstIndex()));
        return headers;
    }

    private static SegmentHeader headerOf(Path directory, Path path) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.SIZE);
        try (var in = FileChannel.open(path, StandardOpenOption.READ)) {
            while (bytes.hasRemaining() && in.read(bytes) >= 0) {}
        }
        SegmentHeader header = SegmentHeader.read(bytes.flip());
        if (header == null || !Segment.pathOf(directory, header.firstIndex()).equals(path)) {
            throw new LogCorrupt(path, 0, "its header is damaged");
        }
        return header;
    }

    /** Records the obsolete segments that a crash during a reset left behind, and returns the others. */
    private List<Headed> withoutVoided(List<Headed> headers) {
        long voidBelow = headers.stream()
                .filter(headed -> headed.header().voidsEarlier())
                .mapToLong(headed -> headed.header().birth())
                .max()
                .orElse(0);
        List<Headed> kept = new ArrayList<>();
        for (Headed headed : headers) {
            if (headed.header().birth() < voidBelow) {
                obsolete.add(headed.path());
            } else {
                kept.add(headed);
            }
        }
        return kept;
    }

    private void read(Segment segment, boolean isLast) throws IOException {
        ByteBuffer bytes = contentOf(segment.path());
        LogRecord before = null;
        while (true) {
            LogRecord record = LogRecord.read(bytes, segment.end());
            if (record == null) {
                break;
            }
            checkOrder(segment, before, record);
            segment.note(record);
            if (record.entry().kind() == StoredEntry.Kind.CONFIGURATION) {
                configurations.add(record.entry());
            }
            lastBatch = Math.max(lastBatch, record.batch());
            before = record;
        }
        if (!isZero(bytes, segment.end())) {
            judgeTail(segment, bytes, isLast);
            isTorn = true;
        }
    }

    private static void checkOrder(Segment segment, @Nullable LogRecord before, LogRecord record) {
        long expected = segment.lastIndex() + 1;
        if (record.entry().index() != expected || (before != null && record.batch() < before.batch())) {
            throw new LogCorrupt(
                    segment.path(),
                    segment.end(),
                    "found entry %d of batch %d where entry %d was expected"
                            .formatted(record.entry().index(), record.batch(), expected));
        }
    }

    private static void judgeTail(Segment segment, ByteBuffer bytes, boolean isLast) {
        int at = segment.end();
        if (!isLast) {
            throw new LogCorrupt(segment.path(), at, "a record is damaged and later segments follow");
        }
        long damaged = segment.lastIndex() + 1;
        LogRecord behind = latestBehind(bytes, at);
        if (behind != null && behind.batchBegin() > damaged) {
            throw new LogCorrupt(
                    segment.path(),
                    at,
                    "entry %d is damaged, but a later batch (entries from %d) is intact"
                            .formatted(damaged, behind.batchBegin()));
        }
    }

    private static void truncateTail(Segment segment) throws IOException {
        LOG.atWarn()
                .addKeyValue("file", segment.path())
                .addKeyValue("offset", segment.end())
                .addKeyValue("last-entry", segment.lastIndex())
                .log(
                        "truncated a torn write at the end of the Raft log: the last write before a crash did not complete");
        try {
            segment.cutTail();
        } catch (IOException e) {
            // On a full disk, the next append repeats the truncation.
            if (!DiskSpace.isShortage(e)) {
                throw e;
            }
        }
    }

    private static @Nullable LogRecord latestBehind(ByteBuffer bytes, int from) {
        LogRecord latest = null;
        for (int at = from; at + LogRecord.HEADER <= bytes.limit(); at += 8) {
            LogRecord record = LogRecord.read(bytes, at);
            if (record != null && (latest == null || record.batch() >= latest.batch())) {
                latest = record;
            }
        }
        return latest;
    }

    private static boolean isZero(ByteBuffer bytes, int from) {
        for (int at = from; at < bytes.limit(); at++) {
            if (bytes.get(at) != 0) {
                return false;
            }
        }
        return true;
    }

    private static ByteBuffer contentOf(Path path) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(path));
    }
}
