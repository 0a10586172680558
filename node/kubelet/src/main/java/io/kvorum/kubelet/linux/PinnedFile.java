package io.kvorum.kubelet.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file or folder held by an open descriptor ({@code O_PATH}): whatever becomes of its name, {@link #path} leads to this
 * one. For folders that others write, where a name may be exchanged between two looks. Any thread.
 */
public final class PinnedFile implements AutoCloseable {
    private static final int TYPE_BITS = 0170000;
    private static final int FOLDER_BITS = 0040000;
    private static final int REGULAR_BITS = 0100000;
    private static final int LINK_BITS = 0120000;

    private final int descriptor;
    private final int mode;

    private PinnedFile(int descriptor) throws IOException {
        this.descriptor = descriptor;
        this.mode = (int) Files.getAttribute(path(), "unix:mode");
    }

    /** Follows links: for paths that only this process and the machine's administrator write. */
    public static PinnedFile of(Path trusted) throws IOException {
        return new PinnedFile(Descriptors.open(trusted, Descriptors.O_PATH));
    }

    /** What lies in this folder by that name, a link itself and not what it names. */
    public PinnedFile child(Path name) throws IOException {
        return new PinnedFile(Descriptors.open(path().resolve(name), Descriptors.O_PATH | Descriptors.O_NOFOLLOW));
    }

    /** Good for file operations, {@code mount} and names below it as long as this is open. */
    public Path path() {
        return Path.of("/proc/self/fd", Integer.toString(descriptor));
    }

    /** Type and permission bits as they were when it was opened. */
    public int mode() {
        return mode;
    }

    public boolean isFolder() {
        return (mode & TYPE_BITS) == FOLDER_BITS;
    }

    public boolean isRegular() {
        return (mode & TYPE_BITS) == REGULAR_BITS;
    }

    public boolean isLink() {
        return (mode & TYPE_BITS) == LINK_BITS;
    }

    @Override
    public void close() {
        Descriptors.close(descriptor);
    }
}
