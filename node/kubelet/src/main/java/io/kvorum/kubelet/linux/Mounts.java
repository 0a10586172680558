package io.kvorum.kubelet.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/** Mounts and unmounts file systems. Thread-safe. */
public interface Mounts {
    /** Mounts a new tmpfs. */
    void mountTmpfs(Path target, Tmpfs options);

    /**
     * Bind-mounts a file or directory recursively.
     *
     * @param shared true if later mounts under the target propagate to the source
     */
    void bind(Path source, Path target, boolean shared);

    /** Mounts the layers of an image as a read-only overlayfs. The options list the layers. */
    void mountLayers(Path target, List<String> options);

    /**
     * Mounts the file system of a block device.
     *
     * @param kind the file system type, such as {@code ext4}
     */
    void mountDisk(String kind, Path device, Path target, List<String> options);

    /**
     * Mounts a network file system with the host's mount helpers.
     *
     * @param kind the file system type, such as {@code nfs}
     */
    void mountShare(String kind, String source, Path target, List<String> options);

    /** The mount points at or under a directory, outer ones first. Stacked mounts appear once each. */
    List<Path> below(Path directory);

    /** Detaches the topmost mount and its submounts. Succeeds if nothing is mounted. */
    void unmount(Path target);

    /** Returns true if this exact path is a mount point. */
    default boolean isMounted(Path target) {
        return below(target).stream().anyMatch(target::equals);
    }

    /** Like {@link #isMounted}, but usually without reading the mount table, which grows with the pods. */
    default boolean isTmpfsMounted(Path target) throws IOException {
        boolean isOnOwnDevice = Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)
                && !Files.getAttribute(target, "unix:dev")
                        .equals(Files.getAttribute(target.resolveSibling(""), "unix:dev"));
        return isOnOwnDevice || isMounted(target);
    }
}
