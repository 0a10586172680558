package io.kvorum.kubelet.containerd;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the header and the bucket sequences of one of containerd's bbolt databases. Stateless. */
final class BoltFile {
    /** Offsets within each of the two meta pages at the start of the file. */
    private static final int META = 16;

    private static final int PAGE_SIZE = 24;
    private static final int ROOT_PAGE = 32;
    private static final int PAGE_COUNT = 56;
    private static final int TRANSACTION = 64;
    private static final int CHECKSUM = 72;
    private static final int LARGEST_PAGE_BYTES = 65_536;

    /** Offsets within a leaf page. Each element has four integers: flags, the relative position of its key, and two lengths. */
    private static final int ELEMENT_COUNT = 10;

    private static final int ELEMENTS = 16;
    private static final int ELEMENT_BYTES = 16;

    private record Meta(int pageBytes, long rootPage, long pageCount, long transaction) {}

    private record Bucket(long rootPage, long sequence) {}

    private BoltFile() {}

    /** Returns true if a meta page is valid, and the file has the pages that each valid one counts. */
    static boolean isIntact(Path file) throws IOException {
        long neededBytes = validMetaPages(file).stream()
                .mapToLong(meta -> meta.pageCount() * meta.pageBytes())
                .max()
                .orElse(0);
        return neededBytes > 0 && Files.size(file) >= neededBytes;
    }

    /**
     * Returns the last ID that a bucket of an intact file has assigned, or 0 if the bucket is not found.
     *
     * @param path the names of nested buckets; each of the outer ones must fit into one page
     */
    static long sequence(Path file, String... path) throws IOException {
        Meta meta = Collections.max(validMetaPages(file), Comparator.comparingLong(Meta::transaction));
        Optional<Bucket> bucket = Optional.of(new Bucket(meta.rootPage(), 0));
        for (String name : path) {
            long page = bucket.map(Bucket::rootPage).orElse(0L);
            if (page <= 0 || page >= meta.pageCount()) {
                return 0;
            }
            bucket = find(read(file, page * meta.pageBytes(), meta.pageBytes()), name);
        }
        return bucket.map(Bucket::sequence).orElse(0L);
    }

    private static Optional<Bucket> find(ByteBuffer leaf, String name) {
        try {
            for (int index = 0; index < leaf.getChar(ELEMENT_COUNT); index++) {
                int element = ELEMENTS + index * ELEMENT_BYTES;
                int keyStart = element + leaf.getInt(element + Integer.BYTES);
                int keyBytes = leaf.getInt(element + 2 * Integer.BYTES);
                if (leaf.slice(keyStart, keyBytes).equals(StandardCharsets.UTF_8.encode(name))) {
                    int value = keyStart + keyBytes;
                    return Optional.of(new Bucket(leaf.getLong(value), leaf.getLong(value + Long.BYTES)));
                }
            }
            return Optional.empty();
        } catch (IndexOutOfBoundsException damaged) {
            return Optional.empty();
        }
    }

    private static List<Meta> validMetaPages(Path file) throws IOException {
        ByteBuffer head = read(file, 0, 2 * LARGEST_PAGE_BYTES);
        // The position of the second page depends on the page size of the host that created the file.
        return Stream.of(0, 4096, 16_384, LARGEST_PAGE_BYTES)
                .filter(page -> isMetaPage(head, page))
                .map(page -> new Meta(
                        head.getInt(page + PAGE_SIZE),
                        head.getLong(page + ROOT_PAGE),
                        head.getLong(page + PAGE_COUNT),
                        head.getLong(page + TRANSACTION)))
                .toList();
    }

    private static ByteBuffer read(Path file, long position, int bytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(position);
            return ByteBuffer.wrap(in.readNBytes(bytes)).order(ByteOrder.nativeOrder());
        }
    }

    private static boolean isMetaPage(ByteBuffer head, int page) {
        if (head.limit() < page + CHECKSUM + Long.BYTES) {
            return false;
        }
        long fnv1a = 0xcbf29ce484222325L;
        for (int at = page + META; at < page + CHECKSUM; at++) {
            fnv1a = (fnv1a ^ Byte.toUnsignedInt(head.get(at))) * 0x100000001b3L;
        }
        return fnv1a == head.getLong(page + CHECKSUM) && (page == 0 || page == head.getInt(page + PAGE_SIZE));
    }
}
