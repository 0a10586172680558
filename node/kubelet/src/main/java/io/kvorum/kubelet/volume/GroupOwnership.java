package io.kvorum.kubelet.volume;

import io.kvorum.kubelet.linux.PinnedFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Applies a pod's fsGroup to a volume: makes files group-writable and sets the setgid bit on directories. Follows no symbolic link,
 * because other pods may be writing there. Stateless.
 */
final class GroupOwnership {
    private static final int FILE_BITS = 0660;
    private static final int DIRECTORY_BITS = 02770;
    private static final int PERMISSION_BITS = 07777;
    /** Limits the directory depth, because each level holds a file open. Deeper files keep their owner. */
    private static final int DEEPEST = 1000;

    private final int group;

    GroupOwnership(long group) {
        this.group = (int) group;
    }

    /** Returns true if the root directory has the group and mode that {@link #give} sets last. */
    boolean holds(Path volume) throws IOException {
        return (int) Files.getAttribute(volume, "unix:gid") == group
                && ((int) Files.getAttribute(volume, "unix:mode") & DIRECTORY_BITS) == DIRECTORY_BITS;
    }

    void give(Path volume) throws IOException {
        try (PinnedFile top = PinnedFile.of(volume)) {
            give(top, 0);
        }
    }

    private void give(PinnedFile file, int depth) throws IOException {
        if (file.isLink()) {
            return;
        }
        if (file.isDirectory() && depth < DEEPEST) {
            try (DirectoryStream<Path> content = Files.newDirectoryStream(file.path())) {
                for (Path each : content) {
                    giveChild(file, each.getFileName(), depth + 1);
                }
            }
        }
        Path path = file.path();
        int wanted = (file.mode() & PERMISSION_BITS) | (file.isDirectory() ? DIRECTORY_BITS : FILE_BITS);
        boolean owned = (int) Files.getAttribute(path, "unix:gid") == group;
        if (!owned) {
            Files.setAttribute(path, "unix:gid", group);
        }
        // A change of owner clears the setuid and setgid bits.
        if (!owned || (file.mode() & PERMISSION_BITS) != wanted) {
            Files.setAttribute(path, "unix:mode", wanted);
        }
    }

    private void giveChild(PinnedFile directory, Path name, int depth) throws IOException {
        try (PinnedFile child = directory.child(name)) {
            give(child, depth);
        } catch (NoSuchFileException gone) {
            // Its owner removed it meanwhile.
        }
    }
}
