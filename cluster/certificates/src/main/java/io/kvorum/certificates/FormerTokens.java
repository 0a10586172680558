package io.kvorum.certificates;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The hashes of previous server tokens, in {@code server/former-tokens}. Flags, files and units may still contain such a token when the
 * server restarts months after a rotation.
 */
final class FormerTokens {
    private final Path file;

    FormerTokens(Path serverDirectory) {
        this.file = serverDirectory.resolve("former-tokens");
    }

    boolean contains(String password) {
        return hashes().contains(Sha256.hex(password));
    }

    void add(String password) {
        if (!contains(password)) {
            AtomicFile.write(file, String.join("\n", hashes()) + "\n" + Sha256.hex(password) + "\n", "rw-------");
        }
    }

    private List<String> hashes() {
        try {
            return Files.exists(file)
                    ? Files.readAllLines(file).stream()
                            .filter(line -> !line.isBlank())
                            .toList()
                    : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }
}
