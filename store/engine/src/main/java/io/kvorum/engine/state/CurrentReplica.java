package io.kvorum.engine.state;

import io.kvorum.backend.Backend;
import io.kvorum.backend.BackendException;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.files.Directories;
import io.kvorum.model.metrics.Buckets;
import io.kvorum.model.metrics.Histogram;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the current replica. The Raft log's thread replaces it when a snapshot is received; any thread may read it. */
public final class CurrentReplica implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CurrentReplica.class);

    private static final int MAX_HOLDS = 64;

    private final Semaphore holds = new Semaphore(MAX_HOLDS);
    private final DataDirectory data;
    private final EngineConfig config;
    private final Replica.Monitoring monitoring;
    private volatile Replica current;
    private volatile boolean isDefragmenting;

    /**
     * Opens a state that has no Raft log.
     *
     * @param damaged is called when corruption is found later; must not block
     */
    public CurrentReplica(EngineConfig config, Consumer<BackendException.Corrupt> damaged) {
        this(config, damaged, null);
    }

    /**
     * Opens the state, and verifies it and the log before anything is changed or deleted.
     *
     * @throws MemberDamaged if either is damaged, or if they do not match
     */
    public CurrentReplica(
            EngineConfig config, Consumer<BackendException.Corrupt> damaged, @Nullable ReplicatedLog raftLog) {
        this.config = config;
        this.monitoring = new Replica.Monitoring(damaged, new Histogram(Buckets.DISK_SECONDS));
        this.data = new DataDirectory(config.dataDirectory());
        this.current = open(raftLog != null && raftLog.hasFiles());
        try {
            if (raftLog != null) {
                raftLog.verify(current.durable(), DataDirectory.file(current.directory()));
            }
            data.keepOnly(current.directory());
        } catch (RuntimeException e) {
            current.close();
            throw e;
        }
    }

    private Replica open(boolean hasLog) {
        Path directory = data.find();
        if (!hasLog && data.hasNoDatabase()) {
            return Replica.open(data.createFirst(), data.library(), config, monitoring);
        }
        DataDirectory.requireFile(directory);
        try {
            return Replica.open(directory, data.library(), config, monitoring);
        } catch (BackendException.Corrupt e) {
            if (hasLog || !data.isNew()) {
                throw damageIn(directory, e);
            }
            log.atWarn().setCause(e).log("the first start was interrupted; creating the database again");
            return Replica.open(data.createFirst(), data.library(), config, monitoring);
        }
    }

    /** Describes corruption of the database in the directory. */
    public static MemberDamaged damageIn(Path directory, BackendException.Corrupt corruption) {
        return new MemberDamaged(DataDirectory.file(directory), corruption.reason(), corruption);
    }

    public Replica get() {
        return current;
    }

    public Path scratch() {
        return data.scratch();
    }

    /** Copies the state into the directory, and returns the log position of the copy. */
    public LogPosition save(Path directory) {
        Replica replica = current;
        replica.copyTo(directory);
        try {
            return replica.positionOf(directory, data.library(), config);
        } finally {
            removeLock(directory);
        }
    }

    private static void removeLock(Path directory) {
        try {
            Files.deleteIfExists(directory.resolve("lock.mdb"));
        } catch (IOException e) {
            log.atWarn()
                    .setCause(e)
                    .addKeyValue("folder", directory)
                    .log("failed to delete the lock file of a snapshot");
        }
    }

    /**
     * Opens and verifies the new state before switching to it. The old state is deleted when its readers finish. A failure changes
     * nothing, so the call may be retried.
     */
    public synchronized void replace(Path snapshot) {
        DataDirectory.requireFile(snapshot);
        Replica old = current;
        Path fresh = data.newBeside(old.directory());
        Replica opened;
        try {
            data.takeIn(snapshot, fresh);
            opened = Replica.open(fresh, data.library(), config, monitoring);
        } catch (RuntimeException e) {
            discard(fresh);
            throw e instanceof BackendException.Corrupt corruption ? damageIn(snapshot, corruption) : e;
        }
        choose(fresh, opened);
        current = opened;
        old.close();
        discard(old.directory());
    }

    private void choose(Path fresh, Replica opened) {
        try {
            data.choose(fresh);
        } catch (RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    /** Prevents defragmentation until {@link #release}, for a long read of the whole state. */
    public void hold(Duration timeout) {
        take(1, timeout, "the database is being defragmented");
    }

    public void release() {
        holds.release();
    }

    private void take(int count, Duration timeout, String why) {
        try {
            if (!holds.tryAcquire(count, timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new StoreException.Occupied(why);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.Occupied(why);
        }
    }

    public Histogram commits() {
        return monitoring.commits();
    }

    /**
     * Releases the disk space that compaction freed, while reads and writes continue. Waits for readers of the whole state, which need
     * the old file.
     */
    public void defragment(Duration timeout) {
        take(MAX_HOLDS, timeout, "a snapshot is being saved; defragment after it finishes");
        isDefragmenting = true;
        try {
            defragment();
        } finally {
            isDefragmenting = false;
            holds.release(MAX_HOLDS);
        }
    }

    public boolean isDefragmenting() {
        return isDefragmenting;
    }

    private synchronized void defragment() {
        Replica replica = current;
        Path before = replica.directory();
        Path fresh = data.newBeside(before);
        Backend old;
        try {
            old = replica.defragment(fresh, data.library(), config, data::choose);
        } catch (RuntimeException e) {
            // Delete a partial copy, which can fill the disk, unless the next start would open that copy.
            if (data.isChosen(before)) {
                discard(fresh);
            }
            throw e;
        }
        old.close();
        discard(before);
    }

    private static void discard(Path directory) {
        try {
            Directories.delete(directory);
        } catch (IOException e) {
            log.atWarn()
                    .setCause(e)
                    .addKeyValue("folder", directory)
                    .log("failed to delete the old state directory; the next start deletes it");
        }
    }

    @Override
    public void close() {
        current.close();
    }
}
