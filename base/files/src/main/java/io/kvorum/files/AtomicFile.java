package io.kvorum.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;

/**
 * Replaces files atomically and durably: a crash or power loss leaves either the old or the new content, and always the new content once
 * the call has returned. Writes to the same file are serialized.
 */
public final class AtomicFile {
    private AtomicFile() {}

    /**
     * Writes a small file. A missing directory is created with owner-only permissions.
     *
     * @param mode such as {@code rw-------}; the file never has wider permissions, even briefly
     * @throws UncheckedIOException if the write fails; the old content is preserved
     */
    public static void write(Path file, String text, String mode) {
        try {
            Directories.createPrivate(directoryOf(file));
            Path fresh = file.resolveSibling(file.getFileName() + ".new");
            Files.deleteIfExists(fresh);
            var permissions = PosixFilePermissions.fromString(mode);
            var create = EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            try (var out = FileChannel.open(fresh, create, PosixFilePermissions.asFileAttribute(permissions))) {
                ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
                while (bytes.hasRemaining()) {
                    out.write(bytes);
                }
            }
            Files.setPosixFilePermissions(fresh, permissions); // regardless of the process's umask
            publish(fresh, file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    /** Renames a finished file, replacing any existing one. Both must be in the same directory. */
    public static void publish(Path finished, Path file) throws IOException {
        Directories.sync(finished);
        Files.move(finished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        Directories.sync(directoryOf(file));
    }

    private static Path directoryOf(Path file) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null) {
            throw new IOException(file + " is not a file");
        }
        return directory;
    }
}
