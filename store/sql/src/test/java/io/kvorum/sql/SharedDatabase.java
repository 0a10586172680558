package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.sql.dialect.Dialect;
import io.kvorum.sql.dialect.MySqlDialect;
import io.kvorum.sql.dialect.PostgresDialect;
import io.kvorum.sql.dialect.SqliteDialect;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.store.Fence;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchBatch;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests several servers on one database, including its outage and recovery. */
@Timeout(180)
abstract class SharedDatabase extends OnDatabaseServer {
    private static final Duration SOON = Duration.ofSeconds(40);
    private static final int WRITERS = 64;

    private final List<Store> opened = new ArrayList<>();

    @AfterEach
    void close() {
        opened.forEach(Store::close);
        opened.clear();
    }

    final Store open() {
        return keep(openStore());
    }

    private Store keep(Store store) {
        opened.add(store);
        return store;
    }

    private static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + SOON.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as(what).isLessThan(deadline);
            LockSupport.parkNanos(20_000_000);
        }
    }

    private static boolean writes(StoreCalls calls, String key, String value) {
        try {
            calls.put(key, value);
            return true;
        } catch (StoreException e) {
            return false;
        }
    }

    @Test
    void writesOfOneServerAreVisibleToTheOther() throws Exception {
        Store one = open();
        Store two = open();
        StoreCalls first = () -> one;
        StoreCalls second = () -> two;
        try (WatchStream watch = second.watch("a", 0)) {
            long revision = first.put("a", "1").value();
            assertThat(second.get("a")).contains("1");
            second.put("a", "2");
            assertThat(first.get("a")).contains("2");

            assertThat(StoreCalls.take(watch, 2)).containsExactly(revision + " a=1", (revision + 1) + " a=2 was 1");
        }
    }

    @Test
    void idsHaveNoGapsDespiteConcurrentWritesAndConflicts() throws Exception {
        Store one = open();
        Store two = open();
        long before = one.readBarrier().value();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> writers = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                StoreCalls calls = i % 2 == 0 ? () -> one : () -> two;
                writers.add(threads.submit(() -> {
                    for (int n = 0; n < 25; n++) {
                        calls.put("k" + n % 5, "x");
                    }
                }));
            }
            for (Future<?> writer : writers) {
                writer.get(60, TimeUnit.SECONDS);
            }
        }
        assertThat(one.readBarrier().value()).isEqualTo(before + 200);
        assertThat(two.readBarrier().value()).isEqualTo(before + 200);
    }

    @Test
    void watchersMustRelistAfterAnOlderCopyIsRestored() throws Exception {
        Store one = open();
        Store two = open();
        StoreCalls first = () -> one;
        StoreCalls second = () -> two;
        long kept = first.put("a", "kept").value();
        long lost = first.put("a", "lost").value();
        two.readBarrier();
        try (WatchStream watch = second.watch("a", 0)) {
            forgetBehind(kept);
            server().kill();
            server().start();

            await("the end of the watch", () -> isCompacted(watch));
        }
        await("a write by the other server", () -> writes(first, "b", "1"));
        assertThat(one.readBarrier().value()).isGreaterThan(lost + 1);
        assertThat(first.get("a")).contains("kept");
        assertThat(second.get("b")).contains("1");
    }

    private void forgetBehind(long revision) throws SQLException {
        try (Dialect dialect = dialect();
                Connection connection = dialect.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("DELETE FROM kine WHERE id > " + revision);
        }
    }

    private Dialect dialect() {
        return switch (database()) {
            case Datastore.PostgreSql server -> new PostgresDialect(server);
            case Datastore.MySql server -> new MySqlDialect(server);
            case Datastore.Sqlite file -> new SqliteDialect(file.file());
        };
    }

    private static boolean isCompacted(WatchStream watch) {
        try {
            Optional<WatchBatch> ignored = watch.next(Duration.ofMillis(100));
            return false;
        } catch (StoreException.Compacted e) {
            return true;
        } catch (StoreException e) {
            return false;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void oneServerIsElectedAndTheOtherSucceedsItWhenItStops() throws Exception {
        Store one = open();
        BlockingQueue<String> heardByOne = listen(one);
        assertThat(heardByOne.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo("leads");
        BlockingQueue<String> heardByTwo = listen(open());
        assertThat(heardByTwo.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo("follows");

        one.close();
        assertThat(heardByTwo.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo("leads");
    }

    private static BlockingQueue<String> listen(Store store) {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        store.onLeadership(fence -> heard.add(fence == null ? "follows" : "leads"));
        return heard;
    }

    @Test
    void callsFailDuringAnOutageAndSucceedAfterwards() {
        Store store = open();
        StoreCalls calls = () -> store;
        calls.put("a", "1");
        server().kill();
        try {
            await("a refusal", () -> !writes(calls, "a", "2"));
            assertThatThrownBy(() -> calls.put("a", "2")).isInstanceOf(StoreException.NoQuorum.class);
            assertThatThrownBy(() -> calls.get("a")).isInstanceOf(StoreException.NoQuorum.class);
            assertThat(store.leaderlessSince()).isPresent();
        } finally {
            server().start();
        }
        await("writes", () -> writes(calls, "a", "3"));
        assertThat(calls.get("a")).contains("3");
        assertThat(store.leaderlessSince()).isEmpty();
    }

    @Test
    void readsFailWithinSecondsWhenTheDatabaseHangs() {
        Store store = open();
        StoreCalls calls = () -> store;
        calls.put("a", "1");
        server().pause();
        try {
            long began = System.nanoTime();
            assertThatThrownBy(() -> store.readBarrier(Duration.ofSeconds(3)))
                    .isInstanceOf(StoreException.NoQuorum.class);
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(20));
            assertThat(store.leaderlessSince()).isPresent();
        } finally {
            server().resume();
        }
        await("writes", () -> writes(calls, "a", "2"));
        assertThat(calls.get("a")).contains("2");
    }

    @Test
    void commitWithALostResponseIsReportedAsUnknownAndItsWritesExist() {
        assertThat(afterALostCommit(LostCommit.Moment.ANSWER)).containsOnly("2");
    }

    @Test
    void lostCommitIsReportedAsUnknownAndItsWritesDoNotExist() {
        assertThat(afterALostCommit(LostCommit.Moment.REQUEST)).containsOnly("1");
    }

    /** The values of the keys whose writes, all in one transaction, were reported with an unknown outcome. */
    private List<String> afterALostCommit(LostCommit.Moment moment) {
        LostCommit losses = new LostCommit(dialect());
        Store store = keep(SqlStore.open(losses.dialect(), SqlSettings.DEFAULT, InstantSource.system()));
        StoreCalls calls = () -> store;
        List<String> keys = IntStream.range(0, WRITERS).mapToObj(i -> "k" + i).toList();
        keys.forEach(key -> calls.put(key, "1"));
        losses.loseNext(moment);
        Map<String, String> told = new ConcurrentHashMap<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            keys.forEach(key -> threads.submit(() -> told.put(key, outcome(() -> calls.put(key, "2")))));
        }

        List<String> unknown = keys.stream()
                .filter(key -> told.get(key).equals("OutcomeUnknown"))
                .toList();
        List<String> written =
                keys.stream().filter(key -> told.get(key).equals("done")).toList();
        assertThat(unknown).isNotEmpty();
        assertThat(unknown.size() + written.size()).isEqualTo(WRITERS);
        assertThat(written).allSatisfy(key -> assertThat(calls.get(key)).contains("2"));
        return unknown.stream().map(key -> calls.get(key).orElse("")).toList();
    }

    private static String outcome(Runnable write) {
        try {
            write.run();
            return "done";
        } catch (StoreException e) {
            return e.getClass().getSimpleName();
        }
    }

    /** The outcomes of the writes to one key, each with a unique value. */
    private record Attempts(Map<String, Revision> acknowledged, Set<String> rejected) {}

    @Test
    void writeResultsStayCorrectWhenTheDatabaseIsKilled() throws Exception {
        Store one = open();
        Store two = open();
        StoreCalls second = () -> two;
        Map<String, Revision> acknowledged = new HashMap<>();
        Set<String> rejected = new HashSet<>();
        List<String> seen = new ArrayList<>();
        try (WatchStream watch = second.watch("k", 0);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Attempts>> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                StoreCalls calls = i % 2 == 0 ? () -> one : second;
                String name = "k" + i;
                writers.add(threads.submit(() -> write(calls, name, threads)));
            }
            for (int kills = 0; kills < 2; kills++) {
                long before = one.status().revision().value();
                await("some writes", () -> one.status().revision().value() > before + 5 * WRITERS);
                server().kill();
                server().start();
            }
            await("writes again", () -> writes(second, "k", "again"));
            threads.shutdown();
            for (Future<Attempts> writer : writers) {
                Attempts attempts = writer.get(100, TimeUnit.SECONDS);
                acknowledged.putAll(attempts.acknowledged());
                rejected.addAll(attempts.rejected());
            }
            await("the end", () -> writes(second, "k", "end"));
            while (seen.isEmpty() || !seen.getLast().contains(" k=end")) {
                seen.addAll(StoreCalls.take(watch, 1));
            }
        }
        assertThat(acknowledged).hasSizeGreaterThan(10 * WRITERS);
        assertThat(seen).doesNotHaveDuplicates();
        List<String> changes =
                seen.stream().map(event -> event.replaceAll(" was .*", "")).toList();
        assertThat(changes)
                .containsAll(acknowledged.entrySet().stream()
                        .map(each -> each.getValue() + " " + each.getKey())
                        .toList());
        assertThat(changes.stream().map(change -> change.replaceAll("^\\d+ ", "")))
                .doesNotContainAnyElementsOf(rejected);
        Store again = open();
        StoreCalls third = () -> again;
        try (WatchStream history = third.watch("k", 2)) {
            assertThat(StoreCalls.take(history, seen.size())).isEqualTo(seen);
        }
    }

    /** Writes until the executor shuts down, which also happens if the test fails. */
    private static Attempts write(StoreCalls calls, String name, ExecutorService threads) {
        Attempts attempts = new Attempts(new HashMap<>(), new HashSet<>());
        for (int n = 0; !threads.isShutdown(); n++) {
            try {
                attempts.acknowledged().put(name + "=" + n, calls.put(name, "" + n));
            } catch (StoreException.OutcomeUnknown | StoreException.TimedOut e) {
                // either may be
            } catch (StoreException e) {
                attempts.rejected().add(name + "=" + n);
                LockSupport.parkNanos(20_000_000);
            }
        }
        return attempts;
    }

    @Test
    void stopKeyOfAnotherServerRejectsWritesAndStopsTheStore() throws Exception {
        Store one = open();
        one.stopIfPresent(Key.of("stop"), "migrated");
        var elected = new CompletableFuture<Fence>();
        one.onLeadership(fence -> Optional.ofNullable(fence).ifPresent(elected::complete));
        StoreCalls first = () -> one;
        first.put("a", "1", elected.get(SOON.toSeconds(), TimeUnit.SECONDS));
        assertThat(one.txn(StoreCalls.txn()).answer()).isEqualTo(new OperationResult.OfTxn(true, List.of()));
        Store two = open();
        StoreCalls second = () -> two;

        second.put("stop", "");

        assertThatThrownBy(() -> first.put("a", "2")).isInstanceOf(StoreException.Stopped.class);
        assertThatThrownBy(one::rejectIfStopped).hasMessageContaining("migrated");
        assertThat(second.get("a")).contains("1");
        second.put("a", "3");
    }
}
