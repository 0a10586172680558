package io.kvorum.jraft.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The first 40 bytes of a segment.
 *
 * @param birth the segment's creation number, taken from the same counter as the batch numbers, so a newer segment has a larger value
 * @param voidsEarlier whether all segments with a smaller creation number are obsolete, even if a crash left them on disk
 */
record SegmentHeader(long firstIndex, long birth, boolean voidsEarlier) {
    static final int SIZE = 40;

    private static final long MAGIC = 0x4b766f72756d4c31L; // "KvorumL1"

    ByteBuffer encoded() {
        ByteBuffer out = ByteBuffer.allocate(SIZE);
        out.putLong(MAGIC).putLong(firstIndex).putLong(birth).putLong(voidsEarlier ? 1 : 0);
        out.putInt(0).putInt(checksum(out));
        return out.flip();
    }

    static @Nullable SegmentHeader read(ByteBuffer in) {
        if (in.limit() < SIZE || in.getLong(0) != MAGIC || in.getInt(36) != checksum(in)) {
            return null;
        }
        return new SegmentHeader(in.getLong(8), in.getLong(16), in.getLong(24) == 1);
    }

    private static int checksum(ByteBuffer buffer) {
        var crc = new CRC32C();
        crc.update(buffer.slice(0, 36));
        return (int) crc.getValue();
    }
}
