package io.kvorum.drbd;

import io.kvorum.files.Directories;
import io.kvorum.model.Sha256;
import io.kvorum.nodestate.replaced.Origin;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * The blocks of a disconnected standby that a verification has marked, and that its next connection overwrites. Immutable.
 *
 * @param data the copy's block device or image
 * @param numbers count blocks of 4 KiB, as does the file system
 */
record DifferingBlocks(Path data, List<Long> numbers) {
    static final long MAX_BYTES = 64L << 20;
    static final int BLOCK_BYTES = 4096;

    /** External metadata of the format v08 starts with a superblock and the activity log, whose size {@link DrbdDevice} sets. */
    private static final long BITMAP_OFFSET = 4096 + 8 * 4096;

    private static final int CHUNK_BYTES = 64 << 10;

    /**
     * Reads DRBD's bitmap, which has one bit for each block, the least significant first.
     *
     * @param markedBytes the kernel's count, which proves that the stored bitmap is current
     */
    static DifferingBlocks read(Path data, Path metadata, long sizeBytes, long markedBytes) throws IOException {
        List<Long> numbers = new ArrayList<>();
        long limit = Math.min(markedBytes, MAX_BYTES) / BLOCK_BYTES;
        long bitmapBytes = sizeBytes / BLOCK_BYTES / Byte.SIZE;
        try (var file = new RandomAccessFile(metadata.toFile(), "r")) {
            file.seek(BITMAP_OFFSET);
            for (long done = 0; done < bitmapBytes && numbers.size() <= limit; done += CHUNK_BYTES) {
                byte[] chunk = new byte[(int) Math.min(CHUNK_BYTES, bitmapBytes - done)];
                file.readFully(chunk);
                long first = done * Byte.SIZE;
                BitSet.valueOf(chunk).stream().limit(limit + 1).forEach(bit -> numbers.add(first + bit));
            }
        }
        if ((long) numbers.size() * BLOCK_BYTES != markedBytes || markedBytes > MAX_BYTES) {
            throw new IOException(
                    "the bitmap in %s does not mark the %d KiB that differ".formatted(metadata, markedBytes >> 10));
        }
        return new DifferingBlocks(data, List.copyOf(numbers));
    }

    /**
     * Keeps a directory with one file for each block, named by its number. A repetition keeps nothing more.
     *
     * @param verification distinguishes the same blocks of different copies and verifications
     */
    void keep(KeptCopies kept, Origin origin, String verification) throws IOException {
        String id = Sha256.hex(verification + numbers);
        if (kept.store().find(kept.root(), origin, id).isPresent()) {
            return;
        }
        Path partial = kept.store().temporary(kept.root());
        try (var file = new RandomAccessFile(data.toFile(), "r")) {
            Directories.createPrivate(partial);
            byte[] block = new byte[BLOCK_BYTES];
            for (long number : numbers) {
                file.seek(number * BLOCK_BYTES);
                file.readFully(block);
                Files.write(partial.resolve(Long.toString(number)), block);
            }
            HostPrograms.run("sync", "-f", partial);
            kept.store().keep(partial, kept.root(), origin, id);
        } finally {
            Directories.delete(partial);
        }
    }
}
