package io.kvorum.kubelet.linux;

import java.nio.file.Path;
import java.util.List;

/** Mounting and unmounting; called from any thread. */
public interface Mounts {
    /** Mounts a fresh file system in memory. */
    void mountTmpfs(Path target, Tmpfs options);

    /**
     * Shows a file or folder, with what is mounted below it, at a second place.
     *
     * @param shared whether what is mounted at the second place later shows at the first one too
     */
    void bind(Path source, Path target, boolean shared);

    /** Shows the layers of an image as one folder that nobody can write to; the options name them, as overlayfs wants it. */
    void mountLayers(Path target, List<String> options);

    /**
     * Mounts the file system on a block device.
     *
     * @param kind such as {@code ext4}
     */
    void mountDisk(String kind, Path device, Path target, List<String> options);

    /**
     * Mounts what another machine serves, by the operating system's programs.
     *
     * @param kind of file system, such as {@code nfs}
     */
    void mountShare(String kind, String source, Path target, List<String> options);

    /** Where something is mounted at or below a folder, as often as mounts are stacked there; outer ones first. */
    List<Path> below(Path folder);

    /** Detaches what was mounted there last, with all below it; nothing mounted is fine. */
    void unmount(Path target);

    /** Whether something is mounted exactly there. */
    default boolean isMounted(Path target) {
        return below(target).stream().anyMatch(target::equals);
    }
}
