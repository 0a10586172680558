package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.OperatorError;
import io.kvorum.model.Revision;
import io.kvorum.sql.dialect.MySqlDialect;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.endpoint.Endpoint;
import io.kvorum.sql.endpoint.TlsFiles;
import io.kvorum.store.Store;
import io.kvorum.store.testing.StoreCalls;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests several servers on one MariaDB, and a database created by an earlier K3s release. */
@Tag("slow")
@Tag("thorough")
class MySqlServersTest extends SharedDatabase {
    @Override
    MySqlServer startServer() {
        return MySqlServer.started();
    }

    @Test
    void tlsFilesEnableMutualAuthentication(@TempDir Path directory) throws Exception {
        Datastore.MySql plain = (Datastore.MySql) database();
        TlsFiles files = ((MySqlServer) server()).keys().files();
        MySqlDialect dialect = new MySqlDialect(new Datastore.MySql(plain.endpoint(), files));
        dialect.prepare();
        try (Connection connection = dialect.connect();
                Statement statement = connection.createStatement();
                ResultSet shown = statement.executeQuery("SHOW STATUS LIKE 'Ssl_cipher'")) {
            assertThat(shown.next()).isTrue();
            assertThat(shown.getString(2)).contains("AES");
        }
        TlsFiles others = ClientKeys.in(directory).files();
        assertThatThrownBy(() -> new MySqlDialect(new Datastore.MySql(plain.endpoint(), others)).connect())
                .isInstanceOf(SQLException.class);
    }

    @Test
    void tableOfEarlierK3sIsMigratedAndStaysUsableByK3s() throws Exception {
        MySqlDialect dialect = new MySqlDialect((Datastore.MySql) database());
        dialect.prepare();
        try (Connection connection = dialect.connect();
                Statement statement = connection.createStatement()) {
            for (String text : List.of(
                    "DROP TABLE kine",
                    "CREATE TABLE kine (id INTEGER AUTO_INCREMENT, name VARCHAR(630) CHARACTER SET ascii, created INTEGER,"
                            + " deleted INTEGER, create_revision INTEGER, prev_revision INTEGER, lease INTEGER,"
                            + " value MEDIUMBLOB, old_value MEDIUMBLOB, PRIMARY KEY (id))",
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

            statement.execute("INSERT INTO kine (name, prev_revision) VALUES ('k3s', 0)");
            try (ResultSet next = statement.executeQuery("SELECT MAX(id) FROM kine")) {
                assertThat(next.next()).isTrue();
                assertThat(next.getLong(1)).isEqualTo(newest + 1);
            }
        }
    }

    @Test
    void missingDatabaseIsCreatedAndAWrongPasswordIsReported() throws SQLException {
        MySqlServer server = (MySqlServer) server();
        try (Connection connection =
                        new MySqlDialect(MySqlServer.at("root@unix(" + server.socket() + ")/mysql")).connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE USER somebody@'%' IDENTIFIED BY 'secret'");
            statement.execute("GRANT ALL ON *.* TO somebody@'%'");
        }

        try (Store store =
                SqlStore.open(server.nextDatabase("somebody:secret"), SqlSettings.DEFAULT, InstantSource.system())) {
            assertThat(store.status().revision()).isEqualTo(new Revision(1));
        }
        assertThatThrownBy(() -> SqlStore.open(
                        server.nextDatabase("somebody:wrong"), SqlSettings.DEFAULT, InstantSource.system()))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("Access denied");
    }

    /** The driver drops the error code after a switch of the authentication method, which MariaDB requests for a second password. */
    @Test
    void loginErrorsDoNotDependOnTheServersLanguage() throws SQLException {
        MySqlServer server = (MySqlServer) server();
        try (Connection connection =
                        new MySqlDialect(MySqlServer.at("root@unix(" + server.socket() + ")/mysql")).connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE USER german@'%' IDENTIFIED BY 'secret'");
            statement.execute("/*M! ALTER USER german@'%' IDENTIFIED VIA mysql_native_password USING PASSWORD('other')"
                    + " OR mysql_native_password USING PASSWORD('secret') */");
            statement.execute("GRANT ALL ON *.* TO german@'%'");
            statement.execute("SET GLOBAL lc_messages = 'de_DE', SESSION wait_timeout = 600");
            try (Store store =
                    SqlStore.open(server.nextDatabase("german:secret"), SqlSettings.DEFAULT, InstantSource.system())) {
                assertThat(store.status().revision()).isEqualTo(new Revision(1));
                assertThatThrownBy(() -> SqlStore.open(
                                server.nextDatabase("german:wrong"), SqlSettings.DEFAULT, InstantSource.system()))
                        .isInstanceOf(OperatorError.class)
                        .hasMessageContaining("Benutzer");
            } finally {
                statement.execute("SET GLOBAL lc_messages = 'en_US'");
            }
        }
    }

    @Test
    void connectsThroughTheLocalSocket() throws SQLException {
        MySqlServer server = (MySqlServer) server();
        MySqlDialect dialect = new MySqlDialect(MySqlServer.at("root@unix(" + server.socket() + ")/mysql"));

        try (Connection connection = dialect.connect()) {
            assertThat(connection.isValid(1)).isTrue();
        }
    }

    @Test
    void otherEndpointParametersBecomeSessionVariables() throws Exception {
        try (Connection connection = withParameters("parseTime=true&time_zone=%27%2B02%3A00%27")
                        .connect();
                Statement statement = connection.createStatement();
                ResultSet shown = statement.executeQuery("SELECT @@time_zone")) {
            assertThat(shown.next()).isTrue();
            assertThat(shown.getString(1)).isEqualTo("+02:00");
        }
        assertThatThrownBy(() -> withParameters("tiem_zone=1")).hasMessageContaining("tiem_zone");
        for (String rejected : List.of("serverPubKey=k", "autocommit=0", "sql_mode=1;DROP", "sql_mode=%zz")) {
            assertThatThrownBy(() -> withParameters(rejected)).isInstanceOf(OperatorError.class);
        }
    }

    @Test
    void readTimeoutLimitsACall() throws SQLException {
        try (Connection connection =
                        withParameters("timeout=10s&readTimeout=2s").connect();
                Statement statement = connection.createStatement()) {
            assertThatThrownBy(() -> statement.execute("SELECT SLEEP(30)")).isInstanceOf(SQLException.class);
        }
        assertThatThrownBy(() -> withParameters("timeout=10")).isInstanceOf(OperatorError.class);
    }

    private MySqlDialect withParameters(String query) throws SQLException {
        var plain = (Datastore.MySql) database();
        var dialect = new MySqlDialect(
                new Datastore.MySql(new Endpoint(plain.endpoint().text() + "?" + query), plain.tls()));
        dialect.prepare();
        return dialect;
    }
}
