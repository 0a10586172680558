package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.endpoint.Endpoint;
import io.kvorum.sql.endpoint.TlsFiles;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests an endpoint that lists a primary and a streaming replica. */
@Timeout(180)
@Tag("slow")
class PostgresFailoverTest {
    private PostgresServer primary;
    private PostgresServer replica;
    private Store store;
    private final StoreCalls calls = () -> store;

    @BeforeEach
    void start() {
        primary = PostgresServer.started();
        replica = primary.replica();
        String endpoint = "postgres://postgres@%s,%s/k3s?target_session_attrs=read-write"
                .formatted(replica.address(), primary.address());
        store = SqlStore.open(
                new Datastore.PostgreSql(new Endpoint(endpoint), new TlsFiles(null, null, null)),
                SqlSettings.DEFAULT,
                InstantSource.system());
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : new AutoCloseable[] {store, replica, primary}) {
            if (each != null) {
                each.close();
            }
        }
    }

    @Test
    void writesAndWatchesContinueOnThePromotedReplica() throws Exception {
        try (WatchStream watch = calls.watch("a", 0)) {
            long before = calls.put("a", "1").value();
            awaitReplication();
            primary.kill();
            await(() -> !writes("b"));
            assertThatThrownBy(() -> calls.get("a"))
                    .as("a standby must not serve linearizable reads")
                    .isInstanceOf(StoreException.NoQuorum.class);

            replica.promote();
            await(() -> writes("b"));
            long after = calls.put("a", "2").value();

            assertThat(StoreCalls.take(watch, 2)).containsExactly(before + " a=1", after + " a=2 was 1");
        }
    }

    @Test
    void revisionsThatALaggingReplicaMissedAreNotReused() throws Exception {
        calls.put("a", "replicated");
        awaitReplication();
        replica.kill();
        calls.put("a", "lost");
        long lost = calls.put("a", "lost too").value();
        primary.kill();

        replica.start();
        replica.promote();
        await(() -> writes("b"));

        assertThat(calls.get("a")).contains("replicated");
        assertThat(calls.put("c", "1").value()).isGreaterThan(lost + 2);
    }

    private void awaitReplication() throws Exception {
        String position = query(primary, "SELECT pg_current_wal_lsn()");
        await(() -> query(replica, "SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(position))
                .equals("t"));
    }

    private static String query(PostgresServer server, String sql) throws SQLException {
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getString(1);
        }
    }

    private boolean writes(String key) {
        try {
            calls.put(key, "1");
            return true;
        } catch (StoreException e) {
            return false;
        }
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (!condition.call()) {
            assertThat(System.nanoTime() - deadline).isNegative();
            LockSupport.parkNanos(20_000_000);
        }
    }
}
