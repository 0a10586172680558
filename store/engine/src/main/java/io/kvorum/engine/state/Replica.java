package io.kvorum.engine.state;

import io.kvorum.backend.AppliedPosition;
import io.kvorum.backend.Backend;
import io.kvorum.backend.BackendConfig;
import io.kvorum.backend.BackendException;
import io.kvorum.backend.ReadView;
import io.kvorum.backend.RootPageCheck;
import io.kvorum.backend.WriteBatch;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.entry.ClusterVersion;
import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.model.metrics.Histogram;
import io.kvorum.mvcc.Applied;
import io.kvorum.mvcc.Command;
import io.kvorum.mvcc.Lease;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.statemachine.HistoryReader;
import io.kvorum.mvcc.statemachine.Mvcc;
import io.kvorum.mvcc.storage.Changes;
import io.kvorum.mvcc.storage.Table;
import io.kvorum.raft.LogPosition;
import java.nio.BufferUnderflowException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One copy of the state: the database file, the unflushed changes and the in-memory index. The Raft log's thread, or the
 * sweeper between two batches, holds the write lock to apply changes. Readers on any thread see the state up to
 * {@link #newest()}.
 *
 * <pre>
 *   applied --Writer.commit--> gathering layer --flush--> leaving layer --disk transaction--> file
 * </pre>
 */
public final class Replica implements AutoCloseable {
    private static final List<String> TABLES =
            Arrays.stream(Table.values()).map(Table::text).toList();

    /**
     * The minimum size of the memory map. It is large, because address space is cheap and the file may exceed its quota while readers
     * prevent the reuse of free pages.
     */
    private static final long LEAST_MAP_BYTES = 1L << 30;

    /** The maximum size of the memory map, because some CPUs have only 512 GiB of address space. */
    private static final long MAX_MAP_BYTES = 1L << 37;

    private volatile Path directory;
    private volatile Backend backend;
    private final Consumer<BackendException.Corrupt> damaged;
    private final Histogram commits;
    private volatile Mvcc mvcc;
    private volatile HistoryReader reader;

    /** Never held across disk writes. Fair, so that a batch waits for one step of the sweeper at most. */
    private final ReentrantLock writeLock = new ReentrantLock(true);

    /** Held across disk writes: LMDB allows only one writer at a time, and the pending batches of changes must be written in order. */
    private final ReentrantLock disk = new ReentrantLock();

    private volatile Layers layers = Layers.none();
    private volatile LogPosition applied;
    private volatile Revision newest;
    /** Buffers concurrent writes while the file is copied for defragmentation; otherwise null. */
    private @Nullable ReplayBuffer missed;

    private Replica(Path directory, Backend backend, Mvcc mvcc, Monitoring monitoring) {
        this.damaged = monitoring.damaged();
        this.commits = monitoring.commits();
        this.directory = directory;
        this.backend = backend;
        this.mvcc = mvcc;
        this.reader = mvcc.reader();
        this.newest = mvcc.revision();
        this.applied = position(backend);
    }

    /**
     * Observers of the database file.
     *
     * @param damaged is called when corruption is found; must not block
     * @param commits records the duration of disk commits
     */
    record Monitoring(Consumer<BackendException.Corrupt> damaged, Histogram commits) {}

    static Replica open(Path directory, Path library, EngineConfig config, Monitoring monitoring) {
        Backend backend = openBackend(directory, library, config);
        try (LayeredState state = new LayeredState(Layers.none(), backend::viewOfWriter)) {
            var replica = new Replica(directory, backend, Mvcc.restore(state), monitoring);
            ClusterVersion.problemWith(replica.mvcc.clusterVersion()).ifPresent(problem -> {
                throw new BackendException.Unusable(directory, problem);
            });
            backend.whenDamaged(monitoring.damaged());
            return replica;
        } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException e) {
            backend.close();
            throw new BackendException.Corrupt(directory, "a record cannot be read: " + e.getMessage());
        } catch (RuntimeException e) {
            backend.close();
            throw e;
        }
    }

    static Backend openBackend(Path directory, Path library, EngineConfig config) {
        long mapBytes = mapBytes(config.quotaBytes(), DataDirectory.fileBytes(directory));
        var backendConfig = new BackendConfig(directory, library, mapBytes, TABLES, config.maxViews());
        RootPageCheck.check(backendConfig);
        return Backend.open(backendConfig);
    }

    /** Returns a map size that lets the file grow even if it exceeds a lowered quota, because deletions need space before they free any. */
    public static long mapBytes(long quotaBytes, long fileBytes) {
        long byQuota = 2 * Math.clamp(quotaBytes, LEAST_MAP_BYTES / 2, MAX_MAP_BYTES / 2);
        return Math.max(byQuota, fileBytes + LEAST_MAP_BYTES);
    }

    /**
     * Returns the log position of the state copy in a directory. Reads the whole copy, so that corrupt data is never sent to another
     * member.
     */
    LogPosition positionOf(Path copy, Path library, EngineConfig config) {
        try (Backend opened = openBackend(copy, library, config)) {
            opened.whenDamaged(damaged);
            opened.verify();
            return position(opened);
        }
    }

    private static LogPosition position(Backend backend) {
        AppliedPosition applied = backend.applied();
        return new LogPosition(applied.term(), applied.index());
    }

    /** Runs writes under the write lock. */
    public void write(Consumer<Writer> writes) {
        writeLock.lock();
        try {
            writes.accept(new Writer());
        } finally {
            writeLock.unlock();
        }
    }

    /** The operations that require the write lock. */
    public final class Writer {
        public LayeredState state() {
            return new LayeredState(layers, backend::viewOfWriter);
        }

        /** @param isAwaited whether a request at this member waits for the response */
        public Applied apply(Command command, Changes changes, boolean isAwaited) {
            return mvcc.apply(command, changes, isAwaited);
        }

        /** Rebuilds the state machine from the committed changes, discarding the uncommitted ones. */
        public void restore() {
            try (LayeredState state = state()) {
                mvcc = Mvcc.restore(state);
                reader = mvcc.reader();
            }
        }

        public LogPosition applied() {
            return applied;
        }

        public Revision revision() {
            return mvcc.revision();
        }

        /** Makes the changes visible to readers, and queues them for the flush together with the position. */
        public void commit(Changes changes, LogPosition position) {
            if (changes.isEmpty()) {
                layers.gathering().reach(position);
            } else {
                layers.gathering().add(changes, position);
            }
            applied = position;
        }

        public void publish() {
            newest = mvcc.revision();
        }

        public boolean hasToSweep() {
            return mvcc.hasToSweep();
        }

        /** Deletes a bounded amount of compacted history. Returns true if there are changes to flush. */
        public boolean sweep(int maxEntries) {
            try (LayeredState state = state()) {
                Changes changes = new Changes(state);
                mvcc.sweep(changes, maxEntries);
                commit(changes, applied);
                return !changes.isEmpty();
            }
        }
    }

    /**
     * Writes the applied changes and their log position to disk in one transaction. A failure loses nothing, so the call may be retried.
     * Must not be called with the write lock held.
     */
    public void flush() {
        disk.lock();
        try {
            writeLeaving();
            write(holder -> {
                Layer gathered = layers.gathering();
                if (applied.index() > durable().index() || gathered.bytes() > 0) {
                    gathered.reach(applied);
                    layers = new Layers(gathered, new Layer());
                }
            });
            writeLeaving();
        } finally {
            disk.unlock();
        }
    }

    private void writeLeaving() {
        Layer leaving = layers.leaving();
        if (leaving == null) {
            return;
        }
        WriteBatch batch = leaving.toBatch();
        AppliedPosition position =
                new AppliedPosition(leaving.upTo().term(), leaving.upTo().index());
        long begun = System.nanoTime();
        backend.commit(batch, position);
        commits.observeNanos(System.nanoTime() - begun);
        if (missed != null) {
            missed.add(batch, leaving.bytes(), position);
        }
        write(holder -> layers = new Layers(null, layers.gathering()));
    }

    /**
     * Replaces the file with a compact copy. Writes continue during the copy and are replayed on it; only the last ones block writers.
     *
     * @param chosen makes the copy's directory the current one
     * @return the old file, which the caller must close
     */
    Backend defragment(Path fresh, Path library, EngineConfig config, Consumer<Path> chosen) {
        ReplayBuffer writes = new ReplayBuffer();
        flush();
        onDisk(() -> missed = writes);
        try {
            backend.copyTo(fresh);
            Backend copy = openBackend(fresh, library, config);
            copy.whenDamaged(damaged);
            try {
                copy.verify();
                return swap(copy, fresh, writes, chosen);
            } catch (RuntimeException e) {
                copy.close();
                throw e;
            }
        } finally {
            onDisk(() -> missed = null);
        }
    }

    private void onDisk(Runnable act) {
        disk.lock();
        try {
            act.run();
        } finally {
            disk.unlock();
        }
    }

    private Backend swap(Backend copy, Path fresh, ReplayBuffer writes, Consumer<Path> chosen) {
        writes.catchUp(copy);
        Backend[] old = {backend};
        onDisk(() -> {
            writes.finish(copy);
            chosen.accept(fresh);
            // Takes the write lock, because the lock holder has a view of the old file, and that view must be closed
            // before the file is.
            write(holder -> {
                backend = copy;
                directory = fresh;
            });
        });
        return old[0];
    }

    /** A view for one reader. It includes everything up to the revision that {@link #newest} returned before this call. */
    public LayeredState state(Duration timeout) {
        Layers now = layers;
        return new LayeredState(now, () -> backend.view(timeout));
    }

    /** A view of the file that includes everything applied so far. */
    public ReadView fileView(Duration timeout) {
        flush();
        return backend.view(timeout);
    }

    /**
     * Reads a chunk of the file to detect corruption.
     *
     * @return the key to continue from; null at the end of the table
     */
    public @Nullable Bytes scrub(Table table, Bytes from, long maxBytes, Duration timeout) {
        Bytes[] next = {null};
        long[] bytes = {0};
        try (ReadView view = backend.view(timeout)) {
            view.scan(table.text(), from, (key, value) -> {
                bytes[0] += key.length() + value.length();
                next[0] = bytes[0] > maxBytes && !key.equals(from) ? key : null;
                return next[0] == null;
            });
        }
        return next[0];
    }

    public HistoryReader reader() {
        return reader;
    }

    /** The newest revision that readers may see. */
    public Revision newest() {
        return newest;
    }

    public Revision compacted() {
        return mvcc.compacted();
    }

    public Mvcc mvcc() {
        return mvcc;
    }

    public List<Lease> leases() {
        return mvcc.leases();
    }

    public @Nullable Lease lease(LeaseId id) {
        return mvcc.lease(id);
    }

    /** The log position that is visible to readers. */
    public LogPosition applied() {
        return applied;
    }

    /** The log position that is durable and survives a crash. */
    public LogPosition durable() {
        return position(backend);
    }

    public long pendingBytes() {
        return layers.bytes();
    }

    public Path directory() {
        return directory;
    }

    /** Copies the database to the target. The copy includes everything applied so far. */
    void copyTo(Path target) {
        flush();
        backend.copyTo(target);
    }

    public long sizeBytes() {
        return backend.sizeBytes();
    }

    /** Returns the size of the data in use, including the unflushed changes. */
    public long sizeInUseBytes() {
        return backend.sizeInUseBytes() + layers.bytes();
    }

    /** Closes the replica and discards the unflushed changes. */
    @Override
    public void close() {
        onDisk(() -> write(holder -> backend.close()));
    }
}
