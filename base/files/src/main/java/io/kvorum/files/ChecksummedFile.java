package io.kvorum.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/** A small owner-only text file whose first line is the CRC32C of the rest. Stateless. */
public final class ChecksummedFile {
    private ChecksummedFile() {}

    /** Returns the text; empty if the file is missing, unreadable or damaged. */
    public static Optional<String> read(Path file) {
        try {
            String content = Files.readString(file);
            String text = content.substring(content.indexOf('\n') + 1);
            return content.equals(withChecksum(text)) ? Optional.of(text) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** @throws UncheckedIOException if the write fails; the old content is preserved */
    public static void write(Path file, String text) {
        AtomicFile.write(file, withChecksum(text), "rw-------");
    }

    private static String withChecksum(String text) {
        var checksum = new CRC32C();
        checksum.update(text.getBytes(StandardCharsets.UTF_8));
        return "crc32c %08x\n%s".formatted(checksum.getValue(), text);
    }
}
