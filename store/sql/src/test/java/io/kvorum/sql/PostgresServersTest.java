package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.sql.dialect.Dialect;
import io.kvorum.sql.dialect.PostgresDialect;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.endpoint.TlsFiles;
import io.kvorum.store.Store;
import io.kvorum.store.testing.StoreCalls;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests several servers on one PostgreSQL, and a database created by an earlier K3s release. */
@Tag("slow")
class PostgresServersTest extends SharedDatabase {
    private static final String TABLE_OF_EARLIER_K3S =
            "CREATE TABLE kine (id SERIAL PRIMARY KEY, name VARCHAR(630), created INTEGER, deleted INTEGER,"
                    + " create_revision INTEGER, prev_revision INTEGER, lease INTEGER, value bytea, old_value bytea)";

    @Override
    PostgresServer startServer() {
        return PostgresServer.started();
    }

    @Test
    void tlsFilesEnableMutualAuthentication(@TempDir Path directory) throws Exception {
        Datastore.PostgreSql plain = (Datastore.PostgreSql) database();
        TlsFiles files = ((PostgresServer) server()).keys().files();
        PostgresDialect dialect = new PostgresDialect(new Datastore.PostgreSql(plain.endpoint(), files));
        dialect.prepare();
        try (Connection connection = dialect.connect();
                Statement statement = connection.createStatement();
                ResultSet shown =
                        statement.executeQuery("SELECT client_dn FROM pg_stat_ssl WHERE pid = pg_backend_pid()")) {
            assertThat(shown.next()).isTrue();
            assertThat(shown.getString(1)).contains("kvorum");
        }
        TlsFiles others = ClientKeys.in(directory).files();
        assertThatThrownBy(() -> new PostgresDialect(new Datastore.PostgreSql(plain.endpoint(), others)).connect())
                .isInstanceOf(SQLException.class);
    }

    @Test
    void connectionIsEncryptedEvenWithoutTlsFiles() throws Exception {
        PostgresDialect dialect = new PostgresDialect((Datastore.PostgreSql) database());
        dialect.prepare();
        try (Connection connection = dialect.connect();
                Statement statement = connection.createStatement();
                ResultSet shown = statement.executeQuery("SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()")) {
            assertThat(shown.next()).isTrue();
            assertThat(shown.getBoolean(1)).isTrue();
        }
    }

    @Test
    void serverIsNotifiedOfOtherServersWritesButNotItsOwn() throws Exception {
        PostgresDialect own = new PostgresDialect((Datastore.PostgreSql) database());
        PostgresDialect other = new PostgresDialect((Datastore.PostgreSql) database());
        own.prepare();
        try (Connection listening = own.connect()) {
            own.awaitChanges(listening, Duration.ZERO);
            addRows(own);
            assertThat(waited(own, listening, Duration.ofMillis(300))).isGreaterThanOrEqualTo(Duration.ofMillis(290));
            addRows(other);
            assertThat(waited(own, listening, Duration.ofMinutes(2))).isLessThan(Duration.ofMinutes(1));
        }
    }

    private static void addRows(Dialect dialect) throws SQLException {
        try (Connection writing = dialect.connect()) {
            dialect.beginWriting(writing);
            dialect.added(writing, 1);
            writing.commit();
        }
    }

    private static Duration waited(Dialect dialect, Connection listening, Duration atMost) throws Exception {
        long began = System.nanoTime();
        dialect.awaitChanges(listening, atMost);
        return Duration.ofNanos(System.nanoTime() - began);
    }

    @Test
    void databaseErrorDoesNotRevealTheValue() throws Exception {
        PostgresDialect dialect = new PostgresDialect((Datastore.PostgreSql) database());
        dialect.prepare();
        try (Connection connection = dialect.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS"
                    + " 'BEGIN RAISE EXCEPTION ''not this one''; END'");
            statement.execute("CREATE TRIGGER refusal BEFORE INSERT ON kine FOR EACH ROW"
                    + " WHEN (NEW.name = 'refused') EXECUTE FUNCTION refuse()");
        }
        Store store = open();
        StoreCalls calls = () -> store;

        assertThatThrownBy(() -> calls.put("refused", "secret"))
                .hasMessageContaining("not this one")
                .hasMessageNotContaining("INSERT")
                .hasMessageNotContaining("secret");
    }

    @Test
    void tableOfEarlierK3sIsMigratedAndStaysUsableByK3s() throws Exception {
        PostgresDialect dialect = new PostgresDialect((Datastore.PostgreSql) database());
        dialect.prepare();
        try (Connection connection = dialect.connect();
                Statement statement = connection.createStatement()) {
            for (String text : List.of(
                    "DROP TABLE kine",
                    TABLE_OF_EARLIER_K3S,
                    "CREATE UNIQUE INDEX kine_name_prev_revision_uindex ON kine (name, prev_revision)",
                    "INSERT INTO kine (name, created, deleted, create_revision, prev_revision, lease, value) VALUES"
                            + " ('compact_rev_key', 1, 0, 0, 0, 0, ''), ('/a/x', 1, 0, 0, 0, 0, '1'),"
                            + " ('/a/B', 1, 0, 0, 0, 0, '1'), ('/a-c', 1, 0, 0, 0, 0, '1')")) {
                statement.execute(text);
            }
            Store store = open();
            StoreCalls calls = () -> store;
            assertThat(calls.keys("/")).containsExactly("/a-c", "/a/B", "/a/x");
            long newest = calls.put("/a/x", "2").value();

            try (ResultSet next = statement.executeQuery(
                    "INSERT INTO kine (name, prev_revision) VALUES ('k3s', 0)" + " RETURNING id")) {
                assertThat(next.next()).isTrue();
                assertThat(next.getLong(1)).isEqualTo(newest + 1);
            }
        }
    }

    @Test
    void migrationOfALargeK3sTableMayBeSlow() throws Exception {
        PostgresDialect dialect = new PostgresDialect((Datastore.PostgreSql) database());
        dialect.prepare();
        try (Connection connection = dialect.connect();
                Statement statement = connection.createStatement()) {
            for (String text : List.of(
                    "DROP TABLE kine",
                    TABLE_OF_EARLIER_K3S,
                    "CREATE TABLE limits (value TEXT)",
                    "CREATE FUNCTION note_limit() RETURNS event_trigger LANGUAGE plpgsql AS"
                            + " 'BEGIN INSERT INTO limits VALUES (current_setting(''statement_timeout'')); END'",
                    "CREATE EVENT TRIGGER changes ON ddl_command_end WHEN TAG IN ('ALTER TABLE')"
                            + " EXECUTE FUNCTION note_limit()")) {
                statement.execute(text);
            }
            open();

            try (ResultSet limits = statement.executeQuery("SELECT DISTINCT value FROM limits")) {
                assertThat(limits.next()).isTrue();
                assertThat(limits.getString(1)).isEqualTo("1h");
                assertThat(limits.next()).isFalse();
            }
        }
    }
}
