package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.OperatorError;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Operation;
import io.kvorum.sql.dialect.SqliteDialect;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a full disk or a damaged file gives a clear error and loses no acknowledged write. */
class SqliteFaultsTest implements StoreCalls {
    @TempDir
    Path directory;

    private Path file;
    private @Nullable Store store;

    @Override
    public Store store() {
        return Objects.requireNonNull(store);
    }

    @AfterEach
    void close() {
        if (store != null) {
            store.close();
        }
    }

    @BeforeEach
    void placeFile() {
        file = Datastore.defaultIn(directory).file();
    }

    /** A disk that limits the number of pages in the file. */
    private static final class SmallDisk extends SqliteDialect {
        private final List<Connection> connections = new ArrayList<>();
        private int pages = 200;

        private SmallDisk(Path file) {
            super(file);
        }

        @Override
        public synchronized Connection connect() throws SQLException {
            Connection connection = super.connect();
            connections.add(connection);
            limit(connection);
            return connection;
        }

        private void limit(Connection connection) throws SQLException {
            try (Statement statement = connection.createStatement()) {
                statement.execute("PRAGMA max_page_count=" + pages);
            }
        }

        private synchronized void grow() throws SQLException {
            pages = 1_000_000;
            for (Connection connection : connections) {
                if (!connection.isClosed()) {
                    limit(connection);
                }
            }
        }
    }

    @Test
    void fullDiskRejectsWritesUntilThereIsSpace() throws Exception {
        SmallDisk disk = new SmallDisk(file);
        store = SqlStore.open(disk, SqlSettings.DEFAULT, InstantSource.system());
        List<String> written = new ArrayList<>();
        assertThatThrownBy(() -> {
                    for (int i = 100; i < 1000; i++) {
                        put("k" + i, "x".repeat(10_000));
                        written.add("k" + i);
                    }
                })
                .isInstanceOf(StoreException.DiskFull.class)
                .hasMessageContaining("free some space");
        assertThat(written).isNotEmpty();
        assertThat(keys("k")).isEqualTo(written);

        disk.grow();
        long before = store().status().revision().value();
        assertThat(put("more", "x".repeat(10_000)).value()).isEqualTo(before + 1);
    }

    /** Simulates another process that takes the write lock between two transactions and holds it for a while. */
    private static final class ContendedFile extends SqliteDialect {
        private final List<Connection> connections = new ArrayList<>();
        private volatile boolean isContended;
        private volatile @Nullable Connection other;
        private final AtomicInteger syncs = new AtomicInteger();

        private ContendedFile(Path file) {
            super(file);
        }

        @Override
        public void sync() throws IOException {
            super.sync();
            syncs.incrementAndGet();
        }

        @Override
        public void added(Connection connection, long newest) throws SQLException {
            if (isContended) {
                isContended = false;
                other = super.connect();
            }
        }

        @Override
        public synchronized Connection connect() throws SQLException {
            Connection connection = super.connect();
            connections.add(connection);
            try (Statement statement = connection.createStatement()) {
                statement.execute("PRAGMA busy_timeout=50");
            }
            return (Connection) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Connection.class}, (self, method, arguments) -> {
                        if (method.getName().equals("commit") && other != null) {
                            commit(connection, other);
                            return null;
                        }
                        try {
                            return method.invoke(connection, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        }

        /** Starts the next transaction immediately, as the driver does. */
        private static void commit(Connection connection, Connection other) throws SQLException {
            connection.setAutoCommit(true);
            other.setAutoCommit(false);
            connection.setAutoCommit(false);
        }

        private void release() throws SQLException {
            Connection holder = Objects.requireNonNull(other);
            other = null;
            holder.close();
        }

        private synchronized int countOpen() throws SQLException {
            int open = 0;
            for (Connection connection : connections) {
                open += connection.isClosed() ? 0 : 1;
            }
            return open;
        }
    }

    @Test
    void filesExtractedByAKilledProcessAreDeleted() throws IOException {
        Path library = file.resolveSibling("sqlite-3.50.3.0-2f1d-libsqlitejdbc.so");
        Files.createDirectories(library.getParent());
        Files.createFile(library);

        store = SqlStore.open(Datastore.defaultIn(directory), SqlSettings.DEFAULT, InstantSource.system());

        assertThat(library).doesNotExist();
    }

    @Test
    void writeIsAppliedOnceWhenAnotherProcessLocksTheDatabaseAfterTheWrite() throws Exception {
        ContendedFile contended = new ContendedFile(file);
        store = SqlStore.open(contended, SqlSettings.DEFAULT, InstantSource.system());
        try (WatchStream watch = watch("a", 0)) {
            contended.isContended = true;
            assertThatThrownBy(() -> put("a", "1")).isInstanceOf(StoreException.OutcomeUnknown.class);
            for (int i = 0; i < 10; i++) {
                assertThatThrownBy(() -> put("a", "refused")).isInstanceOf(StoreException.Occupied.class);
            }
            contended.release();
            long second = put("a", "2").value();

            assertThat(StoreCalls.take(watch, 2)).containsExactly(second - 1 + " a=1", second + " a=2 was 1");
            assertThat(contended.countOpen()).isLessThanOrEqualTo(1 + SqlSettings.DEFAULT.readers());
        }
    }

    @Test
    void writeWithUnknownOutcomeIsDurableBeforeItIsVisible() throws Exception {
        ContendedFile contended = new ContendedFile(file);
        store = SqlStore.open(contended, SqlSettings.DEFAULT, InstantSource.system());
        contended.isContended = true;
        assertThatThrownBy(() -> put("a", "1")).isInstanceOf(StoreException.OutcomeUnknown.class);
        int syncs = contended.syncs.get();
        contended.release();

        var ignored = store().txn(StoreCalls.txn(new Operation.Range(KeyRange.single(Key.of("a")))));

        assertThat(get("a")).contains("1");
        assertThat(contended.syncs).hasValueGreaterThan(syncs);
    }

    @Test
    void fileThatIsNotADatabaseIsRejected() throws Exception {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "no database at all ".repeat(1000));

        assertThatThrownBy(() ->
                        SqlStore.open(Datastore.defaultIn(directory), SqlSettings.DEFAULT, InstantSource.system()))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("restore it from a backup");
        assertThat(Files.readString(file)).startsWith("no database at all");
    }

    @Test
    void aDamagedPageStopsTheStore() throws Exception {
        store = SqlStore.open(Datastore.defaultIn(directory), SqlSettings.DEFAULT, InstantSource.system());
        for (int i = 100; i < 300; i++) {
            put("k" + i, "x".repeat(2000));
        }
        store().close();
        try (RandomAccessFile pages = new RandomAccessFile(file.toFile(), "rw")) {
            byte[] junk = new byte[4096];
            java.util.Arrays.fill(junk, (byte) 0x5a);
            for (long at = 20 * 4096L; at < pages.length(); at += 4096) {
                pages.seek(at);
                pages.write(junk);
            }
        }
        assertThatThrownBy(() -> {
                    store = SqlStore.open(Datastore.defaultIn(directory), SqlSettings.DEFAULT, InstantSource.system());
                    keys("k");
                })
                .hasMessageContaining("damaged");
    }

    @Test
    void fileLogAndDirectoryAreAccessibleOnlyToTheOwner() throws IOException {
        store = SqlStore.open(Datastore.defaultIn(directory), SqlSettings.DEFAULT, InstantSource.system());
        put("a", "1");

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file.getParent())))
                .isEqualTo("rwx------");

        for (Path each : List.of(file, file.resolveSibling("state.db-wal"))) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(each)))
                    .as("%s", each)
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void aHeldRevisionOutlastsCompaction() {
        SqlStore sql = SqlStore.open(Datastore.defaultIn(directory), SqlSettings.DEFAULT, InstantSource.system());
        store = sql;
        Revision first = put("key", "first");
        Runnable release = sql.holdCompaction();
        Revision second = put("key", "second");

        sql.compact(second);
        assertThat(get("key", first)).contains("first");

        release.run();
        sql.compact(second);
        assertThatThrownBy(() -> get("key", first)).hasMessageContaining("compacted");
    }
}
