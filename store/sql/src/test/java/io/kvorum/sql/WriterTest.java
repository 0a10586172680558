package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.Revision;
import io.kvorum.sql.dialect.SqliteDialect;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriterTest implements StoreCalls {
    private static final SqlSettings IMPATIENT = new SqlSettings(1 << 20, Duration.ofSeconds(2), 100, 1 << 20, 4);

    @TempDir
    Path directory;

    private PausedFile file;
    private Store store;

    @Override
    public Store store() {
        return store;
    }

    @BeforeEach
    void open() {
        file = new PausedFile(directory.resolve("state.db"));
        store = SqlStore.open(file, IMPATIENT, InstantSource.system());
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void writeAbandonedByItsCallerIsNotAppliedLater() {
        Revision before = put("a", "1");
        file.writing.acquireUninterruptibly();
        try {
            assertThatThrownBy(() -> put("a", "late"))
                    .isInstanceOfAny(StoreException.TimedOut.class, StoreException.Busy.class);
        } finally {
            file.writing.release();
        }

        assertThat(put("a", "2")).isEqualTo(before.next());
    }

    /** Puts the keys in one transaction of the database: all wait when the first of them may write. */
    private List<CompletableFuture<Revision>> putTogether(PausedFile paused, List<String> keys) {
        List<CompletableFuture<Revision>> answers = new ArrayList<>();
        List<Thread> clients = new ArrayList<>();
        paused.writing.acquireUninterruptibly();
        try {
            for (String key : keys) {
                CompletableFuture<Revision> answer = new CompletableFuture<>();
                answers.add(answer);
                clients.add(Thread.startVirtualThread(() -> {
                    try {
                        answer.complete(put(key, "1"));
                    } catch (StoreException e) {
                        answer.completeExceptionally(e);
                    }
                }));
            }
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (!clients.stream().allMatch(client -> client.getState() == Thread.State.TIMED_WAITING)) {
                assertThat(System.nanoTime()).as("clients that do not wait").isLessThan(deadline);
                LockSupport.parkNanos(1_000_000);
            }
        } finally {
            paused.writing.release();
        }
        return answers;
    }

    /** Records the text of each prepared statement when it runs. */
    private static final class RecordedFile extends PausedFile {
        private final List<String> ran = new CopyOnWriteArrayList<>();

        private RecordedFile(Path file) {
            super(file);
        }

        @Override
        public Connection connect() throws SQLException {
            return recorded(Connection.class, super.connect(), "");
        }

        private <T> T recorded(Class<T> type, T real, String text) {
            return type.cast(Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                        if (method.getName().startsWith("execute")) {
                            ran.add(text);
                        }
                        try {
                            Object answer = method.invoke(real, arguments);
                            return answer instanceof PreparedStatement statement
                                    ? recorded(PreparedStatement.class, statement, String.valueOf(arguments[0]))
                                    : answer;
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    }));
        }

        @Override
        public boolean isRemote() {
            return true;
        }

        private long count(String part) {
            return ran.stream().filter(text -> text.contains(part)).count();
        }
    }

    @Test
    void concurrentWritesShareOneQueryAndOneInsert() throws Exception {
        store.close();
        RecordedFile recorded = new RecordedFile(directory.resolve("recorded.db"));
        store = SqlStore.open(recorded, SqlSettings.DEFAULT, InstantSource.system());
        put("k0", "0");
        recorded.ran.clear();

        for (CompletableFuture<Revision> answer :
                putTogether(recorded, List.of("k0", "k1", "k2", "k3", "k4", "k5", "k6", "k7", "k8", "k9"))) {
            assertThat(answer.get(20, TimeUnit.SECONDS)).isGreaterThan(new Revision(2));
        }

        // the first write may have started before the others arrived
        assertThat(recorded.count("kv.name = ?")).isBetween(1L, 2L);
        assertThat(recorded.count("INSERT INTO kine ")).isBetween(1L, 2L);
        assertThat(keys("k")).hasSize(10);
    }

    /** A database that rejects one of the keys. */
    private static final class RefusingFile extends PausedFile {
        private RefusingFile(Path file) {
            super(file);
        }

        @Override
        public List<String> schema() {
            List<String> schema = new ArrayList<>(super.schema());
            schema.add("CREATE TRIGGER IF NOT EXISTS refusal BEFORE INSERT ON kine WHEN NEW.name = 'refused'"
                    + " BEGIN SELECT RAISE(ABORT, 'refused'); END");
            return schema;
        }
    }

    @Test
    void rejectedWriteDoesNotFailTheOthersInItsTransaction() throws Exception {
        store.close();
        RefusingFile refusing = new RefusingFile(directory.resolve("refusing.db"));
        store = SqlStore.open(refusing, SqlSettings.DEFAULT, InstantSource.system());

        List<CompletableFuture<Revision>> answers = putTogether(refusing, List.of("k1", "k2", "refused", "k3", "k4"));

        assertThatThrownBy(() -> answers.get(2).get(20, TimeUnit.SECONDS))
                .hasCauseInstanceOf(StoreException.Occupied.class);
        for (int i : List.of(0, 1, 3, 4)) {
            assertThat(answers.get(i).get(20, TimeUnit.SECONDS)).isGreaterThan(new Revision(1));
        }
        assertThat(store.status().revision()).isEqualTo(new Revision(5));
        assertThat(keys("k")).containsExactly("k1", "k2", "k3", "k4");
    }

    /** A slow or failing disk. */
    private static final class SlowDisk extends SqliteDialect {
        private final Semaphore syncing = new Semaphore(1);
        private volatile boolean isBroken;

        private SlowDisk(Path file) {
            super(file);
        }

        @Override
        public void sync() throws IOException {
            syncing.acquireUninterruptibly();
            try {
                if (isBroken) {
                    throw new IOException("Input/output error");
                }
                super.sync();
            } finally {
                syncing.release();
            }
        }
    }

    @Test
    void writeIsInvisibleUntilDurableWhileOtherWritesProceed() throws Exception {
        store.close();
        SlowDisk disk = new SlowDisk(directory.resolve("slow.db"));
        store = SqlStore.open(disk, SqlSettings.DEFAULT, InstantSource.system());
        Revision before = put("a", "0");
        disk.syncing.acquireUninterruptibly();
        List<CompletableFuture<Revision>> writes = new ArrayList<>();
        try (WatchStream watch = watch("a", 0)) {
            try {
                for (int i = 0; i < 50; i++) {
                    writes.add(CompletableFuture.supplyAsync(() -> put("a", "1"), Thread::startVirtualThread));
                }
                assertThat(watch.next(Duration.ofMillis(200))).isEmpty();
                assertThat(get("a")).contains("0");
                assertThat(writes).noneMatch(CompletableFuture::isDone);
            } finally {
                disk.syncing.release();
            }
            for (CompletableFuture<Revision> write : writes) {
                assertThat(write.get(20, TimeUnit.SECONDS)).isGreaterThan(before);
            }
            assertThat(StoreCalls.take(watch, 50)).hasSize(50);
        }
    }

    @Test
    void nothingIsServedAfterAFailedSyncUntilRestart() {
        store.close();
        SlowDisk disk = new SlowDisk(directory.resolve("broken.db"));
        store = SqlStore.open(disk, SqlSettings.DEFAULT, InstantSource.system());
        put("a", "0");
        disk.isBroken = true;
        assertThatThrownBy(() -> put("a", "1")).isInstanceOf(StoreException.OutcomeUnknown.class);
        disk.isBroken = false;

        assertThatThrownBy(() -> put("a", "2"))
                .isInstanceOf(StoreException.Stopped.class)
                .hasMessageContaining("check the disk");
        assertThatThrownBy(() -> get("a")).isInstanceOf(StoreException.Stopped.class);
    }
}
