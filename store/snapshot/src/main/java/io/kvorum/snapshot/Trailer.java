package io.kvorum.snapshot;

import io.kvorum.model.Sha256;
import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * The 32 bytes after the pages of a snapshot: the SHA-256 of all preceding bytes. Pages are multiples of 512 bytes, so the file size
 * shows whether the trailer is present. Stateless.
 */
final class Trailer {
    static final int BYTES = 32;
    private static final int LEAST_PAGE = 512;
    private static final int BUFFER_BYTES = 1 << 18;

    private Trailer() {}

    static boolean isPresent(long fileBytes) {
        return fileBytes % LEAST_PAGE == BYTES;
    }

    /** Appends the trailer to a complete file and syncs it. */
    static void append(Path file) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long length = channel.size();
            ByteBuffer trailer = ByteBuffer.wrap(digest(channel, length));
            while (trailer.hasRemaining()) {
                channel.write(trailer, length + trailer.position());
            }
            channel.force(true);
        } catch (IOException e) {
            throw new SnapshotInaccessible(file, "write", e);
        }
    }

    /** @throws SnapshotDamaged if the trailer is missing or does not match the content */
    static void verify(Path file) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            long size = channel.size();
            if (!isPresent(size)) {
                throw new SnapshotDamaged(
                        file,
                        Math.max(0, size - BYTES),
                        size,
                        "a file of %d bytes has no trailing checksum".formatted(size));
            }
            byte[] promised = new byte[BYTES];
            ByteBuffer target = ByteBuffer.wrap(promised);
            while (target.hasRemaining() && channel.read(target, size - target.remaining()) >= 0) {
                // A read may return fewer bytes than requested.
            }
            byte[] found = digest(channel, size - BYTES);
            if (!MessageDigest.isEqual(promised, found)) {
                throw new SnapshotDamaged(
                        file,
                        0,
                        size,
                        "its SHA-256 is %s, but its trailer contains %s"
                                .formatted(
                                        HexFormat.of().formatHex(found),
                                        HexFormat.of().formatHex(promised)));
            }
        } catch (IOException e) {
            throw new SnapshotInaccessible(file, "read", e);
        }
    }

    private static byte[] digest(FileChannel channel, long length) throws IOException {
        MessageDigest digest = Sha256.digest();
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        long done = 0;
        while (done < length) {
            buffer.clear().limit((int) Math.min(BUFFER_BYTES, length - done));
            int read = channel.read(buffer, done);
            if (read < 0) {
                throw new IOException("the file shrank from %d to %d bytes while it was read".formatted(length, done));
            }
            digest.update(buffer.flip());
            done += read;
        }
        return digest.digest();
    }
}
