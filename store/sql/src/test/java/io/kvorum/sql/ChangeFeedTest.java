package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.sql.dialect.SqliteDialect;
import io.kvorum.sql.table.KineTable;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a server that has not polled the table while another server wrote and compacted. */
class ChangeFeedTest implements StoreCalls {
    @TempDir
    Path directory;

    private SqlStore store;
    private Database database;

    /** The other server's. */
    @Override
    public SqlStore store() {
        return store;
    }

    @BeforeEach
    void open() {
        SqliteDialect dialect = new SqliteDialect(directory.resolve("state.db"));
        store = SqlStore.open(dialect, SqlSettings.DEFAULT, InstantSource.system());
        database = new Database(dialect, SqlSettings.DEFAULT, InstantSource.system());
    }

    @AfterEach
    void close() {
        database.close();
        store.close();
    }

    private ChangeFeed feedThatSaw(Revision newest) {
        return new ChangeFeed(database, SqlSettings.DEFAULT, newest.value(), 0);
    }

    private static WatchStream watch(ChangeFeed feed, Revision start) {
        return feed.watches().open(new WatchRequest(KeyRange.prefix(Key.of("k")), start, true));
    }

    private void compactAndSweep(Revision to) {
        store.compact(to);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (store.databaseStatus().compactionLag() > 0) {
            assertThat(System.nanoTime()).as("compacted rows are there").isLessThan(deadline);
            LockSupport.parkNanos(10_000_000);
        }
    }

    @Test
    void watchOfHistoryThatAnotherServerCompactedIsRejected() {
        Revision start = put("k/gone", "1");
        delete("k/gone");
        Revision newest = put("k/kept", "1");
        ChangeFeed feed = feedThatSaw(newest);
        compactAndSweep(newest);

        try (WatchStream watch = watch(feed, start)) {
            assertThatThrownBy(() -> watch.next(TIMEOUT)).isInstanceOf(StoreException.Compacted.class);
        }
    }

    @Test
    void largeChangesAreReadAFewAtATime() {
        String megabyte = "x".repeat(1 << 20);
        Revision newest = store.status().revision();
        for (int i = 0; i < 12; i++) {
            newest = put("k/large", megabyte);
        }
        long upTo = newest.value();
        long behind = upTo - 12;
        int seen = 0;
        while (behind < upTo) {
            long from = behind;
            KineTable.Changes changes = database.read(table -> table.changes(from, upTo, 500));
            assertThat(changes.rows()).hasSizeBetween(1, 4);
            seen += changes.rows().size();
            behind = changes.upTo();
        }
        assertThat(seen).isEqualTo(12);
    }

    @Test
    void callerWaitingForAHangingPollTimesOut() throws Exception {
        Revision newest = put("k/a", "1");
        SqlSettings impatient = new SqlSettings(1 << 20, Duration.ofMillis(200), 100, 1 << 20, 4);
        HangingFile file = new HangingFile(directory.resolve("state.db"));
        try (Database hanging = new Database(file, impatient, InstantSource.system())) {
            ChangeFeed feed = new ChangeFeed(hanging, impatient, 1, 0);
            Thread first = Thread.ofVirtual().start(feed::lookForNews);
            assertThat(file.isAsked.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();

            assertThatThrownBy(feed::lookForNews).isInstanceOf(StoreException.TimedOut.class);

            file.mayAnswer.countDown();
            assertThat(first.join(TIMEOUT)).isTrue();
            feed.lookForNews();
            assertThat(feed.newest()).isEqualTo(newest.value());
        }
    }

    /** Blocks until the test releases it. */
    private static final class HangingFile extends SqliteDialect {
        private final CountDownLatch isAsked = new CountDownLatch(1);
        private final CountDownLatch mayAnswer = new CountDownLatch(1);

        private HangingFile(Path file) {
            super(file);
        }

        @Override
        public Connection connect() throws SQLException {
            isAsked.countDown();
            try {
                assertThat(mayAnswer.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
            } catch (InterruptedException e) {
                throw new SQLException(e);
            }
            return super.connect();
        }
    }

    @Test
    void watchFromARevisionThatThisServerHasNotReachedMissesNoEvents() throws Exception {
        ChangeFeed feed = feedThatSaw(put("k/gone", "1"));
        delete("k/gone");
        Revision seenElsewhere = put("k/kept", "1");
        Revision next = put("k/kept", "2");
        compactAndSweep(seenElsewhere);

        try (WatchStream watch = watch(feed, next)) {
            feed.lookForNews();
            assertThat(StoreCalls.take(watch, 1)).containsExactly(next + " k/kept=2 was 1");
        }
    }
}
