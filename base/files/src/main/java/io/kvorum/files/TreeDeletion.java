package io.kvorum.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;

/**
 * Deletes a file or directory recursively. Every step is relative to an open directory and follows no symbolic link, so a process that
 * still writes there cannot redirect the deletion. Stateless.
 */
final class TreeDeletion {
    /**
     * Deeper directories are first moved to the top, because a container can nest more levels than the file descriptor and stack limits
     * allow.
     */
    private static final int DEEPEST = 100;

    private final SecureDirectoryStream<Path> top;
    private final Path name;
    private int moved;

    private TreeDeletion(SecureDirectoryStream<Path> top, Path name) {
        this.top = top;
        this.name = name;
    }

    /** Deletes the path if it exists. Its parent directory is trusted. */
    static void delete(Path path) throws IOException {
        Path parent = path.toAbsolutePath().getParent();
        if (parent == null || !Files.isDirectory(parent)) {
            return;
        }
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(parent)) {
            if (!(stream instanceof SecureDirectoryStream<Path> top)) {
                throw new IOException(
                        "the file system does not support deleting files relative to an open directory: " + path);
            }
            TreeDeletion deletion = new TreeDeletion(top, path.getFileName());
            deletion.delete(top, path.getFileName(), 0);
            for (int each = 0; each < deletion.moved; each++) {
                deletion.delete(top, deletion.movedName(each), 0);
            }
        }
    }

    private Path movedName(int count) {
        return Path.of(name + ".deep-" + count);
    }

    private void delete(SecureDirectoryStream<Path> directory, Path child, int depth) throws IOException {
        try {
            if (!isDirectory(directory, child)) {
                directory.deleteFile(child);
            } else if (depth == DEEPEST) {
                directory.move(child, top, movedName(moved));
                moved++;
            } else {
                try (SecureDirectoryStream<Path> below =
                        directory.newDirectoryStream(child, LinkOption.NOFOLLOW_LINKS)) {
                    for (Path each : below) {
                        delete(below, each.getFileName(), depth + 1);
                    }
                }
                directory.deleteDirectory(child);
            }
        } catch (NoSuchFileException gone) {
            // Already deleted concurrently.
        }
    }

    private static boolean isDirectory(SecureDirectoryStream<Path> directory, Path child) throws IOException {
        return directory
                .getFileAttributeView(child, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .readAttributes()
                .isDirectory();
    }
}
