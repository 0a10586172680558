package io.kvorum.kubelet.volume;

import io.kvorum.files.Directories;
import io.kvorum.kubelet.linux.ProjectQuota;
import io.kvorum.model.linux.DiskSpace;
import io.kvorum.model.release.RemoveAfter;
import io.kvorum.nodestate.replaced.EntryUsage;
import io.kvorum.nodestate.replaced.Erasure;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.process.Command;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Hands the directories of deleted {@code local-path} volumes to the node's store of kept data. Thread-safe and idempotent. */
public record DeletedVolumes(ReplacedData store) {
    private static final Duration COPY_LIMIT = Duration.ofHours(6);

    /** The default directory name, and the default prefix of a {@code pathPattern}. */
    private static final Pattern CLAIM = Pattern.compile("(?:pvc-[^_/]+_)?([-a-z0-9]+)[_/]([-a-z0-9.]+)(?:/.*)?");

    /** Derives the origin from the directory's name, because a server of release 1.1 sends none. */
    @RemoveAfter("1.2")
    public static Origin originOf(LocalPathDirectory directory) {
        String name = directory.root().relativize(directory.path()).toString();
        Matcher claim = CLAIM.matcher(name);
        return Origin.of(Origin.Kind.DELETED_VOLUME, claim.matches() ? claim.group(1) + "/" + claim.group(2) : name);
    }

    /** Derives the volume's name in the same way, which relates the data to its backups. */
    @RemoveAfter("1.2")
    public static Optional<String> describe(LocalPathDirectory directory) {
        String volume = String.valueOf(directory.path().getFileName()).split("_", 2)[0];
        return Optional.of(volume)
                .filter(name -> name.matches("pvc-[-0-9a-f]{36}"))
                .map("{\"metadata\":{\"name\":\"%s\"}}"::formatted);
    }

    /** Moves the directory into the store. An empty one is deleted. */
    public void keep(LocalPathDirectory directory, Origin origin, String id) throws IOException {
        if (!hasData(directory)) {
            ProjectQuota.release(directory.path());
            Files.deleteIfExists(directory.path());
            return;
        }
        Path root = rootOnSameDisk(directory);
        ProjectQuota.release(directory.path());
        try {
            store.keep(directory.path(), root, origin, id);
        } catch (FileSystemException e) {
            // On a disk that has no room for a directory entry, the data would have to give way at once.
            if (!DiskSpace.isShortage(e)) {
                throw e;
            }
            store.eraseUnkept(directory.path(), origin);
        }
    }

    /** Keeps the data, but leaves the directory to a teardown script, which may archive or inspect it. Only a lack of space excuses it. */
    public void keepCopy(LocalPathDirectory directory, Origin origin, String id) throws IOException {
        if (!hasData(directory)
                || store.find(rootOnSameDisk(directory), origin, id).isPresent()) {
            return;
        }
        Path root = rootOnSameDisk(directory);
        // Hard links need no space. They fail if a setup script has made the volume a file system or subvolume.
        if (tryKeepCopy(directory.path(), root, "-al", origin, id)) {
            return;
        }
        if (!hasRoom(directory.path(), root)) {
            store.reportUnkept(origin);
        } else if (!tryKeepCopy(directory.path(), root, "-a", origin, id)) {
            throw new IOException(
                    "failed to copy %s before its teardown script; to delete it without a copy, run k3s backup erase --claim %s"
                            .formatted(directory.path(), origin.subject()));
        }
    }

    private boolean tryKeepCopy(Path data, Path root, String options, Origin origin, String id) throws IOException {
        Path copy;
        try {
            copy = store.temporary(root);
        } catch (FileSystemException e) {
            if (DiskSpace.isShortage(e)) {
                return false;
            }
            throw e;
        }
        if (!run("cp", options, "--", data.toString(), copy.toString())) {
            Directories.delete(copy);
            return false;
        }
        run("sync", "-f", root.toString());
        store.keep(copy, root, origin, id);
        return true;
    }

    private static boolean hasRoom(Path data, Path root) throws IOException {
        return root.toFile().getUsableSpace() - EntryUsage.bytes(data)
                > 2 * LocalPathDirectories.requiredFreeBytes(root);
    }

    private static boolean run(String... words) throws IOException {
        try {
            return Command.of(COPY_LIMIT, words).withEnvironment(Map.of("PATH", Command.SYSTEM_PATH)).stream(_ -> {})
                    .succeeded();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the kubelet is stopping");
        }
    }

    /** Erases the directory of a volume that has opted out of the grace period. */
    public static void erase(LocalPathDirectory directory) throws IOException {
        directory.requireNoLinks();
        ProjectQuota.release(directory.path());
        Erasure.erase(directory.path(), new Grounds.Command("the deletion of a volume that is never kept"));
    }

    private static boolean hasData(LocalPathDirectory directory) throws IOException {
        directory.requireNoLinks();
        return Files.isDirectory(directory.path(), LinkOption.NOFOLLOW_LINKS)
                ? !Directories.isEmpty(directory.path())
                : Files.isRegularFile(directory.path(), LinkOption.NOFOLLOW_LINKS);
    }

    /** An administrator may have mounted another disk between the storage path and the volume. */
    private static Path rootOnSameDisk(LocalPathDirectory directory) throws IOException {
        Path root = directory.parent();
        while (!root.equals(directory.root()) && EntryUsage.device(root) == EntryUsage.device(root.resolve(".."))) {
            root = root.resolve("..").normalize();
        }
        return root;
    }
}
