package io.kvorum.pki;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;

/** Reads and writes {@code server/token} and its backup. Stateless. */
public final class ServerTokenFile {
    private ServerTokenFile() {}

    public static BackedUpFile in(Path serverDirectory) {
        return new BackedUpFile(serverDirectory.resolve("token"), "rw-------");
    }

    /**
     * Returns the token, from the backup if the file is missing or damaged; empty if neither has one. Changes no file.
     *
     * @throws PkiException if the file cannot be read, or contains other text
     */
    public static Optional<ServerToken> read(Path serverDirectory) {
        Path file = serverDirectory.resolve("token");
        try {
            return in(serverDirectory).read().map(ServerToken::parse);
        } catch (UncheckedIOException e) {
            throw new PkiException(file, "cannot be read: " + e.getCause(), e);
        } catch (PkiException e) {
            throw new PkiException(file, String.valueOf(e.getMessage()), e);
        }
    }

    public static void write(Path serverDirectory, ServerToken token) {
        in(serverDirectory).write(token.secureForm() + "\n");
    }
}
