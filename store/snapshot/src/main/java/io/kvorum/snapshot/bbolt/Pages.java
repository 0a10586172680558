package io.kvorum.snapshot.bbolt;

import io.kvorum.model.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;

/** Reads pages by ID and validates their declared sizes. Thread-safe. */
final class Pages {
    private final Path file;
    private final FileChannel channel;
    private final Meta meta;

    /** @param lengthBytes the length of the database in the file, excluding any trailer */
    Pages(Path file, FileChannel channel, long lengthBytes) throws IOException {
        this.file = file;
        this.channel = channel;
        this.meta = newest(lengthBytes)
                .orElseThrow(() -> new SnapshotDamaged(
                        file, 0, Math.min(lengthBytes, 2L * Layout.MAX_PAGE_SIZE), "neither meta page is valid"));
        if (meta.pages() <= Layout.FIRST_DATA_PAGE || meta.pages() > lengthBytes / meta.pageSize()) {
            throw new SnapshotDamaged(
                    file,
                    0,
                    lengthBytes,
                    "the meta page declares %d pages of %d bytes, but the file has %d bytes"
                            .formatted(meta.pages(), meta.pageSize(), lengthBytes));
        }
    }

    private Optional<Meta> newest(long lengthBytes) throws IOException {
        Optional<Meta> first = metaAt(0, lengthBytes);
        Optional<Meta> second = Optional.empty();
        if (first.isPresent()) {
            second = metaAt(first.get().pageSize(), lengthBytes).filter(each -> isSameSize(each, first.get()));
        } else {
            for (int size = Layout.LEAST_PAGE_SIZE; size <= Layout.MAX_PAGE_SIZE && second.isEmpty(); size *= 2) {
                int expected = size;
                second = metaAt(size, lengthBytes).filter(each -> each.pageSize() == expected);
            }
        }
        if (first.isPresent() && second.isPresent()) {
            boolean isFirstNewer = first.get().transaction() >= second.get().transaction();
            return isFirstNewer ? first : second;
        }
        return first.isPresent() ? first : second;
    }

    private static boolean isSameSize(Meta one, Meta other) {
        return one.pageSize() == other.pageSize();
    }

    private Optional<Meta> metaAt(long position, long lengthBytes) throws IOException {
        if (position + Meta.BYTES > lengthBytes) {
            return Optional.empty();
        }
        return Meta.read(read(position, Meta.BYTES));
    }

    Meta meta() {
        return meta;
    }

    Path file() {
        return file;
    }

    /** @param seen collects the IDs of the pages read; a page that is referenced twice is corruption */
    Node node(long id, BitSet seen) {
        try {
            // Most nodes fit in one page, so the whole page is read instead of only its header.
            byte[] first = read(at(id), meta.pageSize());
            Extent extent = extent(id, ByteBuffer.wrap(first).order(ByteOrder.LITTLE_ENDIAN));
            see(extent, seen);
            byte[] whole = first;
            if (extent.overflow() > 0) {
                whole = Arrays.copyOf(first, extent.bytes());
                read(extent.fromByte(), ByteBuffer.wrap(whole).position(first.length));
            }
            return new Node(file, extent.fromByte(), Bytes.wrap(whole));
        } catch (IOException e) {
            throw new SnapshotInaccessible(file, "read", e);
        }
    }

    /** Reads the freelist, and marks its own pages and the free pages as seen. */
    void freelist(BitSet seen) {
        Extent extent = freelistExtent();
        see(extent, seen);
        if (extent.flags() != Layout.FREELIST) {
            throw damaged(
                    extent, "found a page with flags 0x%x where the freelist was expected".formatted(extent.flags()));
        }
        boolean isLong = extent.count() == Layout.LONG_COUNT;
        long start = extent.fromByte() + Layout.HEADER + (isLong ? Long.BYTES : 0);
        long space = (extent.toByte() - start) / Long.BYTES;
        try {
            long count = isLong ? longAt(start - Long.BYTES) : extent.count();
            if (count < 0 || count > space) {
                throw damaged(extent, "the freelist declares %d pages but has space for %d".formatted(count, space));
            }
            for (long done = 0; done < count; done += 512) {
                int some = (int) Math.min(512, count - done);
                ByteBuffer ids = numbers(start + done * Long.BYTES, some * Long.BYTES);
                while (ids.hasRemaining()) {
                    free(ids.getLong(), extent, seen);
                }
            }
        } catch (IOException e) {
            throw new SnapshotInaccessible(file, "read", e);
        }
    }

    private void free(long id, Extent list, BitSet seen) {
        if (id < Layout.FIRST_DATA_PAGE || id >= meta.pages() || seen.get((int) id)) {
            throw damaged(list, "page %d is in the freelist but is in use, listed twice or out of range".formatted(id));
        }
        seen.set((int) id);
    }

    private static void see(Extent extent, BitSet seen) {
        int from = (int) extent.id();
        int to = (int) (extent.id() + extent.overflow() + 1);
        int known = seen.nextSetBit(from);
        if (known >= 0 && known < to) {
            throw damaged(extent, "page %d is referenced twice".formatted(known));
        }
        seen.set(from, to);
    }

    private Extent freelistExtent() {
        try {
            return extent(meta.freelist(), numbers(at(meta.freelist()), Layout.HEADER));
        } catch (IOException e) {
            throw new SnapshotInaccessible(file, "read", e);
        }
    }

    /** The file offset of a page, checked to be within the file. */
    private long at(long id) {
        long pageSize = meta.pageSize();
        if (id < Layout.FIRST_DATA_PAGE || id >= meta.pages() || id >= Integer.MAX_VALUE) {
            throw new SnapshotDamaged(
                    file,
                    0,
                    meta.pages() * pageSize,
                    "a reference to page %d of %d is out of range".formatted(id, meta.pages()));
        }
        return id * pageSize;
    }

    private Extent extent(long id, ByteBuffer header) {
        long pageSize = meta.pageSize();
        Extent extent = new Extent(
                file,
                id,
                Short.toUnsignedInt(header.getShort(Layout.FLAGS_AT)),
                Short.toUnsignedInt(header.getShort(Layout.COUNT_AT)),
                Integer.toUnsignedLong(header.getInt(Layout.OVERFLOW_AT)),
                pageSize);
        if (header.getLong(0) != id) {
            throw new SnapshotDamaged(
                    file,
                    id * pageSize,
                    (id + 1) * pageSize,
                    "page %d has the ID %d in its header".formatted(id, header.getLong(0)));
        }
        if (extent.overflow() >= meta.pages() - id || extent.pages() * pageSize > Layout.MAX_NODE_BYTES) {
            throw new SnapshotDamaged(
                    file,
                    id * pageSize,
                    (id + 1) * pageSize,
                    "page %d has an invalid overflow of %d pages".formatted(id, extent.overflow()));
        }
        return extent;
    }

    private static SnapshotDamaged damaged(Extent extent, String what) {
        return new SnapshotDamaged(extent.file(), extent.fromByte(), extent.toByte(), what);
    }

    private long longAt(long position) throws IOException {
        return numbers(position, Long.BYTES).getLong();
    }

    private ByteBuffer numbers(long position, int bytes) throws IOException {
        return ByteBuffer.wrap(read(position, bytes)).order(ByteOrder.LITTLE_ENDIAN);
    }

    private byte[] read(long position, int bytes) throws IOException {
        ByteBuffer target = ByteBuffer.allocate(bytes);
        read(position, target);
        return target.array();
    }

    /** @param position the file offset that corresponds to index 0 of the target, regardless of the buffer's position */
    private void read(long position, ByteBuffer target) throws IOException {
        while (target.hasRemaining()) {
            if (channel.read(target, position + target.position()) < 0) {
                throw new SnapshotDamaged(file, position, position + target.limit(), "the file is truncated");
            }
        }
    }

    /** The location of a page and its overflow pages in the file, according to its header. */
    private record Extent(Path file, long id, int flags, int count, long overflow, long pageSize) {
        long pages() {
            return overflow + 1;
        }

        long fromByte() {
            return id * pageSize;
        }

        long toByte() {
            return (id + pages()) * pageSize;
        }

        int bytes() {
            return (int) (pages() * pageSize);
        }
    }
}
