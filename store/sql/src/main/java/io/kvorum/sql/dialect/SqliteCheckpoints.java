package io.kvorum.sql.dialect;

import io.kvorum.model.task.BackgroundTask;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checkpoints SQLite's write-ahead log in the background, because copying thousands of scattered pages takes seconds on a slow disk.
 * Only the writing connection can finish a checkpoint and restart the log. SQLite does both after a commit once the log exceeds the
 * writing connection's checkpoint limit, so this class lowers that limit when few pages remain to be copied.
 */
final class SqliteCheckpoints implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SqliteCheckpoints.class);
    static final int COMMITS_A_LOOK = 64;
    private static final int MAX_ROUNDS = 8;
    /** The fraction of a full log that a commit may checkpoint itself. */
    private static final int REST = 256;

    private static final Duration CLOSING = Duration.ofSeconds(30);

    private final Opening opening;
    private final Syncing file;
    private final SqliteWalFiles logFiles;
    private final int dueBytes;
    private final BackgroundTask task = BackgroundTask.named("sqlite-checkpoint")
            .backoff(Duration.ofMillis(200), Duration.ofSeconds(30))
            .deadline(Duration.ofMinutes(15))
            .expecting(SQLException.class)
            .onPlatformThread()
            .uninterruptible()
            .build(this::checkpointIfDue);
    /** Guards {@link #ownConnection}. */
    private final ReentrantLock checkpointing = new ReentrantLock();

    private @Nullable Connection ownConnection;
    /** True if only a few pages remain to be checkpointed. */
    private volatile boolean isNearlyDone;
    /** This and the following fields are used only by the writing thread. */
    private int commits;

    private boolean isLimitLow;
    private boolean isStarted;

    /**
     * @param opening opens a dedicated connection
     * @param file syncs the database file
     * @param dueBytes the log size that triggers a checkpoint; at twice that size, writers wait for it
     */
    SqliteCheckpoints(Opening opening, Syncing file, SqliteWalFiles logFiles, int dueBytes) {
        this.opening = opening;
        this.file = file;
        this.logFiles = logFiles;
        this.dueBytes = dueBytes;
    }

    @FunctionalInterface
    interface Opening {
        Connection connect() throws SQLException;
    }

    @FunctionalInterface
    interface Syncing {
        void sync() throws IOException;
    }

    /** Sets the checkpoint limit of a new connection. */
    void limit(Connection connection) throws SQLException {
        setLimit(connection, 2 * dueBytes);
    }

    private static void setLimit(Connection connection, int bytes) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA wal_autocheckpoint=" + bytes / pageBytes(statement));
        }
    }

    private static int pageBytes(Statement statement) throws SQLException {
        try (ResultSet answer = statement.executeQuery("PRAGMA page_size")) {
            return answer.getInt(1);
        }
    }

    /**
     * Adjusts the checkpoint limit and periodically triggers a check of the log size. Call before each transaction of the writing
     * connection.
     */
    void beforeWriting(Connection connection) throws SQLException {
        if (isNearlyDone || isLimitLow) {
            isLimitLow = isNearlyDone;
            setLimit(connection, isLimitLow ? dueBytes : 2 * dueBytes);
        }
        commits++;
        if (commits % COMMITS_A_LOOK == 0) {
            if (isStarted) {
                task.wake();
            } else {
                isStarted = true;
                task.start();
            }
        }
    }

    private void checkpointIfDue() throws SQLException {
        checkpointing.lock();
        try {
            if (!task.isClosed()) {
                ownConnection = ownConnection == null ? opening.connect() : ownConnection;
                try (Statement statement = ownConnection.createStatement()) {
                    isNearlyDone = look(statement);
                }
            }
        } catch (SQLException e) {
            disconnect();
            throw e;
        } catch (IOException e) {
            // only the log still has the lost data, so it must not be reset before the next start reads it
            isNearlyDone = false;
            LOG.atDebug()
                    .addKeyValue("reason", e.getMessage())
                    .log("keeping the SQLite write-ahead log for the next start");
            task.cancel();
        } finally {
            if (task.isClosed()) {
                disconnect();
            }
            checkpointing.unlock();
        }
    }

    private void disconnect() {
        try (Connection _ = ownConnection) {
            ownConnection = null;
        } catch (SQLException e) {
            LOG.atDebug().addKeyValue("reason", e.getMessage()).log("failed to close the checkpoint connection");
        }
    }

    /** @return true if the log reached the checkpoint size and is now almost fully checkpointed */
    private boolean look(Statement statement) throws SQLException, IOException {
        int due = dueBytes / pageBytes(statement);
        Progress progress = checkpoint(statement, "NOOP");
        if (progress.pages() < due) {
            return false;
        }
        for (int round = 0; round < MAX_ROUNDS && progress.left() > due / REST; round++) {
            logFiles.reserveIndex();
            checkpoint(statement, "PASSIVE");
            // SQLite syncs the file only when a checkpoint completes, which concurrent writes prevent
            file.sync();
            progress = checkpoint(statement, "NOOP");
        }
        return true;
    }

    /**
     * The progress of a checkpoint.
     *
     * @param pages the number of pages in the log
     */
    private record Progress(int pages, int inFile) {
        int left() {
            return pages - inFile;
        }
    }

    private static Progress checkpoint(Statement statement, String mode) throws SQLException {
        try (ResultSet answer = statement.executeQuery("PRAGMA wal_checkpoint(" + mode + ")")) {
            return new Progress(answer.getInt(2), answer.getInt(3));
        }
    }

    /** Stops the checkpoint thread. Call after the last transaction. */
    @Override
    public void close() {
        task.cancel();
        try {
            if (checkpointing.tryLock(CLOSING.toNanos(), TimeUnit.NANOSECONDS)) {
                try {
                    disconnect();
                } finally {
                    checkpointing.unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
