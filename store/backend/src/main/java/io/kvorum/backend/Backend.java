package io.kvorum.backend;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.kvorum.files.Directories;
import io.kvorum.model.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The store's crash-safe key-value database. Batches are written one at a time and are durable when {@link #commit} returns. Any thread
 * can open a read view at the same time.
 */
public final class Backend implements AutoCloseable {
    private static final String OWN_TABLE = "backend";
    private static final Bytes APPLIED = Bytes.utf8("applied");
    private static final int POSITION_BYTES = 2 * Long.BYTES;
    private static final int WRITE_ATTEMPTS = 3;

    /** Time that closing waits for open views. After that, the file stays open until the process exits. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final BackendConfig config;
    private final Lmdb lmdb;
    private final Semaphore viewPermits;

    /** LMDB allows one writer and blocks others in a native call, which would pin a virtual thread's carrier. */
    private final ReentrantLock writer = new ReentrantLock();

    /** Replaced only while {@link #writer} is held. */
    private volatile SharedEnvironment current;
    /** The environment that the last reopening replaced. Guarded by {@link #writer}. */
    private @Nullable SharedEnvironment replaced;

    private volatile Consumer<BackendException.Corrupt> onDamage = _ -> {};
    private volatile AppliedPosition applied = AppliedPosition.START;
    private volatile long sizeInUseBytes;
    private volatile boolean isClosed;

    private Backend(BackendConfig config, Lmdb lmdb) {
        this.config = config;
        this.lmdb = lmdb;
        this.viewPermits = new Semaphore(config.maxViews(), true);
        this.current = openEnvironment();
    }

    /** Opens or creates the database. The caller must ensure that no process has the directory open. */
    public static Backend open(BackendConfig config) {
        Path directory = config.directory();
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new BackendException.Unusable(directory, "failed to create the directory: " + e);
        }
        return open(config, new Lmdb(LmdbLibrary.locate(config.libraryDirectory())));
    }

    static Backend open(BackendConfig config, Lmdb lmdb) {
        FileCheck.check(config.directory());
        Backend backend = new Backend(config, lmdb);
        try {
            backend.applied = backend.readApplied();
            sync(config.directory());
            return backend;
        } catch (RuntimeException e) {
            backend.current.release();
            throw e;
        }
    }

    private SharedEnvironment openEnvironment() {
        Environment environment = Environment.open(lmdb, config, 1);
        try {
            environment.whenDamaged(damage -> onDamage.accept(damage));
            openTables(environment);
            return new SharedEnvironment(environment);
        } catch (RuntimeException e) {
            lmdb.envClose(environment.handle);
            throw e;
        }
    }

    private void openTables(Environment environment) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment txn = environment.begin(0);
            boolean isCommitted = false;
            try {
                environment.openTable(txn, OWN_TABLE);
                config.tables().forEach(table -> environment.openTable(txn, table));
                recognizeFormat(environment, txn, arena);
                sizeInUseBytes = environment.sizeInUseBytes(txn, arena);
                isCommitted = true;
                environment.check(environment.lmdb.txnCommit(txn), "opening the tables");
            } finally {
                if (!isCommitted) {
                    environment.lmdb.txnAbort(txn);
                }
            }
        }
    }

    /** Detects from the length of the stored applied index whether values have checksums. */
    private static void recognizeFormat(Environment environment, MemorySegment txn, Arena arena) {
        int table = environment.table(OWN_TABLE);
        MemorySegment key = arena.allocate(Lmdb.VAL);
        MemorySegment data = arena.allocate(Lmdb.VAL);
        key.set(JAVA_LONG, Lmdb.VAL_SIZE, APPLIED.length());
        key.set(ADDRESS, Lmdb.VAL_DATA, arena.allocateFrom(APPLIED.utf8()));
        int code = environment.lmdb.get(txn, table, key, data);
        if (code == Lmdb.NOT_FOUND) {
            if (environment.hasEntries(txn, arena)) {
                throw environment.seal(table).damaged("the applied index is missing");
            }
            return;
        }
        environment.check(code, "reading");
        long length = data.get(JAVA_LONG, Lmdb.VAL_SIZE);
        if (length == POSITION_BYTES) {
            environment.valuesHaveNoChecksums();
        } else if (length != POSITION_BYTES + ValueChecksum.BYTES) {
            throw environment.seal(table).damaged("the applied index has %d bytes".formatted(length));
        }
    }

    private AppliedPosition readApplied() {
        try (ReadView view = view(Duration.ofSeconds(1))) {
            return appliedIn(view);
        }
    }

    static AppliedPosition appliedIn(ReadView view) {
        Bytes bytes = view.get(OWN_TABLE, APPLIED);
        if (bytes == null) {
            return AppliedPosition.START;
        }
        ByteBuffer buffer = bytes.asReadOnlyBuffer();
        return new AppliedPosition(buffer.getLong(), buffer.getLong());
    }

    /** Sets the listener for detected corruption. It must not block. */
    public void whenDamaged(Consumer<BackendException.Corrupt> told) {
        onDamage = told;
    }

    /**
     * Reads every entry.
     *
     * @throws BackendException.Corrupt if a checksum or the structure is invalid
     */
    public void verify() {
        try (ReadView view = view(CLOSE_TIMEOUT)) {
            current.environment.tableNames().forEach(table -> view.scan(table, Bytes.EMPTY, (_, _) -> true));
        }
    }

    /** Returns the position of the last entry that is durable. */
    public AppliedPosition applied() {
        return applied;
    }

    /** Writes a batch and the new applied position in one transaction. */
    public void commit(WriteBatch batch, AppliedPosition position) {
        ByteBuffer bytes =
                ByteBuffer.allocate(POSITION_BYTES).putLong(position.term()).putLong(position.index());
        batch.put(OWN_TABLE, APPLIED, Bytes.wrap(bytes.array()));
        writeWithRetries(batch);
        applied = position;
    }

    /**
     * Writes a batch and retries after an I/O error, to distinguish a short write from a disk failure. A retry is safe: a failed
     * transaction is aborted, and the next one writes all of its pages again.
     */
    private void writeWithRetries(WriteBatch batch) {
        for (int attempt = 1; ; attempt++) {
            try {
                sizeInUseBytes = withEnvironment(shared -> write(shared.environment, batch));
                return;
            } catch (BackendException.InputOutput e) {
                if (attempt == WRITE_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Runs an action, and repeats it in a new environment if LMDB has disabled the current one. */
    private <T> T withEnvironment(Function<SharedEnvironment, T> action) {
        int panics = 0;
        while (true) {
            rejectClosed();
            SharedEnvironment shared = current;
            if (shared.retain()) {
                try {
                    return action.apply(shared);
                } catch (BackendException.Panic e) {
                    if (++panics > WRITE_ATTEMPTS) {
                        throw e;
                    }
                    reopen(shared);
                } finally {
                    shared.release();
                }
            }
        }
    }

    /** Replaces the environment. Its open views remain valid. */
    private void reopen(SharedEnvironment failed) {
        writer.lock();
        try {
            rejectClosed();
            if (current == failed) {
                current = openEnvironment();
                replaced = failed;
                failed.release();
            }
        } finally {
            writer.unlock();
        }
    }

    /**
     * Writes a batch in one transaction and returns the size in use. This method must not block between begin and commit, because LMDB's
     * lock belongs to the carrier thread.
     */
    private long write(Environment environment, WriteBatch batch) {
        writer.lock();
        try (Arena scratch = Arena.ofConfined()) {
            rejectClosed();
            if (replaced != null && replaced.isInUse()) {
                // the new environment does not know these readers, and would overwrite their pages
                throw new BackendException.NoSpace(
                        config.directory(), "a write failed; retrying when earlier reads have finished");
            }
            MemorySegment key = scratch.allocate(Lmdb.VAL);
            MemorySegment data = scratch.allocate(Lmdb.VAL);
            MemorySegment keyBytes = scratch.allocate(longestKey(batch));
            MemorySegment txn = environment.begin(0);
            boolean isEnded = false;
            try {
                for (WriteBatch.Write write : batch.writes()) {
                    write(txn, write, key, keyBytes, data);
                }
                long inUse = environment.sizeInUseBytes(txn, scratch);
                isEnded = true;
                environment.check(environment.lmdb.txnCommit(txn), "committing");
                return inUse;
            } finally {
                if (!isEnded) {
                    environment.lmdb.txnAbort(txn);
                }
            }
        } finally {
            writer.unlock();
        }
    }

    private static int longestKey(WriteBatch batch) {
        int longest = 1;
        for (WriteBatch.Write write : batch.writes()) {
            longest = Math.max(longest, write.key().length());
        }
        return longest;
    }

    private void write(
            MemorySegment txn, WriteBatch.Write write, MemorySegment key, MemorySegment keyBytes, MemorySegment data) {
        Environment environment = current.environment;
        int table = environment.table(write.table());
        keyBytes.asByteBuffer().put(write.key().asReadOnlyBuffer());
        key.set(JAVA_LONG, Lmdb.VAL_SIZE, write.key().length());
        key.set(ADDRESS, Lmdb.VAL_DATA, keyBytes);
        Bytes value = write.value();
        if (value == null) {
            int code = environment.lmdb.del(txn, table, key);
            if (code != Lmdb.NOT_FOUND) {
                environment.check(code, "deleting");
            }
            return;
        }
        data.set(JAVA_LONG, Lmdb.VAL_SIZE, environment.sealedBytes(value));
        environment.check(put(txn, table, key, data), "writing");
        environment.fill(table, Lmdb.content(key), Lmdb.content(data), value);
    }

    /**
     * Stores a key, by appending it if possible. Most keys are increasing revisions, and appending them skips the search and fills pages
     * completely.
     */
    private int put(MemorySegment txn, int table, MemorySegment key, MemorySegment data) {
        int code = lmdb.put(txn, table, key, data, Lmdb.PUT_RESERVE | Lmdb.PUT_APPEND);
        return code == Lmdb.KEY_EXISTS ? lmdb.put(txn, table, key, data, Lmdb.PUT_RESERVE) : code;
    }

    /** @throws BackendException.TooManyViews if none becomes available in time */
    public ReadView view(Duration timeout) {
        rejectClosed();
        takePermits(1, timeout);
        try {
            return withEnvironment(shared -> shared.view(viewPermits::release));
        } catch (RuntimeException e) {
            viewPermits.release();
            throw e;
        }
    }

    /**
     * Returns a view that does not count against the limit, so that readers never block the writer. Only the writing thread may use it,
     * and not while another thread closes the backend.
     */
    public ReadView viewOfWriter() {
        return withEnvironment(shared -> shared.view(() -> {}));
    }

    private void takePermits(int count, Duration timeout) {
        try {
            if (!viewPermits.tryAcquire(count, timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new BackendException.TooManyViews(config.directory(), config.maxViews());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BackendException.TooManyViews(config.directory(), config.maxViews());
        }
    }

    /** Copies the database without its free pages into an existing empty directory. Reads and writes continue meanwhile. */
    public void copyTo(Path target) {
        rejectClosed();
        takePermits(1, CLOSE_TIMEOUT);
        try (Arena scratch = Arena.ofConfined()) {
            MemorySegment path = scratch.allocateFrom(target.toString());
            Path copy = target.resolve(Environment.DATA_FILE);
            sync(withEnvironment(shared -> {
                int code = lmdb.envCopy2(shared.environment.handle, path, Lmdb.COPY_COMPACT);
                if (code == Lmdb.PANIC) {
                    delete(copy); // the next attempt must create it
                }
                shared.environment.check(code, "copying to " + target);
                return copy;
            }));
            sync(target);
        } finally {
            viewPermits.release();
        }
    }

    private void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw BackendException.of(e, config.directory());
        }
    }

    /** Returns the allocated size of the file, including free pages. */
    public long sizeBytes() {
        rejectClosed();
        takePermits(1, CLOSE_TIMEOUT);
        try {
            return withEnvironment(shared -> shared.environment.sizeBytes());
        } finally {
            viewPermits.release();
        }
    }

    /** Returns the size of the pages in use after the last batch. */
    public long sizeInUseBytes() {
        return sizeInUseBytes;
    }

    private void rejectClosed() {
        if (isClosed) {
            throw new BackendException.Closed(config.directory());
        }
    }

    private static void sync(Path path) {
        try {
            Directories.sync(path);
        } catch (IOException e) {
            throw new UncheckedIOException("bringing " + path + " to stable storage failed", e);
        }
    }

    /** Waits for open views, then closes. If a view is never closed, the file stays open until the process exits. */
    @Override
    public void close() {
        writer.lock();
        try {
            if (isClosed) {
                return;
            }
            isClosed = true;
        } finally {
            writer.unlock();
        }
        takePermits(config.maxViews(), CLOSE_TIMEOUT);
        current.release();
    }
}
