package io.kvorum.kubelet.volume;

import io.kvorum.files.Directories;
import io.kvorum.kubelet.linux.ProjectQuota;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Manages the directories of {@code local-path} persistent volumes. Thread-safe and idempotent. */
public final class LocalPathDirectories {
    /** The minimum free space in percent. Below it, a node has disk pressure and accepts no pods, so no volume is created either. */
    private static final int KEPT_PERCENT = 5;

    private LocalPathDirectories() {}

    /**
     * Creates a directory that any user can write. An existing directory is kept.
     *
     * @param bytes the quota, if the file system supports quotas; 0 for none
     * @return true if the quota is enforced
     */
    public static boolean make(LocalPathDirectory directory, long bytes) throws IOException {
        Files.createDirectories(directory.root());
        restrictIfPresent(directory.root());
        make(directory);
        return bytes > 0 && ProjectQuota.limit(directory.path(), bytes);
    }

    /** Makes a root inaccessible to other users of the host, as K3s does. The volumes under it are writable by any container user. */
    public static void restrictIfPresent(Path root) throws IOException {
        Set<PosixFilePermission> ownerOnly = PosixFilePermissions.fromString("rwx------");
        if (Files.isDirectory(root) && !Files.getPosixFilePermissions(root).equals(ownerOnly)) {
            Files.setPosixFilePermissions(root, ownerOnly);
        }
    }

    /**
     * Changes the quota of an existing directory. A missing one is not created, because its data may be mounted there later.
     *
     * @return true if the quota is enforced
     */
    public static boolean resize(LocalPathDirectory directory, long bytes) throws IOException {
        directory.requireNoLinks();
        return Files.isDirectory(directory.path(), LinkOption.NOFOLLOW_LINKS)
                && ProjectQuota.limit(directory.path(), bytes);
    }

    /**
     * Like {@link #make} on a shared file system. A missing parent directory means that the share is not mounted.
     *
     * @return false, because there is no quota
     */
    public static boolean makeOnShare(LocalPathDirectory directory) throws IOException {
        if (!Files.isDirectory(directory.root())) {
            throw new IOException("the directory %s does not exist; mount the share".formatted(directory.root()));
        }
        make(directory);
        return false;
    }

    private static void make(LocalPathDirectory volume) throws IOException {
        Path directory = volume.path();
        volume.requireNoLinks();
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            FileStore disk = Files.getFileStore(volume.root());
            requireSpace(volume.root(), disk.getUsableSpace(), disk.getTotalSpace());
            Files.createDirectories(volume.parent());
            Files.createDirectory(directory);
        }
        // Also after a crash at this point, because nothing else makes it writable for the container's user.
        if (Directories.isEmpty(directory)) {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
            for (Path each = directory;
                    each.startsWith(volume.root());
                    each = each.resolve("..").normalize()) {
                Directories.sync(each);
            }
        }
    }

    /** Returns the free space that a new volume needs on the disk of this storage path. */
    public static long requiredFreeBytes(Path root) {
        return root.toFile().getTotalSpace() / 100 * KEPT_PERCENT;
    }

    static void requireSpace(Path parent, long usableBytes, long totalBytes) throws IOException {
        if (usableBytes < totalBytes / 100 * KEPT_PERCENT) {
            throw new IOException("the disk of %s is nearly full: %d of %d MB are free; free some space there"
                    .formatted(parent, usableBytes >> 20, totalBytes >> 20));
        }
    }
}
