package io.kvorum.sql.dialect;

import io.kvorum.model.linux.DiskSpace;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Keeps SQLite's write-ahead log and its index usable on a full disk. SQLite needs both even to read, deletes them with its last
 * connection, and may then be unable to create them again. Thread-safe.
 */
final class SqliteWalFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SqliteWalFiles.class);
    /** These can be full although they report free space. A write to a mapped file then raises SIGBUS. */
    private static final Set<String> COPY_ON_WRITE = Set.of("btrfs", "zfs", "bcachefs", "nilfs2");

    private static final long NEARLY_FULL_BYTES = 16 << 20;
    private static final String EXCLUSIVE = "?vfs=unix-excl";

    private final Path database;
    private @Nullable String url;
    /** An idle connection that outlives all others. */
    private @Nullable Connection last;
    /** Null unless the index is mapped from a copy-on-write file system. */
    private @Nullable SqliteWalIndex index;

    SqliteWalFiles(Path database) {
        this.database = database.toAbsolutePath();
    }

    /** Opens a connection. The log and its index then exist until {@link #close}. */
    synchronized Connection connect(SQLiteConfig config) throws SQLException {
        if (url == null) {
            url = chooseUrl();
        }
        if (last == null) {
            Connection opened = config.createConnection(url);
            try (Statement statement = opened.createStatement()) {
                statement.execute("PRAGMA schema_version"); // the first read opens the log
            } catch (SQLException e) {
                closeKeepingLog(opened);
                throw e;
            }
            last = opened;
            index = url.endsWith(EXCLUSIVE) ? null : copyOnWriteIndex();
        }
        return config.createConnection(url);
    }

    /** An index in memory locks out other processes, including online backups, so it is used only on a full disk. */
    private String chooseUrl() {
        if (canMapIndex()) {
            return "jdbc:sqlite:" + database;
        }
        LOG.atInfo()
                .addKeyValue("file", database)
                .log("opening the database exclusively, because its disk is nearly full; "
                        + "back it up with etcd-snapshot save instead of sqlite3");
        return "jdbc:sqlite:" + database.toUri() + EXCLUSIVE;
    }

    private boolean canMapIndex() {
        try {
            FileStore disk = Files.getFileStore(database);
            return DiskSpace.freeBytes(disk) >= NEARLY_FULL_BYTES
                    && !(COPY_ON_WRITE.contains(disk.type()) && DiskSpace.isFull(database.resolveSibling("")));
        } catch (IOException e) {
            return true; // opening the database reports any problem
        }
    }

    private @Nullable SqliteWalIndex copyOnWriteIndex() {
        try {
            return COPY_ON_WRITE.contains(Files.getFileStore(database).type())
                    ? new SqliteWalIndex(Path.of(database.toRealPath() + "-shm"))
                    : null;
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("reason", e.toString()).log("failed to determine the database's file system");
            return null;
        }
    }

    /** Fails like a write on a full disk if SQLite cannot update the index. Call before each transaction and checkpoint. */
    synchronized void reserveIndex() throws SQLException {
        if (index != null && !index.reserve()) {
            throw new SQLiteException("the disk has no space for " + database + "-shm", SQLiteErrorCode.SQLITE_FULL);
        }
    }

    /** Closes what may be the last connection. If SQLite deletes the log, its inode remains as an empty log: a full XFS allocates none. */
    void closeKeepingLog(Connection connection) throws SQLException {
        try (connection) {
            Path log = Path.of(database.toRealPath() + "-wal");
            Path kept = Path.of(log + ".kept");
            Files.deleteIfExists(kept);
            Files.createLink(kept, log);
            connection.close();
            if (Files.notExists(log)) {
                Files.write(kept, new byte[0], StandardOpenOption.TRUNCATE_EXISTING);
                Files.createLink(log, kept); // unlike a rename, never replaces the log of another process
            }
            Files.delete(kept);
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("reason", e.getMessage()).log("did not keep an empty SQLite write-ahead log");
        }
    }

    /** Must be called after the other connections are closed. */
    @Override
    public synchronized void close() {
        try {
            if (last != null && index != null && !index.reserve()) {
                closeWithoutCheckpoint(last);
            } else if (last != null) {
                closeKeepingLog(last);
            }
        } catch (SQLException e) {
            LOG.atDebug().addKeyValue("reason", e.getMessage()).log("failed to close the last SQLite connection");
        }
        last = null;
        index = null;
    }

    /** SQLite checkpoints when its last connection closes, unless that connection is read-only. */
    private void closeWithoutCheckpoint(Connection connection) throws SQLException {
        var config = new SQLiteConfig();
        config.setReadOnly(true);
        try (Connection reader = config.createConnection("jdbc:sqlite:" + database);
                Statement statement = reader.createStatement()) {
            statement.execute("PRAGMA schema_version");
            connection.close();
        }
    }
}
