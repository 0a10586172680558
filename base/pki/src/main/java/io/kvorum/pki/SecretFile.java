package io.kvorum.pki;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Checks files that hold secrets. Stateless. */
public final class SecretFile {
    private SecretFile() {}

    /** @throws PkiException if users other than the owner can read the file */
    public static void rejectIfReadableByOthers(Path file) {
        try {
            String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
            if (!mode.endsWith("------")) {
                throw new PkiException(
                        file,
                        "contains a secret but is readable by other users (mode %s)".formatted(mode),
                        "run chmod 600 on it",
                        null);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the mode of " + file, e);
        }
    }
}
