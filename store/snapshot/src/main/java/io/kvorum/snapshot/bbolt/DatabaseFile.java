package io.kvorum.snapshot.bbolt;

import io.kvorum.model.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * An open bbolt file, read page by page. Nested buckets are rejected. Any thread may open cursors; each cursor belongs to one thread and
 * is invalid after {@link #close()}.
 */
public final class DatabaseFile implements AutoCloseable {
    private final Path file;
    private final FileChannel channel;
    private final Pages pages;

    private DatabaseFile(Path file, FileChannel channel, Pages pages) {
        this.file = file;
        this.channel = channel;
        this.pages = pages;
    }

    /**
     * Opens a file for reading.
     *
     * @param trailerBytes the number of bytes at the end of the file that are not part of the database
     * @throws SnapshotDamaged if it is not a bbolt file or is truncated
     * @throws SnapshotInaccessible on an I/O error
     */
    public static DatabaseFile open(Path file, int trailerBytes) {
        try {
            FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
            try {
                return new DatabaseFile(file, channel, new Pages(file, channel, channel.size() - trailerBytes));
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
        } catch (IOException e) {
            throw new SnapshotInaccessible(file, "open", e);
        }
    }

    public Path file() {
        return file;
    }

    /** Returns the size of all used and free pages. The file may be larger. */
    public long sizeBytes() {
        return pages.meta().pages() * pages.meta().pageSize();
    }

    /** Returns the bucket names in order. */
    public List<Bytes> buckets() {
        List<Bytes> names = new ArrayList<>();
        Cursor cursor = top(new BitSet());
        while (cursor.next()) {
            names.add(cursor.key());
        }
        return List.copyOf(names);
    }

    /** Returns a cursor positioned before the bucket's first entry, or empty if the bucket does not exist. */
    public Optional<Cursor> bucket(Bytes name) {
        Cursor cursor = top(new BitSet());
        while (cursor.next()) {
            if (cursor.key().equals(name)) {
                return Optional.of(contentOf(cursor, new BitSet()));
            }
        }
        return Optional.empty();
    }

    /**
     * Reads all buckets and entries in order, and verifies that every page is either free or referenced exactly once.
     *
     * @throws SnapshotDamaged if the file is damaged, which includes a page that is neither free nor referenced
     */
    public void readThrough(Visitor visitor) {
        BitSet seen = new BitSet();
        seen.set(0, Layout.FIRST_DATA_PAGE);
        Cursor names = top(seen);
        while (names.next()) {
            Bytes bucket = names.key();
            visitor.bucket(bucket);
            Cursor entries = contentOf(names, seen);
            while (entries.next()) {
                entries.mustBePlain();
                visitor.entry(bucket, entries);
            }
        }
        if (pages.meta().freelist() != Layout.NO_FREELIST) {
            pages.freelist(seen);
            int lost = seen.nextClearBit(0);
            if (lost < pages.meta().pages()) {
                long at = (long) lost * pages.meta().pageSize();
                throw new SnapshotDamaged(
                        file, at, at + pages.meta().pageSize(), "page %d is neither used nor free".formatted(lost));
            }
        }
    }

    private Cursor top(BitSet seen) {
        return new Cursor(pages, pages.node(pages.meta().root(), seen), seen);
    }

    private Cursor contentOf(Cursor bucket, BitSet seen) {
        Bytes value = bucket.value();
        if (!bucket.isBucket() || value.length() < Layout.BUCKET) {
            throw bucket.damaged("found an entry where a bucket was expected");
        }
        ByteBuffer header = value.asReadOnlyBuffer().order(ByteOrder.LITTLE_ENDIAN);
        long root = header.getLong(0);
        if (root != 0) {
            return new Cursor(pages, pages.node(root, seen), seen);
        }
        if (value.length() < Layout.BUCKET + Layout.HEADER) {
            throw bucket.damaged("an inline bucket has no page");
        }
        Node inline = new Node(file, bucket.valueAt() + Layout.BUCKET, value.slice(Layout.BUCKET, value.length()));
        if (!inline.isLeaf()) {
            throw bucket.damaged("an inline bucket has branches");
        }
        return new Cursor(pages, inline, seen);
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new SnapshotInaccessible(file, "close", e);
        }
    }

    /** Visits the whole file in order. */
    public interface Visitor {
        void bucket(Bytes name);

        /** @param entry a cursor at the entry, which must not be moved */
        void entry(Bytes bucket, Cursor entry);
    }
}
