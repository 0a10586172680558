package io.kvorum.sql;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.sql.dialect.Dialect;
import io.kvorum.store.StoreException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/** Waits for the writes of other servers to a shared database and makes the feed read them. Runs on a dedicated thread. */
final class ChangeTail implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Dialect dialect;
    private final ChangeFeed feed;
    private final BackgroundTask task = BackgroundTask.named("sql-changes")
            .backoff(TIMEOUT, TIMEOUT)
            .expecting(SQLException.class, StoreException.class)
            .onPlatformThread()
            .build(this::follow);

    ChangeTail(Dialect dialect, ChangeFeed feed) {
        this.dialect = dialect;
        this.feed = feed;
    }

    void start() {
        task.start();
    }

    /** Follows the changes until the connection is lost. */
    private void follow() throws SQLException, InterruptedException {
        try (Connection connection = dialect.connect()) {
            while (!task.isClosed()) {
                feed.lookForNews();
                task.progressed();
                dialect.awaitChanges(connection, TIMEOUT);
            }
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
