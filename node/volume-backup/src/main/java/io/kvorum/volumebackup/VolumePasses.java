package io.kvorum.volumebackup;

import io.kvorum.process.Command;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.Restic;
import io.kvorum.restic.ResticCommand;
import io.kvorum.restic.ResticFailed;
import io.kvorum.restic.job.DataPosition;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** The restic runs over one volume, each of which reads only the files that changed since the previous one. Not thread-safe. */
final class VolumePasses {
    /** Some file systems store times in whole seconds. */
    static final Duration TIME_RESOLUTION = Duration.ofSeconds(1);

    private static final Duration SHORT_PASS = Duration.ofSeconds(30);
    private static final Duration COMMAND_LIMIT = Duration.ofHours(1);
    private static final int MAX_LIVE_PASSES = 3;

    private final JobContext context;
    private final NodeJob.Item item;
    private final Restic restic;
    private final Path directory;
    private final SavedDirectory original;
    private final Path marker;
    private final DataPosition position;
    private final Runnable deadline;
    private String liveSnapshot = "";
    private long bytes;
    private boolean isComplete;

    /** @param deadline throws when the volume has used its time */
    VolumePasses(JobContext context, NodeJob.Item item, Runnable deadline) throws IOException {
        this.deadline = deadline;
        this.context = context;
        this.item = item;
        this.restic = context.restic(item);
        this.directory = context.directory(item);
        this.marker = restic.scratch().resolve("started");
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            throw new BackupFailed("the directory %s does not exist".formatted(directory));
        }
        this.original = SavedDirectory.of(directory);
        this.position = context.position(item).advance();
    }

    /** Copies the volume while its pods run. Repeats a long pass, so that little is left for the final one. */
    void runLive() throws IOException, InterruptedException {
        for (int pass = 0; pass < MAX_LIVE_PASSES; pass++) {
            Files.writeString(marker, "started");
            Files.setLastModifiedTime(
                    marker,
                    FileTime.from(Files.getLastModifiedTime(marker).toInstant().minus(TIME_RESOLUTION)));
            sync(directory);
            long start = System.nanoTime();
            // restic 0.18.0 crashes if a pod deletes a directory just before restic lists it.
            liveSnapshot = run(command(restic).retryingCrash().checking(deadline), true);
            markRecentFiles();
            if (System.nanoTime() - start < SHORT_PASS.toNanos()) {
                break;
            }
        }
        bytes = diskUsage(directory);
    }

    /**
     * Returns true if the live copy equals the directory, because no inode has changed since the pass began. The sync before the pass has
     * made the next write to each memory-mapped page change a timestamp too.
     */
    boolean isUnchanged() throws InterruptedException {
        var changed = new StringBuilder();
        Command.Outcome search =
                hostCommand(
                        "find", directory.toString(), "-cnewer", marker.toString(), "-printf", "changed\\n", "-quit")
                        .stream(changed::append);
        return isComplete && search.succeeded() && changed.isEmpty();
    }

    static long diskUsage(Path directory) throws InterruptedException {
        // The exit codes of du and find are ignored, because files may vanish while they walk the volume.
        var usage = new StringBuilder();
        hostCommand("du", "-sxk", directory.toString()).stream(usage::append);
        String kibibytes = usage.toString().split("\\s", 2)[0];
        return kibibytes.isEmpty() ? 0 : Long.parseLong(kibibytes) << 10;
    }

    /** @return the ID of the snapshot, which is complete when the spool is flushed */
    String runFinal(UploadSpool spool, Runnable check) throws IOException, InterruptedException {
        return run(
                command(restic.withFiles(spool)).atNormalPriority().checking(() -> {
                    check.run();
                    deadline.run();
                }),
                false);
    }

    /**
     * Changes the ctime of the files that were written since the sync, so that restic reads them again. It compares only timestamps and
     * sizes, but of the writes to a memory-mapped page, only the first after a sync changes a timestamp.
     */
    void markRecentFiles() throws InterruptedException {
        hostCommand(
                "find",
                directory.toString(),
                "-xdev",
                "-type",
                "f",
                "-newer",
                marker.toString(),
                "-execdir",
                "touch",
                "-ach",
                "{}",
                "+")
                .stream(_ -> {});
    }

    /** Writes all pending data of the directory's file system to its disk. */
    static void sync(Path directory) throws InterruptedException {
        if (!hostCommand("sync", "-f", directory.toString()).stream(_ -> {}).succeeded()) {
            throw new BackupFailed("failed to sync the file system of %s; check its disk".formatted(directory));
        }
    }

    /** Sets the PATH, because {@code find -execdir} rejects relative entries. */
    private static Command hostCommand(String... words) {
        return Command.of(COMMAND_LIMIT, words).withEnvironment(Map.of("PATH", Command.SYSTEM_PATH));
    }

    NodeJob.Item item() {
        return item;
    }

    /** See {@link SavedDirectory#confirmed}. Returns the result of another volume unchanged. */
    VolumeResult confirmed(VolumeResult result) {
        return result.volume().equals(item.volume().name()) ? original.confirmed(result) : result;
    }

    VolumeResult result(String snapshot, String consistency, Duration freeze) {
        return new VolumeResult(
                item.volume().name(), snapshot, consistency, bytes, freeze.toMillis(), "", position, "");
    }

    /** Returns the result of the last live pass. */
    VolumeResult liveResult(String consistency) {
        return result(liveSnapshot, item.volume().isShared() ? VolumeResult.LIVE : consistency, Duration.ZERO);
    }

    private ResticCommand command(Restic repository) {
        return repository
                .command(
                        "backup",
                        "/volume",
                        "--no-scan",
                        "--group-by=paths",
                        "--parent=" + liveSnapshot,
                        "--tag=" + item.volume().claimKey())
                .confinedTo(directory, false);
    }

    private String run(ResticCommand command, boolean mayMissFiles) throws IOException, InterruptedException {
        var snapshot = new AtomicReference<String>();
        isComplete = true;
        try {
            command.onMessage(context.reporter("saving", item)
                            .andThen(message ->
                                    message.path("snapshot_id").stringValueOpt().ifPresent(snapshot::set)))
                    .run();
        } catch (ResticFailed e) {
            if (!mayMissFiles || e.exitCode() != ResticFailed.INCOMPLETE) {
                throw e;
            }
            isComplete = false;
        }
        return Optional.ofNullable(snapshot.get())
                .orElseThrow(() -> new BackupFailed("restic did not report its snapshot"));
    }
}
