package io.kvorum.kubelet.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file or directory held by an {@code O_PATH} descriptor, so that {@link #path} refers to it even after a rename. Prevents races in
 * directories that other processes can modify. Thread-safe.
 */
public final class PinnedFile implements AutoCloseable {
    private static final int TYPE_BITS = 0170000;
    private static final int DIRECTORY_BITS = 0040000;
    private static final int REGULAR_BITS = 0100000;
    private static final int LINK_BITS = 0120000;

    private final int descriptor;
    private final int mode;

    private PinnedFile(int descriptor) throws IOException {
        this.descriptor = descriptor;
        this.mode = (int) Files.getAttribute(path(), "unix:mode");
    }

    /** Opens a path and follows symbolic links, so use it only for paths that only this process and the administrator can write. */
    public static PinnedFile of(Path trusted) throws IOException {
        return new PinnedFile(FileDescriptors.open(trusted, FileDescriptors.O_PATH));
    }

    /** The entry with this name, without following a symbolic link. */
    public PinnedFile child(Path name) throws IOException {
        return new PinnedFile(
                FileDescriptors.open(path().resolve(name), FileDescriptors.O_PATH | FileDescriptors.O_NOFOLLOW));
    }

    /** Returns a path that is valid for file operations, {@code mount} and resolving child names while this file is open. */
    public Path path() {
        return Path.of("/proc/self/fd", Integer.toString(descriptor));
    }

    /** Returns the type and permission bits that the file had when it was opened. */
    public int mode() {
        return mode;
    }

    public boolean isDirectory() {
        return (mode & TYPE_BITS) == DIRECTORY_BITS;
    }

    public boolean isRegular() {
        return (mode & TYPE_BITS) == REGULAR_BITS;
    }

    public boolean isLink() {
        return (mode & TYPE_BITS) == LINK_BITS;
    }

    @Override
    public void close() {
        FileDescriptors.close(descriptor);
    }
}
