package io.kvorum.volumebackup;

import io.kvorum.files.Directories;
import io.kvorum.kubelet.linux.ProjectQuota;
import io.kvorum.nodestate.replaced.EntryUsage;
import io.kvorum.nodestate.replaced.KeptEntry;
import io.kvorum.nodestate.replaced.KeptLogicalVolume;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.process.Command;
import io.kvorum.replication.VolumePaths;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.DiskReserve;
import io.kvorum.restic.job.NodeJob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** An entry of this node's kept data from which a volume is restored. Thread-safe. */
record KeptSource(KeptEntry entry) {
    private static final Duration COPY_LIMIT = Duration.ofHours(12);

    /** The mount is private to the process, so it ends with it. It is writable, because the file system may have to replay its journal. */
    private static final String COPY_FROM_IMAGE = """
            mount -t ext4 -o loop,noatime,nodev,nosuid,noexec "$1" "$2"
            test ! -L "$2/$3"
            exec cp -a --sparse=always -- "$2/$3/." "$4"
            """;

    static KeptSource find(ReplacedData store, String path) throws IOException {
        KeptEntry found = store.list().stream()
                .filter(entry -> entry.path().toString().equals(path))
                .findFirst()
                .orElseThrow(() -> new BackupFailed("the node no longer keeps " + path));
        KeptLogicalVolume.of(found, store).ifPresent(KeptLogicalVolume::activate);
        return new KeptSource(EntryUsage.measured(found));
    }

    /** Returns the space that a copy needs, or 0 if only the copy can tell. */
    long bytes() {
        return isImage() ? 0 : entry.bytes();
    }

    private boolean isImage() {
        return entry.origin().kind() == Origin.Kind.REPLICATED_COPY;
    }

    /**
     * Makes the entry itself the staged data, which needs neither time nor space. If the disk has the room, it does not do so for another
     * claim, which would take the data from its own, or if an archive may share the files.
     */
    boolean tryMove(StagedVolume staged, NodeJob.Volume volume, Path root, DiskReserve reserve) throws IOException {
        boolean prefersCopy = !entry.origin().subject().equals(volume.claimKey())
                || entry.origin().detail(Origin.LINKED).equals("true");
        if (isImage()
                || EntryUsage.device(entry.path()) != EntryUsage.device(root)
                || (prefersCopy && reserve.allows(root, entry.bytes()))) {
            return false;
        }
        if (volume.capacityBytes() > 0) {
            ProjectQuota.limit(entry.path(), volume.capacityBytes());
        }
        staged.markMoved();
        return true;
    }

    /** @param check throws to end the copy */
    void copyTo(StagedVolume staged, Runnable check) throws IOException, InterruptedException {
        Command copy = Command.of(
                COPY_LIMIT, "cp", "-a", "--", entry.path() + "/.", staged.data().toString());
        if (isImage()) {
            Path mountPoint = VolumePaths.RUN.resolve("kept");
            Directories.createPrivate(mountPoint);
            String image = entry.origin().details().getOrDefault(Origin.IMAGE, VolumePaths.DATA);
            copy = Command.of(
                    COPY_LIMIT,
                    "unshare",
                    "--mount",
                    "--propagation",
                    "slave",
                    "sh",
                    "-ec",
                    COPY_FROM_IMAGE,
                    "sh",
                    (Files.isDirectory(entry.path()) ? entry.path().resolve(image) : entry.path()).toString(),
                    mountPoint.toString(),
                    VolumePaths.DATA,
                    staged.data().toString());
        }
        Command.Outcome outcome = copy.withEnvironment(Map.of("PATH", Command.SYSTEM_PATH)).stream(_ -> {}, check);
        // An erasure begins with a rename, so the copy of an entry that still exists is complete.
        if (!outcome.succeeded() || !Files.exists(entry.path())) {
            throw new BackupFailed("failed to copy %s: %s"
                    .formatted(entry.path(), outcome.errors().strip()));
        }
    }
}
