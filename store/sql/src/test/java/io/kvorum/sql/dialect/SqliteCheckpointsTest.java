package io.kvorum.sql.dialect;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqliteCheckpointsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int PAGES = 500;

    @TempDir
    Path directory;

    private SqliteDialect dialect;
    private SqliteCheckpoints checkpoints;
    private Connection writing;
    private final AtomicInteger syncs = new AtomicInteger();
    private volatile boolean isDiskBroken;

    @BeforeEach
    void open() throws SQLException {
        dialect = new SqliteDialect(directory.resolve("state.db"));
        dialect.prepare();
        checkpoints = new SqliteCheckpoints(
                dialect::connect,
                this::syncFile,
                new SqliteWalFiles(directory.resolve("state.db")),
                PAGES * SqliteDialect.PAGE_BYTES);
        writing = dialect.connect();
        checkpoints.limit(writing);
        writing.setAutoCommit(false);
    }

    @AfterEach
    void close() throws SQLException {
        writing.close();
        checkpoints.close();
        dialect.close();
    }

    private void syncFile() throws IOException {
        syncs.incrementAndGet();
        if (isDiskBroken) {
            throw new IOException("pages were lost");
        }
    }

    private void write(int pages) throws SQLException {
        checkpoints.beforeWriting(writing);
        try (PreparedStatement insert = writing.prepareStatement("INSERT INTO kine (value) VALUES (?)")) {
            insert.setBytes(1, new byte[pages * SqliteDialect.PAGE_BYTES]);
            insert.executeUpdate();
        }
        writing.commit();
    }

    private record Log(int pages, int inFile) {}

    private Log log() throws SQLException {
        try (Connection connection = dialect.connect();
                Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery("PRAGMA wal_checkpoint(NOOP)")) {
            return new Log(found.getInt(2), found.getInt(3));
        }
    }

    private void writeLongLog() throws SQLException {
        write(PAGES + PAGES / 2);
        assertThat(log().inFile()).isZero();
        for (int i = 1; i < SqliteCheckpoints.COMMITS_A_LOOK; i++) {
            checkpoints.beforeWriting(writing);
        }
    }

    private interface Condition {
        boolean holds() throws SQLException;
    }

    private void await(Condition condition) throws SQLException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.holds()) {
            assertThat(System.nanoTime()).as("%s", log()).isLessThan(deadline);
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Test
    void longLogIsCheckpointedInTheBackgroundAndThenRestarts() throws SQLException {
        writeLongLog();
        await(() -> log().inFile() >= PAGES);

        await(() -> {
            write(1);
            return log().pages() <= PAGES;
        });
        assertThat(syncs).as("syncs of the file before that").hasPositiveValue();
    }

    @Test
    void walIsKeptForTheNextStartIfTheDiskLostItsPages() throws SQLException {
        isDiskBroken = true;
        writeLongLog();
        await(() -> syncs.get() > 0);

        for (int i = 0; i < 20; i++) {
            write(1);
            assertThat(log().pages()).isGreaterThan(PAGES);
        }
    }
}
