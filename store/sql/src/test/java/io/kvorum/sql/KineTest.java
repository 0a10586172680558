package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.model.Revision;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.table.SeenChange;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that Kvorum and kine can each take over the other's database. */
@Timeout(180)
@Tag("slow")
class KineTest {
    private Optional<Kine> installed = Optional.empty();
    private Kine kine;

    @BeforeEach
    void start() {
        installed = Kine.installed();
        assumeTrue(installed.isPresent(), Kine.MISSING);
        kine = installed.orElseThrow();
    }

    @AfterEach
    void stop() {
        installed.ifPresent(Kine::close);
    }

    @Test
    void kineAndKvorumTakeOverEachOthersSqliteDatabase() throws Exception {
        Path file = kine.directory().resolve("state.db");
        handOverAndBack(endpoint(file), new Datastore.Sqlite(file, Map.of()));
    }

    private static String endpoint(Path file) {
        return "sqlite://" + file + "?_journal=WAL&cache=shared&_busy_timeout=30000&_txlock=immediate";
    }

    @Test
    void kineTakesOverTheSqliteDatabaseOfAKilledServer() throws Exception {
        Path running = kine.directory().resolve("running.db");
        Path left = kine.directory().resolve("state.db");
        long newest;
        try (SqlStore store = open(new Datastore.Sqlite(running, Map.of()));
                K3sDatabase file = K3sDatabase.look(running)) {
            StoreCalls calls = () -> store;
            newest = calls.put("/registry/pods/a", "a1").value();
            file.run("VACUUM INTO '" + left + "'");
        }
        // kine runs as a separate user
        Files.setPosixFilePermissions(left, PosixFilePermissions.fromString("rw-rw-rw-"));

        kine.start(endpoint(left));
        assertThat(kine.update("/registry/pods/a", newest, "a2")).contains("SUCCESS");
        assertThat(kine.create("/registry/pods/b", "b1")).contains("SUCCESS");
        assertThat(kine.all("/registry/pods/")).containsExactly("/registry/pods/a", "a2", "/registry/pods/b", "b1");
        assertThat(kine.firstChanges("/registry/pods/", newest + 1)).contains("a2");
    }

    @Test
    void kineAndKvorumTakeOverEachOthersPostgresDatabase() throws Exception {
        try (PostgresServer server = PostgresServer.started()) {
            Datastore.PostgreSql database = server.nextDatabase();
            handOverAndBack(database.endpoint().text() + "?sslmode=disable", database);
        }
    }

    @Test
    void kineAndKvorumTakeOverEachOthersMySqlDatabase() throws Exception {
        try (MySqlServer server = MySqlServer.started()) {
            Datastore.MySql database = server.nextDatabase();
            handOverAndBack(database.endpoint().text(), database);
        }
    }

    private void handOverAndBack(String endpoint, Datastore database) throws Exception {
        kine.start(endpoint);
        kine.create("/registry/pods/a", "a1");
        kine.create("/registry/pods/b", "b1");
        long first = kine.revision("/registry/pods/a");
        assertThat(kine.update("/registry/pods/a", first, "a2")).contains("SUCCESS");
        assertThat(kine.delete("/registry/pods/b", first + 1)).contains("SUCCESS");
        kine.stop();

        Revision newest;
        try (SqlStore store = open(database)) {
            StoreCalls calls = () -> store;
            assertThat(calls.keys("/registry/pods/")).containsExactly("/registry/pods/a");
            assertThat(calls.get("/registry/pods/a", new Revision(first))).contains("a1");
            try (WatchStream watch = calls.watch("/registry/pods/", first + 2)) {
                assertThat(StoreCalls.take(watch, 2))
                        .containsExactly(
                                (first + 2) + " /registry/pods/a=a2 was a1",
                                (first + 3) + " /registry/pods/b deleted was b1");
            }
            calls.put("/registry/pods/b", "b2");
            calls.put("/registry/pods/c", "c1");
            calls.delete("/registry/pods/c");
            Revision third = calls.put("/registry/pods/a", "a3");
            assertThat(third).isEqualTo(new Revision(first + 7));
            // as after a restore: many revisions are skipped
            store.goOnBehind(new SeenChange(third.value() + 1, 0));
            newest = calls.put("/registry/pods/a", "a4");
            assertThat(newest.value()).isGreaterThan(third.value() + 1);
        }

        kine.start(endpoint);
        assertThat(kine.all("/registry/pods/")).containsExactly("/registry/pods/a", "a4", "/registry/pods/b", "b2");
        assertThat(kine.update("/registry/pods/a", newest.value(), "a5")).contains("SUCCESS");
        assertThat(kine.create("/registry/pods/c", "c2")).contains("SUCCESS");
        assertThat(kine.all("/registry/pods/c")).containsExactly("/registry/pods/c", "c2");
        assertThat(kine.firstChanges("/registry/pods/", newest.value() + 1)).contains("a5");
    }

    private static SqlStore open(Datastore database) {
        return SqlStore.open(database, SqlSettings.DEFAULT, InstantSource.system());
    }
}
