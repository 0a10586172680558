package io.kvorum.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/** Distinguishes damage to a text file from an administrator's edit. Stateless. */
public final class FileDamage {
    private FileDamage() {}

    /** Reads a file that may be damaged. A missing file has no bytes. */
    public static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            return new byte[0];
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /** Reads and {@linkplain #text(byte[]) decodes} a file; empty if it is missing. */
    public static Optional<String> text(Path file) {
        return text(read(file));
    }

    /** Decodes the content; empty if it is blank, contains a zero byte or is not UTF-8. */
    public static Optional<String> text(byte[] content) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(content))
                    .toString();
            return text.isBlank() || text.indexOf(0) >= 0 ? Optional.empty() : Optional.of(text);
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }

    /** Returns true if the content is not text, is a truncated copy of the original, or differs from it in a single bit. */
    public static boolean isDamagedCopy(byte[] content, String original) {
        byte[] expected = original.getBytes(StandardCharsets.UTF_8);
        int first = Arrays.mismatch(content, expected);
        if (first < 0) {
            return false;
        }
        if (first == content.length || text(content).isEmpty()) {
            return true;
        }
        return content.length == expected.length
                && Integer.bitCount((content[first] ^ expected[first]) & 0xff) == 1
                && Arrays.equals(content, first + 1, content.length, expected, first + 1, expected.length);
    }
}
