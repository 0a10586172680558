package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that keys expire on time, compacted history is deleted, and the file shrinks. */
class TableMaintenanceTest implements StoreCalls {
    @TempDir
    Path directory;

    private final AtomicLong now = new AtomicLong(1_000_000_000_000L);
    private Datastore.Sqlite datastore;
    private SqlStore store;

    @Override
    public Store store() {
        return store;
    }

    @BeforeEach
    void openNew() {
        datastore = Datastore.defaultIn(directory);
        open();
    }

    private void open() {
        open(SqlSettings.DEFAULT);
    }

    private void open(SqlSettings settings) {
        store = SqlStore.open(datastore, settings, () -> Instant.ofEpochMilli(now.get()));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void putFor(String key, long seconds) {
        store.txn(StoreCalls.txn(
                new Operation.Put(Key.of(key), Bytes.utf8("x"), new LeaseId(seconds), false, false, false)));
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("still waiting after " + TIMEOUT).isLessThan(deadline);
            LockSupport.parkNanos(10_000_000);
        }
    }

    @Test
    void keyExpiresOnTimeAlsoAfterARestart() throws Exception {
        putFor("k/short", 60);
        putFor("k/renewed", 60);
        now.addAndGet(50_000);
        putFor("k/renewed", 60);
        store.close();
        open();
        now.addAndGet(11_000);
        try (WatchStream watch = watch("k", 5)) {
            assertThat(StoreCalls.take(watch, 1)).containsExactly("5 k/short deleted was x");
        }
        assertThat(keys("k")).containsExactly("k/renewed");

        now.addAndGet(50_000);
        await(() -> keys("k").isEmpty());
    }

    @Test
    void keyWithATtlFromK3sGetsItsFullTtlFromStartup() throws Exception {
        store.close();
        try (K3sDatabase k3s = K3sDatabase.open(datastore.file())) {
            k3s.row("/leased", 1, 0, 0, 0, 15, "x", null);
        }
        open();
        await(() -> keys("/").size() == 1 && isTimed());
        now.addAndGet(16_000);

        await(() -> keys("/").isEmpty());
    }

    private boolean isTimed() {
        try (K3sDatabase k3s = K3sDatabase.look(datastore.file())) {
            return !k3s.texts("SELECT millis FROM kvorum_deadlines").isEmpty();
        } catch (Exception e) {
            return false;
        }
    }

    @Test
    void compactedRowsAreDeletedDespiteALargeK3sIdGap() throws Exception {
        store.close();
        try (K3sDatabase k3s = K3sDatabase.open(datastore.file())) {
            k3s.row("/old", 1, 0, 0, 0, 0, "x", null);
            k3s.texts("UPDATE sqlite_sequence SET seq = 3000000000 WHERE name = 'kine' RETURNING seq");
            k3s.row("/new", 1, 0, 0, 0, 0, "x", null);
        }
        open();
        assertThat(put("/new", "y")).isEqualTo(new Revision(3_000_000_002L));
        store.compact(new Revision(3_000_000_002L));

        await(() -> store.databaseStatus().compactionLag() == 0);
        assertThat(keys("/")).containsExactly("/new", "/old");
    }

    @Test
    void compactedRowsAreDeletedAndTheirSpaceIsReleased() throws Exception {
        for (int i = 0; i < 40; i++) {
            put("k/big", "x".repeat(1_000_000));
        }
        put("k/gone", "x");
        delete("k/gone");
        Revision newest = put("k/kept", "x");
        long before = store.databaseStatus().sizeBytes();
        store.compact(newest);
        assertThat(store.databaseStatus().compactionLag()).isPositive();

        await(() -> store.databaseStatus().compactionLag() == 0);
        await(() -> store.databaseStatus().sizeBytes() < before / 4);
        await(() -> store.shrinker().runs() > 0);
        assertThat(store.shrinker().reclaimedBytes()).isGreaterThan(before / 2);
        assertThat(keys("k")).containsExactly("k/big", "k/kept");
        store.close();
        assertThat(Files.size(datastore.file())).isLessThan(before / 4);
        open();
        assertThat(put("k/gone", "again")).isEqualTo(newest.next());
    }

    @Test
    void fullFileAcceptsOnlyDeletesAndCompactionUntilTheAlarmIsDisarmed() {
        SqlSettings limited = SqlSettings.DEFAULT.withQuotaBytes(2_000_000);
        store.close();
        open(limited);
        int written = fill();
        assertThat(written).isBetween(10, 20);
        assertThat(store.isAlarmOn()).isTrue();
        store.close();
        open(limited);

        for (int i = 0; i < written; i++) {
            delete("big-" + i);
        }
        store.compact(store.status().revision());
        await(() -> store.databaseStatus().compactionLag() == 0);
        assertThatThrownBy(() -> put("a", "1")).isInstanceOf(StoreException.Full.class);

        store.endAlarm();
        put("a", "2");
        assertThat(store.isAlarmOn()).isFalse();
    }

    @Test
    void alarmIsDisarmedAutomaticallyWhenTheDataIsBelowTheQuota() {
        store.close();
        open(SqlSettings.DEFAULT.withQuotaBytes(2_000_000));
        fill();
        store.close();
        open(SqlSettings.DEFAULT.withQuotaBytes(4_000_000));
        assertThat(store.isAlarmOn()).isTrue();

        now.addAndGet(60_000);

        await(() -> !store.isAlarmOn());
        put("a", "1");
    }

    @Test
    void alarmDisarmedTooEarlyIsRaisedAgain() {
        store.close();
        open(SqlSettings.DEFAULT.withQuotaBytes(2_000_000));
        fill();

        store.endAlarm();

        assertThatThrownBy(() -> put("a", "1")).isInstanceOf(StoreException.Full.class);
        assertThat(store.isAlarmOn()).isTrue();
    }

    private int fill() {
        int written = 0;
        try {
            for (; written < 100; written++) {
                put("big-" + written, "x".repeat(100_000));
            }
        } catch (StoreException.Full e) {
            return written;
        }
        throw new AssertionError("never full");
    }
}
