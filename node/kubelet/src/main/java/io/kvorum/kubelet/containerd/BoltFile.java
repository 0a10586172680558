package io.kvorum.kubelet.containerd;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Checks the header and length of one of containerd's bbolt databases. Stateless. */
final class BoltFile {
    /** Offsets within each of the two meta pages at the start of the file. */
    private static final int META = 16;

    private static final int PAGE_SIZE = 24;
    private static final int PAGE_COUNT = 56;
    private static final int CHECKSUM = 72;
    private static final int LARGEST_PAGE_BYTES = 65_536;

    private BoltFile() {}

    /** Returns true if a meta page is valid, and the file has the pages that each valid one counts. */
    static boolean isIntact(Path file) throws IOException {
        ByteBuffer head;
        try (InputStream in = Files.newInputStream(file)) {
            head = ByteBuffer.wrap(in.readNBytes(2 * LARGEST_PAGE_BYTES)).order(ByteOrder.nativeOrder());
        }
        long neededBytes = 0;
        // The position of the second page depends on the page size of the host that created the file.
        for (int page : List.of(0, 4096, 16_384, LARGEST_PAGE_BYTES)) {
            if (isMetaPage(head, page)) {
                neededBytes = Math.max(neededBytes, head.getLong(page + PAGE_COUNT) * head.getInt(page + PAGE_SIZE));
            }
        }
        return neededBytes > 0 && Files.size(file) >= neededBytes;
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
