package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.sql.dialect.PostgresDialect;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A switchover behind PgBouncer, which closes none of Kvorum's connections. */
@Tag("slow")
class PgBouncerTest extends PostgresSwitchoverTest {
    private PgBouncer bouncer;

    @Override
    int listen() throws Exception {
        bouncer = closedLater(new PgBouncer(primary.port()));
        return bouncer.port();
    }

    @Override
    void leadToReplica() throws Exception {
        bouncer.leadTo(replica.port());
    }

    @Test
    void theLimitsAndDurabilityApplyToTheTransactionThatHoldsTheWriteLock() throws Exception {
        primary.query("ALTER DATABASE k3s SET synchronous_commit = off");
        primary.query("ALTER DATABASE k3s SET default_transaction_isolation = serializable");
        try (var fresh = new PgBouncer(primary.port());
                var dialect = new PostgresDialect(PostgresServer.at(fresh.port(), "k3s"));
                Connection connection = dialect.connect();
                Statement statement = connection.createStatement()) {
            dialect.beginWriting(connection);

            try (ResultSet settings = statement.executeQuery("""
                    SELECT concat_ws(', ', current_setting('idle_in_transaction_session_timeout'), current_setting('lock_timeout'),
                      current_setting('synchronous_commit'), current_setting('transaction_isolation'))""")) {
                assertThat(settings.next()).isTrue();
                assertThat(settings.getString(1)).isEqualTo("10s, 8s, on, read committed");
            }
        }
    }
}
