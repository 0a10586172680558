package io.kvorum.status.doctor.bundle;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.zip.GZIPOutputStream;

/** Writes text files to a new gzip-compressed tar archive that only its owner can read. Stateless. */
final class TarArchive {
    private static final int BLOCK_BYTES = 512;

    private TarArchive() {}

    /** @param entries by name, which is ASCII and shorter than 100 characters */
    static void write(Path file, SortedMap<String, String> entries, Instant time) throws IOException {
        var ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        SeekableByteChannel channel =
                Files.newByteChannel(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), ownerOnly);
        try (channel;
                OutputStream out = new GZIPOutputStream(Channels.newOutputStream(channel))) {
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                byte[] content = entry.getValue().getBytes(StandardCharsets.UTF_8);
                out.write(header(entry.getKey(), content.length, time));
                out.write(content);
                out.write(new byte[Math.floorMod(-content.length, BLOCK_BYTES)]);
            }
            out.write(new byte[2 * BLOCK_BYTES]);
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    private static byte[] header(String name, int sizeBytes, Instant time) {
        byte[] header = new byte[BLOCK_BYTES];
        put(header, 0, name);
        put(header, 100, "0000600");
        put(header, 108, "0000000");
        put(header, 116, "0000000");
        put(header, 124, "%011o".formatted(sizeBytes));
        put(header, 136, "%011o".formatted(time.getEpochSecond()));
        put(header, 148, " ".repeat(8));
        put(header, 156, "0");
        put(header, 257, "ustar");
        put(header, 263, "00");
        int checksum = 0;
        for (byte each : header) {
            checksum += each;
        }
        put(header, 148, "%06o\0".formatted(checksum));
        return header;
    }

    private static void put(byte[] header, int offset, String text) {
        System.arraycopy(text.getBytes(StandardCharsets.US_ASCII), 0, header, offset, text.length());
    }
}
