package io.kvorum.kubelet.volume;

import io.kvorum.kubelet.linux.PinnedFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Gives a volume to a pod's group: group-writable, and what is made in a folder belongs to the group too. Follows no link,
 * for other pods may be writing there. Stateless.
 */
final class GroupOwnership {
    private static final int FILE_BITS = 0660;
    private static final int FOLDER_BITS = 02770;
    private static final int PERMISSION_BITS = 07777;
    /** Each level costs an open file; deeper ones keep their owner. */
    private static final int DEEPEST = 1000;

    private final int group;

    GroupOwnership(long group) {
        this.group = (int) group;
    }

    /** Whether the topmost folder is as {@link #give} leaves it, which it does last. */
    boolean holds(Path volume) throws IOException {
        return (int) Files.getAttribute(volume, "unix:gid") == group
                && ((int) Files.getAttribute(volume, "unix:mode") & FOLDER_BITS) == FOLDER_BITS;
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
        if (file.isFolder() && depth < DEEPEST) {
            try (DirectoryStream<Path> content = Files.newDirectoryStream(file.path())) {
                for (Path each : content) {
                    giveChild(file, each.getFileName(), depth + 1);
                }
            }
        }
        Path path = file.path();
        int wanted = (file.mode() & PERMISSION_BITS) | (file.isFolder() ? FOLDER_BITS : FILE_BITS);
        boolean owned = (int) Files.getAttribute(path, "unix:gid") == group;
        if (!owned) {
            Files.setAttribute(path, "unix:gid", group);
        }
        // A change of owner takes the setuid and setgid bits away.
        if (!owned || (file.mode() & PERMISSION_BITS) != wanted) {
            Files.setAttribute(path, "unix:mode", wanted);
        }
    }

    private void giveChild(PinnedFile folder, Path name, int depth) throws IOException {
        try (PinnedFile child = folder.child(name)) {
            give(child, depth);
        } catch (NoSuchFileException gone) {
            // Its owner was faster.
        }
    }
}
