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
public final class Folders {
    private Folders() {}

    /** Makes the folder and its parents, readable by the owner alone. */
    public static void createPrivate(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(
                    folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
    }

    /** Waits until the disk has the content of a file, or the names in a folder: new and renamed files are on it only then. */
    public static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Waits until the disk has the folder and everything below it. */
    public static void syncAll(Path folder) throws IOException {
        try (Stream<Path> found = Files.walk(folder)) {
            for (Path each : found.filter(path -> Files.isRegularFile(path) || Files.isDirectory(path))
                    .toList()) {
                sync(each);
            }
        }
    }

    public static boolean isEmpty(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.findAny().isEmpty();
        }
    }

    /** What is in a folder, sorted; nothing if there is no such folder. */
    public static List<String> names(Path folder) throws IOException {
        try (Stream<Path> found = Files.list(folder)) {
            return found.map(each -> each.getFileName().toString()).sorted().toList();
        } catch (NoSuchFileException | NotDirectoryException none) {
            return List.of();
        }
    }

    /** Deletes a file or folder with all below it, but nothing that a link in it names; fine if there is none. */
    public static void delete(Path path) throws IOException {
        TreeDeletion.delete(path);
    }
}
