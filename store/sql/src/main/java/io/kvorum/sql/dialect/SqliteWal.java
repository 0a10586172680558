package io.kvorum.sql.dialect;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs SQLite's write-ahead log. The log file stays open between syncs so that no write error is missed: Linux reports a write error
 * once per open file, and does not report it to a file that is opened after SQLite has seen the error, for example at a checkpoint.
 * Thread-safe; one thread at a time syncs.
 */
final class SqliteWal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SqliteWal.class);

    private final Path database;
    /** Held while files are opened; taken before {@link #syncing} where both are needed. */
    private final ReentrantLock opening = new ReentrantLock();
    /** Held during a sync of the log. */
    private final ReentrantLock syncing = new ReentrantLock();

    /** The database file. It stays open until all connections are closed, because closing it releases SQLite's locks. */
    private volatile @Nullable AsynchronousFileChannel content;

    /**
     * The incremental writeback of the database file, which is closed together with that file; null until the first checkpoint. Guarded
     * by {@link #opening}.
     */
    private @Nullable Writeback writeback;

    /** Distinguishes the open log from another file of the same name. Guarded by {@link #opening}. */
    private @Nullable Object key;

    /** The log; null if there is none. Guarded by {@link #syncing}. Not a FileChannel, which an interrupt would close. */
    private @Nullable AsynchronousFileChannel channel;

    /** The error of a failed sync. It is reported to all later syncs, for which Linux would report success. Guarded by {@link #syncing}. */
    private @Nullable IOException failure;

    SqliteWal(Path database) {
        this.database = database;
    }

    /**
     * Opens the files to sync. Called for each new connection before it writes, so that a process at its open file limit never writes
     * data that it cannot sync. SQLite deletes its log when the last connection closes, and later creates a new one.
     *
     * @throws IOException if a file cannot be opened; nothing is lost, and the next call may succeed
     */
    void open() throws IOException {
        opening.lock();
        try {
            if (content == null) {
                content = AsynchronousFileChannel.open(database, StandardOpenOption.READ);
            }
            // resolves symbolic links to the database, as SQLite does
            Path file = Path.of(database.toRealPath() + "-wal");
            Object found = keyOf(file);
            if (found == null || !found.equals(key)) {
                replace(found == null ? null : AsynchronousFileChannel.open(file, StandardOpenOption.READ));
                key = found;
            }
        } finally {
            opening.unlock();
        }
    }

    private static @Nullable Object keyOf(Path file) throws IOException {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    private void replace(@Nullable AsynchronousFileChannel next) {
        syncing.lock();
        try {
            closeQuietly(channel);
            channel = next;
        } finally {
            syncing.unlock();
        }
    }

    /**
     * Syncs only the log's data. SQLite's driver would also sync the timestamps, which costs a second disk write per commit. Without a
     * log, all data is in the database file, which SQLite has synced.
     */
    void sync() throws IOException {
        syncing.lock();
        try {
            if (failure == null) {
                failure = triedToSync();
            }
            if (failure != null) {
                throw new IOException(failure.getMessage(), failure);
            }
        } finally {
            syncing.unlock();
        }
    }

    private @Nullable IOException triedToSync() {
        try {
            if (channel != null) {
                channel.force(false);
            }
            return null;
        } catch (IOException e) {
            return e;
        }
    }

    /**
     * Syncs the checkpointed pages of the database file, concurrently with log syncs. After a failure, the log must not be reset, and
     * {@link #sync} always fails.
     */
    void syncDatabase() throws IOException {
        AsynchronousFileChannel opened = content;
        if (opened == null) {
            throw new IllegalStateException("no connection has been opened");
        }
        try {
            writeInPieces(opened.size());
            opened.force(false);
        } catch (IOException e) {
            syncing.lock();
            try {
                failure = e;
            } finally {
                syncing.unlock();
            }
            throw e;
        }
    }

    /**
     * Writes the database file's dirty pages incrementally before a sync. This only evens out the disk load: if the file cannot be
     * reopened, the sync writes all pages and nothing is lost.
     */
    private void writeInPieces(long bytes) {
        try {
            writeback().write(bytes);
        } catch (IOException e) {
            LOG.atDebug()
                    .addKeyValue("reason", e.getMessage())
                    .log("incremental writeback failed; syncing the database file in one step");
        }
    }

    private Writeback writeback() throws IOException {
        opening.lock();
        try {
            if (writeback == null) {
                writeback = new Writeback(database);
            }
            return writeback;
        } finally {
            opening.unlock();
        }
    }

    private static void closeQuietly(@Nullable AsynchronousFileChannel opened) {
        try {
            if (opened != null) {
                opened.close();
            }
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("reason", e.getMessage()).log("failed to close a SQLite file");
        }
    }

    /** Must be called after the SQLite connections are closed. */
    @Override
    public void close() {
        opening.lock();
        try {
            replace(null);
            key = null;
            closeQuietly(content);
            content = null;
            if (writeback != null) {
                writeback.close();
                writeback = null;
            }
        } finally {
            opening.unlock();
        }
    }
}
