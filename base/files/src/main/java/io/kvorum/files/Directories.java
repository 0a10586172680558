package io.kvorum.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/** Creates, syncs and deletes directories. Stateless. */
public final class Directories {
    private Directories() {}

    /** Creates the directory and its parents with owner-only permissions, and syncs the new entries. */
    public static void createPrivate(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            createPrivate(parent);
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            sync(parent);
        }
    }

    /**
     * Syncs the content of a file or the entries of a directory to disk. New and renamed files are durable only after their directory is
     * synced.
     */
    public static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Syncs the directory recursively. */
    public static void syncAll(Path directory) throws IOException {
        try (Stream<Path> found = Files.walk(directory)) {
            for (Path each : found.filter(path -> Files.isRegularFile(path) || Files.isDirectory(path))
                    .toList()) {
                sync(each);
            }
        }
    }

    public static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.findAny().isEmpty();
        }
    }

    /** Returns the sorted entries of a directory; empty if it does not exist. */
    public static List<String> names(Path directory) throws IOException {
        try (Stream<Path> found = Files.list(directory)) {
            return found.map(each -> each.getFileName().toString()).sorted().toList();
        } catch (NoSuchFileException | NotDirectoryException none) {
            return List.of();
        }
    }

    /** Deletes a file or directory recursively without following symbolic links. Does nothing if it does not exist. */
    public static void delete(Path path) throws IOException {
        TreeDeletion.delete(path);
    }
}
