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
import java.util.ArrayDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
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

    private final Environment environment;
    private final Arena arena = Arena.ofShared();
    private final int maxViews;
    private final Semaphore viewPermits;
    private final ArrayDeque<ViewSlot> idleSlots = new ArrayDeque<>();

    /** LMDB allows one writer and blocks others in a native call, which would pin a virtual thread's carrier. */
    private final ReentrantLock writer = new ReentrantLock();

    private @Nullable ViewSlot writersSlot;
    private volatile AppliedPosition applied;
    private volatile long sizeInUseBytes;
    private volatile boolean isClosed;

    private Backend(Environment environment, int maxViews, AppliedPosition applied, long sizeInUseBytes) {
        this.environment = environment;
        this.maxViews = maxViews;
        this.viewPermits = new Semaphore(maxViews, true);
        this.applied = applied;
        this.sizeInUseBytes = sizeInUseBytes;
    }

    /** Opens or creates the database. A directory must not be open twice at the same time. */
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
        Environment environment = Environment.open(lmdb, config, 1);
        try {
            Backend backend = openTables(environment, config);
            sync(config.directory());
            return backend;
        } catch (RuntimeException e) {
            environment.lmdb.envClose(environment.handle);
            throw e;
        }
    }

    private static Backend openTables(Environment environment, BackendConfig config) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment txn = environment.begin(0);
            boolean isCommitted = false;
            try {
                environment.openTable(txn, OWN_TABLE);
                config.tables().forEach(table -> environment.openTable(txn, table));
                recognizeFormat(environment, txn, arena);
                long sizeInUseBytes = environment.sizeInUseBytes(txn, arena);
                isCommitted = true;
                environment.check(environment.lmdb.txnCommit(txn), "opening the tables");
                Backend backend = new Backend(environment, config.maxViews(), AppliedPosition.START, sizeInUseBytes);
                backend.applied = backend.readApplied();
                return backend;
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
        environment.whenDamaged(told);
    }

    /**
     * Reads every entry.
     *
     * @throws BackendException.Corrupt if a checksum or the structure is invalid
     */
    public void verify() {
        try (ReadView view = view(CLOSE_TIMEOUT)) {
            environment.tableNames().forEach(table -> view.scan(table, Bytes.EMPTY, (_, _) -> true));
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
     * transaction is aborted, and the next one writes all of its pages again. After a failed write of the meta page, LMDB rejects every
     * transaction.
     */
    private void writeWithRetries(WriteBatch batch) {
        for (int attempt = 1; ; attempt++) {
            try {
                write(batch);
                return;
            } catch (BackendException.InputOutput e) {
                if (attempt == WRITE_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /**
     * Writes a batch in one transaction. This method must not block between begin and commit, because LMDB's lock belongs to the carrier
     * thread.
     */
    private void write(WriteBatch batch) {
        writer.lock();
        try (Arena scratch = Arena.ofConfined()) {
            rejectClosed();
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
                sizeInUseBytes = inUse;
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
        int code = environment.lmdb.put(txn, table, key, data, Lmdb.PUT_RESERVE | Lmdb.PUT_APPEND);
        return code == Lmdb.KEY_EXISTS ? environment.lmdb.put(txn, table, key, data, Lmdb.PUT_RESERVE) : code;
    }

    /** @throws BackendException.TooManyViews if none becomes available in time */
    public ReadView view(Duration timeout) {
        rejectClosed();
        takePermits(1, timeout);
        ViewSlot slot = null;
        try {
            rejectClosed();
            slot = idleSlot();
            if (slot == null) {
                slot = new ViewSlot(environment, arena);
            }
            slot.renew();
            return new ReadView(environment, slot, this::giveBack);
        } catch (RuntimeException e) {
            if (slot != null) {
                keep(slot);
            }
            viewPermits.release();
            throw e;
        }
    }

    /**
     * Returns a view that does not count against the limit, so that readers never block the writer. Only the writing thread may use it,
     * and not while another thread closes the backend.
     */
    public ReadView viewOfWriter() {
        rejectClosed();
        if (writersSlot == null) {
            writersSlot = new ViewSlot(environment, arena);
        }
        writersSlot.renew();
        return new ReadView(environment, writersSlot, ViewSlot::reset);
    }

    private void takePermits(int count, Duration timeout) {
        try {
            if (!viewPermits.tryAcquire(count, timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new BackendException.TooManyViews(environment.directory, maxViews);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BackendException.TooManyViews(environment.directory, maxViews);
        }
    }

    private @Nullable ViewSlot idleSlot() {
        synchronized (idleSlots) {
            return idleSlots.pollFirst();
        }
    }

    private void giveBack(ViewSlot slot) {
        slot.reset();
        keep(slot);
        viewPermits.release();
    }

    private void keep(ViewSlot slot) {
        synchronized (idleSlots) {
            idleSlots.addFirst(slot);
        }
    }

    /** Copies the database without its free pages into an existing empty directory. Reads and writes continue meanwhile. */
    public void copyTo(Path target) {
        rejectClosed();
        takePermits(1, CLOSE_TIMEOUT);
        try (Arena scratch = Arena.ofConfined()) {
            rejectClosed();
            MemorySegment path = scratch.allocateFrom(target.toString());
            environment.check(
                    environment.lmdb.envCopy2(environment.handle, path, Lmdb.COPY_COMPACT), "copying to " + target);
            sync(target.resolve(Environment.DATA_FILE));
            sync(target);
        } finally {
            viewPermits.release();
        }
    }

    /** Returns the allocated size of the file, including free pages. */
    public long sizeBytes() {
        rejectClosed();
        takePermits(1, CLOSE_TIMEOUT);
        try {
            rejectClosed();
            return environment.sizeBytes();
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
            throw new BackendException.Closed(environment.directory);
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
        takePermits(maxViews, CLOSE_TIMEOUT);
        idleSlots.forEach(ViewSlot::abort);
        if (writersSlot != null) {
            writersSlot.abort();
        }
        environment.lmdb.envClose(environment.handle);
        arena.close();
    }
}
