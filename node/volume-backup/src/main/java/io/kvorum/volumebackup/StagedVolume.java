package io.kvorum.volumebackup;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.kubelet.linux.ProjectQuota;
import io.kvorum.restic.BackupFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;

/**
 * The directory beside a volume in which a restore collects its data. Each step can be repeated after a power loss. Immutable.
 *
 * <p>{@code new/volume} receives the data, and the file {@code complete} confirms it. The volume's directory then moves to {@code
 * previous}, and the data takes its place. The file {@code restarted} confirms that no pod uses the previous data. With the
 * file {@code moved}, the data is not {@code new/volume}, but the kept directory, which stays in its store until it is published.
 */
record StagedVolume(Path volume, Path staging, String kept) {
    static StagedVolume of(Path volume, String restoreId) {
        return of(volume, restoreId, "");
    }

    static StagedVolume of(Path volume, String restoreId, String kept) {
        return new StagedVolume(volume, volume.resolveSibling(".restore-" + UUID.fromString(restoreId)), kept);
    }

    Path target() {
        return staging.resolve("new");
    }

    Path data() {
        return !kept.isEmpty() && Files.exists(staging.resolve("moved")) ? Path.of(kept) : target().resolve("volume");
    }

    void markMoved() {
        AtomicFile.write(staging.resolve("moved"), "", "rw-------");
    }

    boolean hasExistingData() throws IOException {
        return Files.exists(volume) && !Directories.isEmpty(volume);
    }

    boolean isComplete() {
        return Files.exists(staging.resolve("complete"));
    }

    void markComplete() {
        if (!Files.isDirectory(data(), LinkOption.NOFOLLOW_LINKS)) {
            throw new BackupFailed("the snapshot does not contain a volume");
        }
        AtomicFile.write(staging.resolve("complete"), "", "rw-------");
    }

    boolean isPublished() {
        return isComplete() && !Files.exists(data());
    }

    void publish() throws IOException {
        if (isPublished()) {
            return;
        }
        if (Files.exists(volume)) {
            // If an earlier attempt ended between the two moves, the container runtime may have created the directory
            // again.
            Files.move(
                    volume,
                    Files.exists(previous()) ? staging.resolve(UUID.randomUUID().toString()) : previous(),
                    StandardCopyOption.ATOMIC_MOVE);
        }
        Files.move(data(), volume, StandardCopyOption.ATOMIC_MOVE);
        for (Path directory : List.of(data().resolveSibling("."), staging, volume.resolveSibling("."))) {
            Directories.sync(directory);
        }
    }

    boolean needsRestart() {
        return Files.exists(previous()) && !Files.exists(staging.resolve("restarted"));
    }

    boolean hasReplacedData() throws IOException {
        return Files.isDirectory(previous(), LinkOption.NOFOLLOW_LINKS) && !Directories.isEmpty(previous());
    }

    void markRestarted() {
        AtomicFile.write(staging.resolve("restarted"), "", "rw-------");
    }

    /** Completes a replacement that has begun, so that {@link #delete} never leaves the volume without data. */
    void completeIfBegun() throws IOException {
        if (isComplete() && Files.exists(previous())) {
            publish();
        }
    }

    void delete() throws IOException {
        ProjectQuota.release(previous());
        ProjectQuota.release(data());
        Directories.delete(previous());
        Directories.delete(staging);
    }

    Path previous() {
        return staging.resolve("previous");
    }
}
