package io.kvorum.sql.dialect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqliteWalTest {
    @TempDir
    Path directory;

    private Path database;
    private Path file;
    private SqliteWal log;

    @BeforeEach
    void aDatabaseWithALog() throws IOException {
        directory = directory.toRealPath();
        database = Files.createFile(directory.resolve("state.db"));
        file = Files.createFile(directory.resolve("state.db-wal"));
        log = new SqliteWal(database);
    }

    @AfterEach
    void close() {
        log.close();
    }

    /** The files in the directory that this process has open. */
    private List<String> openFiles() throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> handles = Files.list(Path.of("/proc/self/fd"))) {
            for (Path handle : handles.toList()) {
                try {
                    found.add(Files.readSymbolicLink(handle).toString());
                } catch (NoSuchFileException e) {
                    // other tests close their files concurrently
                }
            }
        }
        return found.stream()
                .filter(name -> name.startsWith(directory.toString()))
                .toList();
    }

    @Test
    void interruptedThreadStillSyncs() throws IOException {
        log.open();
        Thread.currentThread().interrupt();
        try {
            log.sync();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
        log.sync();
    }

    @Test
    void databaseAndWalStayOpenSoThatSyncAlsoReportsErrorsSeenBySqlite() throws IOException {
        log.open();
        log.sync();
        log.sync();
        assertThat(openFiles()).containsExactlyInAnyOrder(database.toString(), file.toString());

        log.close();
        assertThat(openFiles()).isEmpty();
    }

    @Test
    void syncUsesTheNewWalAfterSqliteRecreatesIt() throws IOException {
        log.open();
        Files.delete(file);
        log.open();
        assertThat(openFiles()).containsExactly(database.toString());

        Files.createFile(file);
        log.open();
        Files.delete(file);
        Files.createFile(file);
        log.open();
        assertThat(openFiles()).containsExactlyInAnyOrder(database.toString(), file.toString());
    }

    @Test
    void allSyncsFailAfterAFailedSync() throws IOException {
        Files.delete(file);
        Files.createSymbolicLink(file, Path.of("/dev/null")); // which cannot be synced
        log.open();
        assertThatThrownBy(log::sync).isInstanceOf(IOException.class);
        Files.delete(file);
        Files.createFile(file);
        log.open();

        assertThatThrownBy(log::sync).isInstanceOf(IOException.class);
    }

    @Test
    void noWriteIsDurableAfterTheDatabaseFileFailedToSync() throws IOException {
        Path unfit = Files.createSymbolicLink(directory.resolve("unfit.db"), Path.of("/dev/null"));
        try (SqliteWal beside = new SqliteWal(unfit)) {
            beside.open();
            beside.sync();
            assertThatThrownBy(beside::syncDatabase).isInstanceOf(IOException.class);

            assertThatThrownBy(beside::sync).isInstanceOf(IOException.class);
        }
    }

    @Test
    void failureToOpenAFileIsNotTreatedAsDataLoss() throws IOException {
        Files.delete(file);
        Files.createSymbolicLink(file, file); // which cannot be opened
        assertThatThrownBy(log::open).isInstanceOf(IOException.class).hasMessageContaining("state.db-wal");
        Files.delete(file);
        Files.createFile(file);

        log.open();
        log.sync();
        log.syncDatabase();
    }

    /** Simulates a process at its open file limit. */
    @Test
    void checkpointOpensNoAdditionalFiles() throws IOException {
        log.open();
        Files.delete(database);

        log.syncDatabase();

        log.sync();
    }

    @Test
    void theLogOfANewDatabaseIsOpenBeforeAnythingIsWritten() throws Exception {
        try (SqliteDialect dialect = new SqliteDialect(directory.resolve("new.db"))) {
            dialect.prepare();
            try (Connection connection = dialect.connect()) {
                assertThat(connection.isClosed()).isFalse();
                // the handles of this connection and the dialect's idle one, and the one for syncs
                assertThat(openFiles())
                        .filteredOn(directory.resolve("new.db-wal").toString()::equals)
                        .hasSize(3);
            }
        }
    }

    @Test
    void logIsNextToTheTargetOfASymlink() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("link.db"), database);
        try (SqliteDialect linked = new SqliteDialect(link);
                Connection connection = linked.connect()) {
            assertThat(connection.isClosed()).isFalse();
            assertThat(openFiles()).filteredOn(file.toString()::equals).hasSize(3);
        }
    }
}
