package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two servers that reach a primary and its replica through one address. */
@Timeout(180)
abstract class Switchover {
    /** Closed in reverse order. */
    final List<AutoCloseable> opened = new ArrayList<>();

    private SqlStore firstStore;
    private SqlStore secondStore;
    private final StoreCalls first = () -> firstStore;
    private final StoreCalls second = () -> secondStore;

    /** Starts both databases, and returns the address that leads to the primary. */
    abstract Datastore startDatabases() throws Exception;

    abstract void awaitReplication() throws Exception;

    abstract void stopReplication() throws Exception;

    /** Makes the primary read-only, and leaves its connections open. */
    abstract void demotePrimary() throws Exception;

    abstract void leadToReplica() throws Exception;

    abstract void promoteReplica() throws Exception;

    @BeforeEach
    void start() throws Exception {
        Datastore address = startDatabases();
        firstStore = closedLater(SqlStore.open(address, SqlSettings.DEFAULT, InstantSource.system()));
        secondStore = closedLater(SqlStore.open(address, SqlSettings.DEFAULT, InstantSource.system()));
    }

    <T extends AutoCloseable> T closedLater(T part) {
        opened.add(part);
        return part;
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened.reversed()) {
            each.close();
        }
    }

    @Test
    void bothServersSeeEveryWriteAfterAPlannedSwitchover() throws Exception {
        try (WatchStream ofFirst = watch(firstStore);
                WatchStream ofSecond = watch(secondStore)) {
            List<String> written = new ArrayList<>(List.of(write(first, "k/before")));
            assertThat(second.get("k/before")).contains("1");
            demotePrimary();
            awaitReplication();
            promoteReplica();
            leadToReplica();

            for (int i = 0; i < 10; i++) {
                written.add(write(i % 2 == 0 ? first : second, "k/after" + i));
                assertThat(read(i % 2 == 0 ? second : first, "k/after" + i)).contains("1");
            }

            assertThat(StoreCalls.take(ofFirst, written.size())).isEqualTo(written);
            assertThat(StoreCalls.take(ofSecond, written.size())).isEqualTo(written);
        }
    }

    @Test
    @Tag("thorough")
    void aLaggingReplicaProvesNothingAndItsPromotionMakesEveryClientRelist() throws Exception {
        write(first, "k/replicated");
        awaitReplication();
        stopReplication();
        try (WatchStream watch = watch(secondStore)) {
            String lost = write(first, "k/lost");
            long newest = firstStore.status().revision().value();
            assertThat(StoreCalls.take(watch, 1)).containsExactly(lost);
            demotePrimary();
            leadToReplica();

            await(() -> firstStore.leaderlessSince().isPresent());
            assertThatThrownBy(() -> first.get("k/lost")).isInstanceOf(StoreException.NoQuorum.class);

            promoteReplica();
            write(first, "k/after");

            assertThat(read(second, "k/after")).contains("1");
            assertThat(read(second, "k/lost")).isEmpty();
            assertThat(secondStore.status().compacted().value()).isGreaterThan(newest);
            assertThatThrownBy(() -> StoreCalls.take(watch, 1)).isInstanceOf(StoreException.Compacted.class);
        }
    }

    private static WatchStream watch(SqlStore store) {
        Revision next = new Revision(store.readBarrier().value() + 1);
        return store.watch(new WatchRequest(KeyRange.prefix(Key.of("k/")), next, true));
    }

    /** Repeats a rejected write, and returns its event. */
    private static String write(StoreCalls calls, String key) throws Exception {
        return retried(() -> calls.put(key, "1")).value() + " " + key + "=1";
    }

    private static Optional<String> read(StoreCalls calls, String key) throws Exception {
        return retried(() -> calls.get(key));
    }

    private static <T> T retried(Callable<T> call) throws Exception {
        List<T> result = new ArrayList<>();
        await(() -> {
            try {
                return result.add(call.call());
            } catch (StoreException.NoQuorum _) {
                return false;
            }
        });
        return result.getFirst();
    }

    static void await(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (!condition.call()) {
            assertThat(System.nanoTime() - deadline).isNegative();
            LockSupport.parkNanos(20_000_000);
        }
    }
}
