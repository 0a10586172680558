package io.kvorum.store.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Event;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchBatch;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests etcd's watch guarantees, which every store provides: ordered, unique, reliable, atomic, resumable and bookmarkable. */
public abstract class WatchConformance extends StoreFixture {
    @Test
    void aWatchSeesChangesInOrderWithWhatWasBefore() throws Exception {
        try (WatchStream watch = watch("a", 0)) {
            put("a/1", "x");
            put("b/1", "x");
            put("a/1", "y");
            delete("a/1");

            assertThat(StoreCalls.take(watch, 3)).containsExactly("2 a/1=x", "4 a/1=y was x", "5 a/1 deleted was y");
        }
    }

    @Test
    void aWatchSeesHistoryFromBeforeARestart() throws Exception {
        put("a/1", "x");
        put("b/1", "x");
        put("a/1", "y");
        restart();
        try (WatchStream watch = watch("a", 2)) {
            assertThat(StoreCalls.take(watch, 2)).containsExactly("2 a/1=x", "4 a/1=y was x");
            delete("a/1");
            assertThat(StoreCalls.take(watch, 1)).containsExactly("5 a/1 deleted was y");
        }
    }

    @Test
    void aRevisionIsNeverSplitBetweenBatches() throws Exception {
        try (WatchStream watch = watch("k", 0)) {
            List<Operation> puts = new ArrayList<>();
            int count = maxOperations();
            for (int i = 0; i < count; i++) {
                puts.add(new Operation.Put(Key.of("k" + i), Bytes.utf8("x".repeat(1_200_000 / count))));
            }
            store().txn(StoreCalls.txn(puts.toArray(new Operation[0])));
            put("k", "last");

            @Nullable Event before = null;
            for (int seen = 0; seen <= count; ) {
                List<Event> events = nextEvents(watch).events();
                if (before != null) {
                    assertThat(events.getFirst().now().modified())
                            .isGreaterThan(before.now().modified());
                }
                before = events.getLast();
                seen += events.size();
            }
        }
    }

    private static WatchBatch nextEvents(WatchStream watch) throws InterruptedException {
        for (int i = 0; i < 100; i++) {
            Optional<WatchBatch> batch = watch.next(Duration.ofMillis(200));
            if (batch.isPresent() && !batch.get().events().isEmpty()) {
                return batch.get();
            }
        }
        throw new AssertionError("no events");
    }

    @Test
    void aWatchThatAsksForProgressLearnsHowFarTheStoreIs() throws Exception {
        try (WatchStream watch = watch("a", 0)) {
            Revision written = put("b", "1");
            watch.requestProgress();

            Optional<WatchBatch> progress = watch.next(TIMEOUT);
            assertThat(progress).contains(new WatchBatch(written, List.of()));
        }
    }

    @Test
    void aWatchOnCompactedHistoryLearnsWhereItMayResume() {
        for (int i = 0; i < 10; i++) {
            put("k", "" + i);
        }
        store().compact(new Revision(6));

        assertThatThrownBy(() -> watch("k", 5))
                .isInstanceOfSatisfying(
                        StoreException.Compacted.class,
                        compacted -> assertThat(compacted.compacted()).isEqualTo(new Revision(6)));
        watch("k", 6).close();
    }

    @Test
    void aWatchBeginsAtItsRevisionAlsoWhenThatIsStillToCome() throws Exception {
        try (WatchStream watch = watch("k", 4)) {
            put("k", "2");
            put("k", "3");
            put("k", "4");

            assertThat(StoreCalls.take(watch, 1)).containsExactly("4 k=4 was 3");
        }
    }

    @Test
    void keysPrefixesAndIntervalsSeeTheirOwnOnly() throws Exception {
        try (WatchStream single = watch(KeyRange.single(Key.of("b")));
                WatchStream prefix = watch(KeyRange.prefix(Key.of("b")));
                WatchStream interval = watch(KeyRange.between(Bytes.utf8("a"), Bytes.utf8("b0")));
                WatchStream all = watch(KeyRange.all())) {
            for (String key : List.of("a", "b", "b1", "c")) {
                put(key, "x");
            }
            assertThat(StoreCalls.take(single, 1)).containsExactly("3 b=x");
            assertThat(StoreCalls.take(prefix, 2)).containsExactly("3 b=x", "4 b1=x");
            assertThat(StoreCalls.take(interval, 2)).containsExactly("2 a=x", "3 b=x");
            assertThat(StoreCalls.take(all, 4)).containsExactly("2 a=x", "3 b=x", "4 b1=x", "5 c=x");
        }
    }

    private WatchStream watch(KeyRange range) {
        return store().watch(new WatchRequest(range, Revision.ZERO, false));
    }

    @Test
    void closingTheStoreOrTheWatchWakesItsReader() throws Exception {
        WatchStream watch = watch("k", 0);
        WatchStream other = watch("k", 0);
        try (ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> waiting = readers.submit(() -> watch.next(Duration.ofMinutes(1)));
            Future<?> closed = readers.submit(() -> other.next(Duration.ofMinutes(1)));
            other.close();
            store().close();

            assertThatThrownBy(() -> waiting.get(10, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(StoreException.Stopped.class);
            assertThatThrownBy(() -> closed.get(10, TimeUnit.SECONDS)).hasCauseInstanceOf(StoreException.Stopped.class);
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Boolean.getBoolean("thorough") ? 3 : 1);
    }

    /** With concurrent writers and watchers of different speeds and ranges, each watcher must see all its events. */
    @ParameterizedTest
    @MethodSource("seeds")
    void everyWatcherSeesEveryEventOfItsRangeOnceAndInOrder(long seed) throws Exception {
        int writes = 1500;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<List<Event>>> watchers = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                watchers.add(threads.submit(watcher(i % 4, new Random(seed * 100 + i))));
            }
            Random random = new Random(seed);
            List<Future<?>> writers = new ArrayList<>();
            for (int writer = 0; writer < 8; writer++) {
                int number = writer;
                writers.add(threads.submit(() -> write(number, writes / 8, random)));
            }
            for (Future<?> writer : writers) {
                writer.get(60, TimeUnit.SECONDS);
            }
            for (int group = 0; group < 4; group++) {
                put("k" + group + "/end", "end");
            }
            for (int i = 0; i < watchers.size(); i++) {
                assertThat(watchers.get(i).get(60, TimeUnit.SECONDS))
                        .as("seed %d, watcher %d", seed, i)
                        .isEqualTo(history("k" + i % 4));
            }
        }
    }

    private Callable<List<Event>> watcher(int group, Random random) {
        WatchStream watch = watchFromTheStart("k" + group);
        return () -> {
            List<Event> seen = new ArrayList<>();
            Revision told = new Revision(1);
            while (!isComplete(seen)) {
                Optional<WatchBatch> batch = watch.next(Duration.ofMillis(random.nextInt(20)));
                if (batch.isPresent()) {
                    assertThat(batch.get().upTo()).isGreaterThanOrEqualTo(told);
                    for (Event event : batch.get().events()) {
                        assertThat(event.now().modified()).isGreaterThan(told);
                        assertThat(event.now().modified())
                                .isLessThanOrEqualTo(batch.get().upTo());
                    }
                    told = batch.get().upTo();
                    seen.addAll(batch.get().events());
                }
                if (random.nextInt(10) == 0) {
                    // Simulates a slow watcher.
                    LockSupport.parkNanos(random.nextInt(30_000_000));
                }
            }
            watch.close();
            return seen;
        };
    }

    private WatchStream watchFromTheStart(String prefix) {
        return store().watch(new WatchRequest(KeyRange.prefix(Key.of(prefix)), new Revision(2), false));
    }

    private static boolean isComplete(List<Event> seen) {
        return !seen.isEmpty() && seen.getLast().now().value().utf8().equals("end");
    }

    private void write(int writer, int count, Random random) {
        for (int i = 0; i < count; i++) {
            String key = "k%d/%d".formatted((writer + i) % 4, random.nextInt(20));
            if (random.nextInt(5) == 0) {
                delete(key);
            } else {
                put(key, writer + "-" + i + "x".repeat(random.nextInt(200)));
            }
        }
    }

    private List<Event> history(String prefix) throws InterruptedException {
        try (WatchStream watch = watchFromTheStart(prefix)) {
            List<Event> seen = new ArrayList<>();
            while (!isComplete(seen)) {
                watch.next(Duration.ofSeconds(1)).ifPresent(batch -> seen.addAll(batch.events()));
            }
            return seen;
        }
    }
}
