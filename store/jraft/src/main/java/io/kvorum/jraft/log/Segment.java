package io.kvorum.jraft.log;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.Invariant;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * One log file and the offsets of its entries. One thread writes it. The lock of {@link SegmentedLog} guards the offsets; reading an
 * entry's bytes needs no lock.
 */
final class Segment implements Closeable {
    /** The page size of the kernel's cache, which keeps the data of one write in one folio. */
    private static final int PAGE_BYTES = 4096;

    private final Path path;
    private final SegmentHeader header;
    private final FileChannel channel;
    private int[] offsets = new int[256];
    private long[] terms = new long[256];
    private int count;
    private int end = SegmentHeader.SIZE;
    private long allocated;
    private boolean isCutPending;

    private Segment(Path path, SegmentHeader header, FileChannel channel) throws IOException {
        this.path = path;
        this.header = header;
        this.channel = channel;
        this.allocated = channel.size();
    }

    static Path pathOf(Path directory, long firstIndex) {
        return directory.resolve("%020d.log".formatted(firstIndex));
    }

    static Segment open(Path path, SegmentHeader header) throws IOException {
        return new Segment(path, header, FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    /** Creates the file under a temporary name, so that a segment with its final name always has a header. */
    static Segment create(Path directory, SegmentHeader header) throws IOException {
        Path path = pathOf(directory, header.firstIndex());
        Path unborn = directory.resolve(path.getFileName() + ".new");
        try (var out = FileChannel.open(
                unborn, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            writeFully(out, header.encoded(), 0);
        }
        AtomicFile.publish(unborn, path);
        return open(path, header);
    }

    /** Opens the file of a closed segment again, and takes over its index. */
    Segment reopen() throws IOException {
        Segment opened = open(path, header);
        opened.offsets = offsets;
        opened.terms = terms;
        opened.count = count;
        opened.end = end;
        return opened;
    }

    Path path() {
        return path;
    }

    long firstIndex() {
        return header.firstIndex();
    }

    long lastIndex() {
        return header.firstIndex() + count - 1;
    }

    int end() {
        return end;
    }

    boolean holds(long index) {
        return index >= firstIndex() && index <= lastIndex();
    }

    long term(long index) {
        return terms[slot(index)];
    }

    /** The location of an entry, which {@link #read} reads without a lock. */
    Place place(long index) {
        int slot = slot(index);
        int next = slot + 1 < count ? offsets[slot + 1] : end;
        return new Place(this, offsets[slot], next - offsets[slot]);
    }

    record Place(Segment segment, int offset, int size) {}

    private int slot(long index) {
        Invariant.check(holds(index), "entry %d is not in %s", index, path);
        return (int) (index - firstIndex());
    }

    /** Indexes an entry that is already in the file. */
    void note(LogRecord record) {
        if (count == offsets.length) {
            offsets = Arrays.copyOf(offsets, count * 2);
            terms = Arrays.copyOf(terms, count * 2);
        }
        offsets[count] = end;
        terms[count] = record.entry().term();
        count++;
        end += record.size();
    }

    /** Allocates space after the last record. May be retried after a failure. */
    void makeSpace(int size, int preallocateBytes) throws IOException {
        if (end + size > allocated) {
            try {
                allocate(end + size, preallocateBytes);
            } catch (IOException e) {
                if (end + size > allocated) {
                    throw e; // even the minimum space is not available
                }
            }
        }
    }

    /** Appends and syncs records, without indexing them. */
    void write(ByteBuffer records) throws IOException {
        writeFully(channel, records, end);
        channel.force(false);
    }

    private void allocate(long atLeast, int preallocateBytes) throws IOException {
        long target = atLeast + preallocateBytes;
        ByteBuffer zeros = ByteBuffer.allocateDirect(PAGE_BYTES);
        while (allocated < target) {
            // page by page: with a larger write, each later entry would dirty the whole folio
            long toBoundary = PAGE_BYTES - allocated % PAGE_BYTES;
            zeros.clear().limit((int) Math.min(toBoundary, target - allocated));
            int written = zeros.remaining();
            writeFully(channel, zeros, allocated);
            allocated += written;
        }
    }

    private static void writeFully(FileChannel channel, ByteBuffer bytes, long offset) throws IOException {
        long at = offset;
        while (bytes.hasRemaining()) {
            at += channel.write(bytes, at);
        }
    }

    LogRecord read(Place place) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(place.size());
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, place.offset() + (long) bytes.position()) < 0) {
                break;
            }
        }
        LogRecord record = LogRecord.read(bytes.flip(), 0);
        if (record == null) {
            throw new LogCorrupt(path, place.offset(), "a record that was valid earlier is damaged");
        }
        return record;
    }

    /** Removes the entries after {@code lastKept} from the in-memory index. */
    void forgetAfter(long lastKept) {
        int keep = (int) (lastKept - firstIndex() + 1);
        if (keep < count) {
            end = offsets[keep];
            count = keep;
        }
    }

    /** Truncates the data after the last known entry, which recovery could otherwise read as valid. */
    void cutTail() throws IOException {
        isCutPending = true;
        channel.truncate(end);
        allocated = end;
        channel.force(true);
        isCutPending = false;
    }

    /** Repeats a truncation that failed on a full disk. */
    void finishCut() throws IOException {
        if (isCutPending) {
            cutTail();
        }
    }

    /** Deletes the file durably, because deletions that reach the disk out of order would leave a gap in the log. */
    void delete() {
        try {
            channel.close();
            AtomicFile.delete(path);
        } catch (IOException e) {
            throw new UncheckedIOException("could not delete the log file " + path, e);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
