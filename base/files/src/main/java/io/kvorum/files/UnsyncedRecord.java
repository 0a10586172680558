package io.kvorum.files;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A file of a few numbers and their checksum, cheap enough to overwrite after each commit. It is never synced, so after a power loss it
 * may be old or invalid. Not thread-safe.
 */
public final class UnsyncedRecord implements AutoCloseable {
    private final Path path;
    /** Not a FileChannel, which an interrupt would close. */
    private volatile @Nullable RandomAccessFile file;

    public UnsyncedRecord(Path path) {
        this.path = path;
    }

    /** Returns empty if the file is missing or invalid. */
    public static Optional<long[]> read(Path path, int count) {
        ByteBuffer bytes = ByteBuffer.wrap(FileDamage.read(path));
        int length = count * Long.BYTES;
        if (bytes.limit() < length + Integer.BYTES || bytes.getInt(length) != checksum(bytes, length)) {
            return Optional.empty();
        }
        long[] numbers = new long[count];
        bytes.asLongBuffer().get(numbers);
        return Optional.of(numbers);
    }

    /** Overwrites the record, and opens or creates the file if necessary. */
    public void write(long... numbers) throws IOException {
        int length = numbers.length * Long.BYTES;
        ByteBuffer bytes = ByteBuffer.allocate(length + Integer.BYTES);
        bytes.asLongBuffer().put(numbers);
        bytes.putInt(length, checksum(bytes, length));
        RandomAccessFile out = file;
        if (out == null) {
            out = new RandomAccessFile(path.toFile(), "rw");
            file = out;
        }
        out.seek(0);
        out.write(bytes.array());
    }

    private static int checksum(ByteBuffer bytes, int length) {
        var crc = new CRC32C();
        crc.update(bytes.slice(0, length));
        return (int) crc.getValue();
    }

    @Override
    public void close() throws IOException {
        RandomAccessFile out = file;
        file = null;
        if (out != null) {
            out.close();
        }
    }
}
