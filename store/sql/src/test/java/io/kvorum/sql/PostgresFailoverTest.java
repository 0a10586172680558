package io.kvorum.sql;

import static io.kvorum.sql.Switchover.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.endpoint.Endpoint;
import io.kvorum.sql.endpoint.TlsFiles;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import java.time.InstantSource;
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
            replica.awaitReplicationFrom(primary);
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
        replica.awaitReplicationFrom(primary);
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

    private boolean writes(String key) {
        try {
            calls.put(key, "1");
            return true;
        } catch (StoreException e) {
            return false;
        }
    }
}
