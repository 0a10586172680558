package io.kvorum.model.compression;

import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;

/**
 * Opens compressed data, which can expand to any size. A read beyond the limit throws a {@link ZipException}. Closing a stream closes its
 * source. Stateless.
 */
public final class Decompression {
    private Decompression() {}

    public static InputStream gzip(InputStream compressed, long maxBytes) throws IOException {
        return new Limited(new GZIPInputStream(compressed), maxBytes);
    }

    public static InputStream firstZipEntry(InputStream archive, long maxBytes) throws IOException {
        var zip = new ZipInputStream(archive);
        if (zip.getNextEntry() == null) {
            zip.close();
            throw new ZipException("it is not a zip file, or it is empty");
        }
        return new Limited(zip, maxBytes);
    }

    public static InputStream zipEntry(ZipFile archive, ZipEntry entry, long maxBytes) throws IOException {
        return new Limited(archive.getInputStream(entry), maxBytes);
    }

    private static final class Limited extends InputStream {
        private final InputStream plain;
        private final long maxBytes;
        private long readBytes;

        Limited(InputStream plain, long maxBytes) {
            this.plain = plain;
            this.maxBytes = maxBytes;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int count = plain.read(buffer, offset, length);
            readBytes += Math.max(0, count);
            if (readBytes > maxBytes) {
                throw new ZipException(
                        "it expands to more than the %d bytes that are available for it".formatted(maxBytes));
            }
            return count;
        }

        @Override
        public void close() throws IOException {
            plain.close();
        }
    }
}
