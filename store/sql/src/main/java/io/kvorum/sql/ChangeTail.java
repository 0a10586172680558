package io.kvorum.sql;

import io.kvorum.sql.dialect.Dialect;
import io.kvorum.sql.table.SeenChange;
import io.kvorum.store.StoreException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the writes of other servers to a shared database and makes the feed read them. Runs on a dedicated thread. */
final class ChangeTail implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeTail.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Dialect dialect;
    private final ChangeFeed feed;
    private final Writer writer;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread = Thread.ofPlatform().name("sql-changes").unstarted(this::run);

    /** The change that the table must still contain after an outage; null if no check is pending. Used only by this thread. */
    private @Nullable SeenChange doubted;

    ChangeTail(Dialect dialect, ChangeFeed feed, Writer writer) {
        this.dialect = dialect;
        this.feed = feed;
        this.writer = writer;
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            while (closed.getCount() > 0) {
                follow();
                closed.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Follows the changes until the connection is lost. */
    private void follow() throws InterruptedException {
        try (Connection connection = dialect.connect()) {
            while (closed.getCount() > 0) {
                confirmHistory();
                feed.lookForNews();
                if (feed.sawLess()) {
                    doubt();
                }
                dialect.awaitChanges(connection, TIMEOUT);
            }
        } catch (SQLException | StoreException e) {
            doubt();
            LOG.atDebug()
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to read the changes of other servers, retrying");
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
        closed.countDown();
        thread.interrupt();
    }
}
