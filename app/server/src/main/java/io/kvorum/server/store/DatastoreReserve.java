package io.kvorum.server.store;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.linux.DiskSpace;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.replaced.EntryUsage;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.store.Store;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds space on the datastore's disk in a file, and releases it when the disk is full, so that deletions, leases and status updates still
 * commit. It releases a quarter at a time, because the cause may still be writing. One owner starts and closes it; the queries are
 * thread-safe.
 */
public final class DatastoreReserve implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DatastoreReserve.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration RELEASE_INTERVAL = Duration.ofSeconds(10);
    private static final Duration REFILL_INTERVAL = Duration.ofMinutes(1);
    private static final long MIB = 1 << 20;
    /** With less, deletions fail too, and the datastore's own error is the accurate one. */
    private static final long USEFUL_BYTES = 256 << 10;
    /** The reserve must not take a node below its default eviction threshold of 5 %. */
    private static final int FREE_PERCENT_AFTER_REFILL = 6;

    private final Path directory;
    private final Path file;
    private final Path etcd;
    private final BackgroundTask task = BackgroundTask.named("disk-reserve")
            .every(INTERVAL)
            .expecting(IOException.class)
            .backoff(INTERVAL, INTERVAL)
            .uninterruptible()
            .build(this::step);

    private @Nullable FileStore knownDisk;
    /** False at the start, because a copy of the file may have holes. */
    private boolean isComplete;

    private long releaseNanos = System.nanoTime();
    private long refillNanos = System.nanoTime();
    private volatile boolean isScarce;
    /** Null until the store is open. Before, the reserve is only released. */
    private volatile @Nullable Store store;

    private DatastoreReserve(Path dataDir) {
        this.directory = NodeFile.DB.in(dataDir);
        this.file = NodeFile.DISK_RESERVE.in(dataDir);
        this.etcd = NodeFile.ETCD.in(dataDir);
    }

    /** Returns a reserve that does nothing if the datastore is not in the data directory. */
    public static DatastoreReserve start(ServerConfig config) {
        var reserve = new DatastoreReserve(config.dataDir());
        if (config.datastore().endpoint().isEmpty() && !config.roles().usesRemoteEtcd()) {
            reserve.task.start();
        }
        return reserve;
    }

    public void keepFor(Store opened) {
        store = opened;
    }

    /** Returns the reason to reject the writes that add data, which would use up the reserve. */
    public Optional<String> shortage() {
        return isScarce
                ? Optional.of(
                        "the disk of %s is full, so only deletions, leases and status updates are accepted; free some space"
                                .formatted(directory))
                : Optional.empty();
    }

    public List<NodeProblem> problems() {
        return shortage().map(text -> new NodeProblem(ProblemKind.DATASTORE_DISK_FULL, text)).stream()
                .toList();
    }

    private void step() throws IOException {
        if (!isOnDatastoreDisk()) {
            return;
        }
        FileStore disk = knownDisk == null ? Files.getFileStore(directory) : knownDisk;
        knownDisk = disk;
        long total = disk.getTotalSpace();
        long size = Math.min(total / 16, Math.clamp(total / 100, 16 * MIB, 64 * MIB));
        long free = DiskSpace.freeBytes(disk);
        long held = file.toFile().length();
        long now = System.nanoTime();
        isScarce = free < size / 2 && held + free >= USEFUL_BYTES && isOnlyMember();
        if (free < size / 8 && held > 0 && now - releaseNanos >= 0) {
            release(Math.max(0, held - size / 4));
            releaseNanos = now + RELEASE_INTERVAL.toNanos();
            refillNanos = now + REFILL_INTERVAL.toNanos();
        } else if (store != null
                && (!isComplete || held < size)
                && now - refillNanos >= 0
                && free > 2 * size
                && disk.getUsableSpace() - size > total / 100 * FREE_PERCENT_AFTER_REFILL) {
            refillNanos = now + REFILL_INTERVAL.toNanos();
            refill(size);
        }
    }

    private boolean isOnDatastoreDisk() throws IOException {
        return Files.exists(directory)
                && (Files.notExists(etcd) || EntryUsage.device(etcd) == EntryUsage.device(directory));
    }

    /** Other members can commit without this disk. */
    private boolean isOnlyMember() {
        return store instanceof EmbeddedStore member ? member.members().all().size() <= 1 : store != null;
    }

    private void release(long keptBytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            // Some file systems reuse the blocks only after a sync.
            channel.truncate(keptBytes).force(true);
        }
        LOG.atWarn()
                .addKeyValue("file", file)
                .addKeyValue("bytes", keptBytes)
                .log("the datastore's disk is full; released a part of its reserve");
    }

    private void refill(long size) {
        try {
            Command.of(REFILL_INTERVAL, "fallocate", "-l", Long.toString(size), file.toString())
                    .runOrThrow();
            isComplete = true;
        } catch (CommandFailed failure) {
            refillNanos = System.nanoTime() + Duration.ofHours(6).toNanos();
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("reason", failure.getMessage())
                    .log("failed to reserve disk space for the datastore");
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
