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
     * Writes a small file. A missing folder is made for its owner alone.
     *
     * @param mode such as {@code rw-------}; nobody else may read the file even for a moment
     * @throws UncheckedIOException when the disk refuses; what was there stays
     */
    public static void write(Path file, String text, String mode) {
        try {
            Folders.createPrivate(folderOf(file));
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
            Files.setPosixFilePermissions(fresh, permissions); // whatever the process's umask is
            publish(fresh, file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    /** Gives a finished file its name, under which another one may be. Both are in one folder. */
    public static void publish(Path finished, Path file) throws IOException {
        Folders.sync(finished);
        Files.move(finished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        Folders.sync(folderOf(file));
    }

    private static Path folderOf(Path file) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        if (folder == null) {
            throw new IOException(file + " is not a file");
        }
        return folder;
    }
}
