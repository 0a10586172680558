package io.kvorum.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;

/**
 * Replaces files atomically and durably: a crash or power loss leaves either the old or the new content, and always the new content once
 * the call has returned. Writes to the same file are serialized.
 */
public final class AtomicFile {
    private AtomicFile() {}

    /**
     * Writes a small file. A missing directory is created with owner-only permissions. A file that already has this content is not
     * rewritten, so such a call succeeds on a full disk.
     *
     * @param mode such as {@code rw-------}; the file never has wider permissions, even briefly
     * @throws UncheckedIOException if the write fails; the old content is preserved
     */
    public static void write(Path file, String text, String mode) {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        var permissions = PosixFilePermissions.fromString(mode);
        try {
            if (isUnchanged(file, content, permissions)) {
                // The previous writer may have been killed before it synced.
                Directories.sync(file);
                Directories.sync(directoryOf(file));
            } else {
                replace(file, content, permissions);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    private static boolean isUnchanged(Path file, byte[] content, Set<PosixFilePermission> permissions) {
        try {
            var present = Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return present.isRegularFile()
                    && present.size() == content.length
                    && present.permissions().equals(permissions)
                    && Arrays.equals(Files.readAllBytes(file), content);
        } catch (IOException missingOrUnreadable) {
            return false;
        }
    }

    private static void replace(Path file, byte[] content, Set<PosixFilePermission> permissions) throws IOException {
        Directories.createPrivate(directoryOf(file));
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(fresh);
        var create = EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (var out = FileChannel.open(fresh, create, PosixFilePermissions.asFileAttribute(permissions))) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
        }
        Files.setPosixFilePermissions(fresh, permissions); // regardless of the process's umask
        publish(fresh, file);
    }

    /** Makes the path a symbolic link to the target, replacing a file or another link. */
    public static void link(Path link, Path target) throws IOException {
        if (Files.isSymbolicLink(link) && Files.readSymbolicLink(link).equals(target)) {
            return;
        }
        Path fresh = link.resolveSibling(link.getFileName() + ".new");
        Files.deleteIfExists(fresh);
        Files.createSymbolicLink(fresh, target);
        Files.move(fresh, link, StandardCopyOption.ATOMIC_MOVE);
        Directories.sync(directoryOf(link));
    }

    /** Deletes the file, if it exists, so that a power loss does not bring it back. */
    public static void delete(Path file) {
        try {
            if (Files.deleteIfExists(file)) {
                Directories.sync(directoryOf(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + file, e);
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
