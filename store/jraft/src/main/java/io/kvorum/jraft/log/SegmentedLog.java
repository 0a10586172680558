package io.kvorum.jraft.log;

import io.kvorum.files.Directories;
import io.kvorum.model.Invariant;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * The Raft log on disk: appends a batch with one sync, reads, truncates at either end, and resets. One thread at a time may modify it;
 * any thread may read it concurrently.
 */
public final class SegmentedLog implements Closeable {
    private static final int KEPT_BUFFER = 1 << 20;

    private final Path directory;
    private final LogSizes sizes;
    private final SyncedEnd syncedEnd;
    private final DiskFullListener watch;
    /** Guards the index of segments and entries; never held across I/O. */
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    private final NavigableMap<Long, Segment> segments = new ConcurrentSkipListMap<>();

    /** Keeps {@link #dropBefore} from deleting files after {@link #close}, when another instance may have opened them. */
    private final ReentrantLock dropping = new ReentrantLock();

    private final AtomicLong truncations = new AtomicLong();

    private boolean isClosed;
    private long firstIndex;
    private long lastBatch;
    private ByteBuffer buffer = ByteBuffer.allocateDirect(64 << 10);
    private @Nullable IOException broken;

    private SegmentedLog(Path directory, LogSizes sizes, DiskFullListener watch) {
        this.watch = watch;
        this.directory = directory;
        this.sizes = sizes;
        this.syncedEnd = new SyncedEnd(directory);
    }

    /**
     * Opens a scanned log. Its directory is created if missing.
     *
     * @param watch is notified while the disk is full, and decides whether a write is retried
     * @throws UncheckedIOException if the files cannot be read or written
     */
    public static SegmentedLog open(LogRecovery recovery, LogSizes sizes, DiskFullListener watch) {
        Path directory = recovery.directory();
        var log = new SegmentedLog(directory, sizes, watch);
        try {
            Directories.createPrivate(directory);
            for (Segment segment : recovery.recover()) {
                log.segments.put(segment.firstIndex(), segment);
            }
            log.lastBatch = recovery.lastBatch();
            if (log.segments.isEmpty()) {
                log.addSegment(1, false);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("could not open the Raft log in " + directory, e);
        }
        log.firstIndex = log.segments.firstKey();
        log.recordEnd();
        return log;
    }

    /** The index of the first entry or, if the log is empty, of the next one. */
    public long firstIndex() {
        lock.readLock().lock();
        try {
            return firstIndex;
        } finally {
            lock.readLock().unlock();
        }
    }

    /** The index of the last entry or, if the log is empty, the one before {@link #firstIndex}. */
    public long lastIndex() {
        lock.readLock().lock();
        try {
            return segments.lastEntry().getValue().lastIndex();
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Returns the entry's term, or 0 if the log does not contain the entry. */
    public long term(long index) {
        lock.readLock().lock();
        try {
            Segment segment = segmentOf(index);
            return segment == null ? 0 : segment.term(index);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Returns the entry, or null if the log does not contain it. */
    public @Nullable StoredEntry entry(long index) {
        long truncationsBefore = truncations.get();
        Segment.Place place = place(index);
        if (place == null) {
            return null;
        }
        try {
            StoredEntry entry = place.segment().read(place).entry();
            Invariant.check(entry.index() == index, "found entry %d where %d was expected", entry.index(), index);
            return entry;
        } catch (LogCorrupt e) {
            if (truncations.get() != truncationsBefore) {
                return entry(index); // the record may have been truncated during the read
            }
            throw e;
        } catch (ClosedChannelException e) {
            if (place(index) == null) {
                return null; // the entry was truncated concurrently
            }
            throw new UncheckedIOException(
                    "could not read entry %d of the Raft log in %s".formatted(index, directory), e);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "could not read entry %d of the Raft log in %s".formatted(index, directory), e);
        }
    }

    private Segment.@Nullable Place place(long index) {
        lock.readLock().lock();
        try {
            Segment segment = segmentOf(index);
            return segment == null ? null : segment.place(index);
        } finally {
            lock.readLock().unlock();
        }
    }

    private @Nullable Segment segmentOf(long index) {
        if (index < firstIndex) {
            return null;
        }
        var floor = segments.floorEntry(index);
        return floor != null && floor.getValue().holds(index) ? floor.getValue() : null;
    }

    /**
     * Appends and syncs the entries.
     *
     * @throws UncheckedIOException on failure; the log then rejects further writes
     */
    public void append(List<StoredEntry> entries) {
        if (entries.isEmpty()) {
            return;
        }
        Invariant.check(
                entries.getFirst().index() == lastIndex() + 1,
                "entry %d cannot follow entry %d",
                entries.getFirst().index(),
                lastIndex());
        changing("append to", () -> {
            List<LogRecord> records = batch(entries);
            ByteBuffer bytes = encoded(records);
            // A retry writes the same bytes at the same offset. On a copy-on-write file system, even preallocated space
            // can be unavailable.
            Segment segment = watch.retry(() -> {
                Segment last = segmentForNextBatch();
                last.makeSpace(bytes.remaining(), sizes.preallocateBytes());
                last.write(bytes.duplicate());
                return last;
            });
            locked(() -> records.forEach(segment::note));
            recordEnd();
        });
    }

    private void recordEnd() {
        syncedEnd.advanceTo(segments.lastEntry().getValue());
    }

    private Segment segmentForNextBatch() throws IOException {
        Segment last = segments.lastEntry().getValue();
        last.finishCut();
        return last.end() < sizes.segmentBytes() ? last : addSegment(last.lastIndex() + 1, false);
    }

    private List<LogRecord> batch(List<StoredEntry> entries) {
        long batch = ++lastBatch;
        var records = new ArrayList<LogRecord>(entries.size());
        for (StoredEntry entry : entries) {
            records.add(new LogRecord(entry, batch, records.size()));
        }
        return records;
    }

    private ByteBuffer encoded(List<LogRecord> records) {
        int size = records.stream().mapToInt(LogRecord::size).sum();
        if (buffer.capacity() < size) {
            ByteBuffer larger = ByteBuffer.allocateDirect(size);
            if (size <= KEPT_BUFFER) {
                buffer = larger;
            }
            return fill(larger, records);
        }
        return fill(buffer.clear(), records);
    }

    private static ByteBuffer fill(ByteBuffer out, List<LogRecord> records) {
        records.forEach(record -> record.writeTo(out));
        return out.flip();
    }

    /** Discards the entries before {@code firstKept}, and deletes the segments that contain no others. */
    public void truncatePrefix(long firstKept) {
        if (firstKept > lastIndex()) {
            reset(firstKept);
            return;
        }
        changing("truncate the start of", () -> dropBefore(firstKept));
    }

    /** Like {@link #truncatePrefix} for an index in the log, but may be called concurrently with the writer. */
    public void dropBefore(long firstKept) {
        dropping.lock();
        try {
            var gone = new ArrayList<Segment>();
            locked(() -> {
                if (isClosed || firstKept > lastIndex()) {
                    return;
                }
                firstIndex = Math.max(firstIndex, firstKept);
                while (segments.size() > 1 && segments.firstEntry().getValue().lastIndex() < firstKept) {
                    gone.add(segments.pollFirstEntry().getValue());
                }
            });
            gone.forEach(Segment::delete);
        } finally {
            dropping.unlock();
        }
    }

    /** Durably discards the entries after {@code lastKept}. */
    public void truncateSuffix(long lastKept) {
        if (lastKept >= lastIndex()) {
            return;
        }
        if (lastKept < firstIndex()) {
            reset(lastKept + 1);
            return;
        }
        changing("truncate the end of", () -> {
            retryWhileFull(syncedEnd::clear);
            var gone = new ArrayList<Segment>();
            locked(() -> {
                while (segments.lastEntry().getValue().firstIndex() > lastKept) {
                    gone.add(segments.pollLastEntry().getValue());
                }
                segments.lastEntry().getValue().forgetAfter(lastKept);
            });
            truncations.incrementAndGet();
            gone.forEach(Segment::delete);
            retryWhileFull(segments.lastEntry().getValue()::cutTail);
            recordEnd();
        });
    }

    /** Discards all entries. The next entry will have the index {@code nextIndex}. */
    public void reset(long nextIndex) {
        Invariant.check(nextIndex > 0, "a log cannot start with entry %d", nextIndex);
        changing("reset", () -> {
            retryWhileFull(syncedEnd::clear);
            var gone = List.copyOf(segments.values());
            watch.retry(() -> addSegment(nextIndex, true));
            for (Segment segment : gone.reversed()) {
                if (segment.firstIndex() == nextIndex) {
                    segment.close(); // the new segment has replaced its file
                } else {
                    segment.delete();
                }
            }
            recordEnd();
        });
    }

    private Segment addSegment(long first, boolean voidsEarlier) throws IOException {
        Segment segment = Segment.create(directory, new SegmentHeader(first, ++lastBatch, voidsEarlier));
        locked(() -> {
            if (voidsEarlier) {
                segments.clear();
                firstIndex = first;
            }
            segments.put(first, segment);
        });
        return segment;
    }

    private interface Change {
        void run() throws IOException;
    }

    private void retryWhileFull(Change change) throws IOException {
        watch.retry(() -> {
            change.run();
            return true;
        });
    }

    private void changing(String what, Change change) {
        if (broken != null) {
            throw new UncheckedIOException(
                    "the Raft log in %s failed earlier and rejects writes until the server restarts"
                            .formatted(directory),
                    broken);
        }
        try {
            change.run();
        } catch (IOException e) {
            // After a failed sync, the content on disk is unknown until it is read again at startup.
            broken = e;
            throw new UncheckedIOException("could not %s the Raft log in %s".formatted(what, directory), e);
        }
    }

    private void locked(Runnable change) {
        lock.writeLock().lock();
        try {
            change.run();
        } finally {
            lock.writeLock().unlock();
        }
    }

    @Override
    public void close() {
        dropping.lock();
        try {
            isClosed = true;
        } finally {
            dropping.unlock();
        }
        try {
            for (Segment segment : segments.values()) {
                segment.close();
            }
            syncedEnd.close();
        } catch (IOException e) {
            throw new UncheckedIOException("could not close the Raft log in " + directory, e);
        }
    }
}
