package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.OperatorError;
import io.kvorum.sql.dialect.PostgresDialect;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PostgresParametersTest {
    private static PostgresServer server;

    @BeforeAll
    static void start() {
        server = PostgresServer.started();
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    private static PostgresDialect dialect(String path) {
        return new PostgresDialect(server.datastore(path));
    }

    private static PostgresDialect prepared(String path) throws SQLException {
        PostgresDialect dialect = dialect(path);
        dialect.prepare();
        return dialect;
    }

    private static String run(PostgresDialect dialect, String sql) throws SQLException {
        try (Connection connection = dialect.connect();
                Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                return "";
            }
            ResultSet rows = statement.getResultSet();
            rows.next();
            return rows.getString(1);
        }
    }

    @Test
    void databaseNameIsLowerCaseUnlessTheExactNameExists() throws SQLException {
        assertThat(run(prepared("K3s"), "SELECT current_database()")).isEqualTo("k3s");
        assertThat(run(prepared("K3s"), "SELECT current_database()")).isEqualTo("k3s");

        run(dialect("postgres"), "CREATE DATABASE \"Shop\"");
        assertThat(run(prepared("Shop"), "SELECT current_database()")).isEqualTo("Shop");
    }

    @Test
    void searchPathSelectsASchemaSeparateFromAnotherCluster() throws SQLException {
        run(prepared("two"), "CREATE SCHEMA edge; CREATE TABLE kvorum_facts ()");

        assertThat(run(prepared("two?search_path=edge"), "SELECT count(*) FROM edge.kine"))
                .isEqualTo("0");
    }

    @Test
    void clusterOfAReleaseThatIgnoredSearchPathStaysInTheDefaultSchema() throws SQLException {
        run(prepared("earlier"), "CREATE SCHEMA edge; CREATE TABLE kvorum_facts (); DROP TABLE kvorum_schema");

        for (int start = 0; start < 2; start++) {
            assertThat(run(prepared("earlier?search_path=edge"), "SELECT current_schema()"))
                    .isEqualTo("public");
        }
    }

    @Test
    void otherEndpointParametersBecomeSessionSettings() throws SQLException {
        assertThat(run(
                        prepared("settings?work_mem=8%20MB&options=-c%20geqo%3Doff"),
                        "SELECT current_setting('work_mem') || current_setting('geqo')"))
                .isEqualTo("8MBoff");
        assertThatThrownBy(() -> prepared("settings?serach_path=edge")).hasMessageContaining("serach_path");
    }

    @Test
    void onlyThePrimaryIsUsed() throws SQLException {
        assertThat(run(prepared("primary?target_session_attrs=read-write"), "SELECT 1"))
                .isEqualTo("1");
        assertThatThrownBy(() -> dialect("primary?target_session_attrs=standby"))
                .isInstanceOf(OperatorError.class);

        run(dialect("postgres"), "ALTER DATABASE \"primary\" SET default_transaction_read_only = on");
        assertThatThrownBy(() -> dialect("primary?application_name=other").prepare())
                .hasMessageContaining("primary");
    }

    @Test
    void secretOfTheClientIsNotSentAsASetting() {
        assertThatThrownBy(() -> dialect("secret?sslpassword=hunter2"))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("sslpassword")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void optionsOfTheDriverOfK3sAreNotSentAsSettings() throws SQLException {
        String options = "?database=driver&sslsni=0&sslnegotiation=postgres&krbsrvname=postgres&require_auth=!gss"
                + "&default_query_exec_mode=simple_protocol&statement_cache_capacity=0&description_cache_capacity=0"
                + "&service=edge&passfile=/nonexistent";

        assertThat(run(prepared(options), "SELECT current_database()")).isEqualTo("driver");
    }
}
