package io.kvorum.sql;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.sql.dialect.Dialect;
import io.kvorum.sql.table.SeenChange;
import io.kvorum.store.StoreException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Waits for the writes of other servers to a shared database and makes the feed read them. Runs on a dedicated thread. */
final class ChangeTail implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Dialect dialect;
    private final ChangeFeed feed;
    private final Writer writer;
    private final BackgroundTask task = BackgroundTask.named("sql-changes")
            .backoff(TIMEOUT, TIMEOUT)
            .expecting(SQLException.class, StoreException.class)
            .onPlatformThread()
            .build(this::follow);

    /** The change that the table must still contain after an outage; null if no check is pending. Used only by this thread. */
    private @Nullable SeenChange doubted;

    ChangeTail(Dialect dialect, ChangeFeed feed, Writer writer) {
        this.dialect = dialect;
        this.feed = feed;
        this.writer = writer;
    }

    void start() {
        task.start();
    }

    /** Follows the changes until the connection is lost. */
    private void follow() throws SQLException, InterruptedException {
        try (Connection connection = dialect.connect()) {
            while (!task.isClosed()) {
                confirmHistory();
                feed.lookForNews();
                if (feed.sawLess()) {
                    doubt();
                }
                task.progressed();
                dialect.awaitChanges(connection, TIMEOUT);
            }
        } finally {
            doubt();
        }
    }

    /**
     * Schedules a check that the table still contains the last seen change. After an outage, the database may be an older copy to which
     * another server has since written.
     */
    private void doubt() {
        if (doubted == null) {
            doubted = feed.lastSeen().orElse(null);
        }
    }

    private void confirmHistory() {
        SeenChange seen = doubted;
        if (seen != null) {
            writer.write(new RevisionBump(seen));
            doubted = null;
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
