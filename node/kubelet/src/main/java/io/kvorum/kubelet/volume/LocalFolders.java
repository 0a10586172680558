package io.kvorum.kubelet.volume;

import io.kvorum.files.Folders;
import io.kvorum.kubelet.linux.ProjectQuota;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** The folders that are persistent volumes of the class {@code local-path}. Any thread; what is asked for twice is fine. */
public final class LocalFolders {
    /** The share of a disk below which a node is under pressure and takes no pods: no new data begins there either. */
    private static final int KEPT_PERCENT = 5;

    private LocalFolders() {}

    /**
     * For whatever user a container runs as. A folder that is there already stays.
     *
     * @param bytes that it is to hold at most, where the file system keeps such limits; 0 for as much as there is
     * @return whether it is held to them
     */
    public static boolean make(LocalFolder folder, long bytes) throws IOException {
        Files.createDirectories(folder.root());
        restrictIfPresent(folder.root());
        make(folder);
        return bytes > 0 && ProjectQuota.limit(folder.path(), bytes);
    }

    /** Closes a root to other users of the host, as K3s does. The volumes below it are writable for any user of a container. */
    public static void restrictIfPresent(Path root) throws IOException {
        Set<PosixFilePermission> ownerOnly = PosixFilePermissions.fromString("rwx------");
        if (Files.isDirectory(root) && !Files.getPosixFilePermissions(root).equals(ownerOnly)) {
            Files.setPosixFilePermissions(root, ownerOnly);
        }
    }

    /**
     * Gives a folder that is there another size; one that is missing stays so, and what may be mounted there later its data.
     *
     * @return whether it is held to it
     */
    public static boolean resize(LocalFolder folder, long bytes) throws IOException {
        folder.requireNoLinks();
        return Files.isDirectory(folder.path(), LinkOption.NOFOLLOW_LINKS) && ProjectQuota.limit(folder.path(), bytes);
    }

    /**
     * As {@link #make} on a file system that other machines have too: where it is not mounted, the parent folder is missing.
     *
     * @return false: nothing limits it
     */
    public static boolean makeOnShare(LocalFolder folder) throws IOException {
        if (!Files.isDirectory(folder.root())) {
            throw new IOException("the directory %s does not exist; mount the share".formatted(folder.root()));
        }
        make(folder);
        return false;
    }

    private static void make(LocalFolder volume) throws IOException {
        Path folder = volume.path();
        volume.requireNoLinks();
        if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
            FileStore disk = Files.getFileStore(volume.root());
            requireRoom(volume.root(), disk.getUsableSpace(), disk.getTotalSpace());
            Files.createDirectories(volume.parent());
            Files.createDirectory(folder);
        }
        // also when an earlier life ended right here: nobody else opens it to the container's user
        if (Folders.isEmpty(folder)) {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
            for (Path each = folder;
                    each.startsWith(volume.root());
                    each = each.resolve("..").normalize()) {
                Folders.sync(each);
            }
        }
    }

    static void requireRoom(Path parent, long usableBytes, long totalBytes) throws IOException {
        if (usableBytes < totalBytes / 100 * KEPT_PERCENT) {
            throw new IOException("the disk of %s is nearly full: %d of %d MB are free; free some space there"
                    .formatted(parent, usableBytes >> 20, totalBytes >> 20));
        }
    }

    /**
     * With all that is in it.
     *
     * @return false: nothing limits it any more
     */
    public static boolean remove(LocalFolder folder) throws IOException {
        folder.requireNoLinks();
        ProjectQuota.release(folder.path());
        Folders.delete(folder.path());
        return false;
    }
}
