package io.kvorum.backups.repository;

import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Restic;
import io.kvorum.restic.ResticCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** Makes repositories ready for writing. Thread-safe. */
public final class RepositorySetup {
    /** A running restic replaces its lock every five minutes. */
    private static final Duration STALE = Duration.ofMinutes(30);

    private static final int MAX_LOCKS = 10_000;

    private final LongSupplier nanoTime;
    private final Map<String, Long> lockSeenNanos = new ConcurrentHashMap<>();

    public RepositorySetup(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Creates the repository if it does not exist. Removes stale locks, also those that restic would keep because of a wrong clock. */
    public void prepare(Restic restic) throws IOException, InterruptedException {
        prepare(restic, restic.command("init"));
    }

    /** Like {@link #prepare}, but a new repository splits files as the model does, so that copies between the two share their data. */
    public void prepareLike(Restic restic, Restic model) throws IOException, InterruptedException {
        prepare(restic, restic.command("init", "--copy-chunker-params").from(model));
    }

    private void prepare(Restic restic, ResticCommand creation) throws IOException, InterruptedException {
        RepositoryFiles files = restic.files();
        if (files.size("config").isEmpty()) {
            if (!files.list("snapshots").isEmpty()) {
                throw new BackupFailed("a repository in the target has lost its file config; run k3s backup verify");
            }
            deleteAll(files, "keys"); // of an interrupted creation
            creation.run();
        }
        if (lockSeenNanos.size() > MAX_LOCKS) {
            lockSeenNanos.clear();
        }
        long now = nanoTime.getAsLong();
        for (RepositoryFiles.Entry lock : files.list("locks")) {
            if (now - lockSeenNanos.computeIfAbsent(lock.name(), _ -> now) > STALE.toNanos()) {
                files.delete("locks/" + lock.name());
            }
        }
        if (!files.list("locks").isEmpty()) {
            restic.command("unlock").run(); // A node may delete only its own locks.
        }
    }

    /** Deletes a repository in an order that leaves it usable after an interruption. */
    static void delete(RepositoryFiles files) throws IOException {
        for (String type : List.of("snapshots", "index", "data", "locks", UploadLog.DIRECTORY)) {
            deleteAll(files, type);
        }
        files.delete("config");
        deleteAll(files, "keys");
    }

    private static void deleteAll(RepositoryFiles files, String type) throws IOException {
        for (RepositoryFiles.Entry file : files.list(type)) {
            files.delete(RepositoryFiles.nameOf(type, file.name()));
        }
    }
}
