package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.Proposal;
import io.kvorum.raft.Proposal.Rejection;
import io.kvorum.store.Fence;
import io.kvorum.store.Revisioned;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the store handles the outcomes that the Raft log reports. */
public class CommitTest {
    @TempDir
    Path directory;

    private final SimulatedLog log = new SimulatedLog(42);

    @Test
    void writeReturnsOnlyAfterCommit() throws Exception {
        try (TestStore script = open("a");
                ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            log.hold();
            List<Future<Revision>> writes = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                String key = "k" + i;
                writes.add(callers.submit(() -> script.put(key, "1")));
            }
            await(() -> log.held() == 50);
            assertThat(writes).noneMatch(Future::isDone);
            assertThat(script.keys("k")).isEmpty();

            log.release();

            List<Revision> revisions = new ArrayList<>();
            for (Future<Revision> write : writes) {
                revisions.add(write.get(10, TimeUnit.SECONDS));
            }
            assertThat(revisions).doesNotHaveDuplicates().hasSize(50);
            assertThat(script.keys("k")).hasSize(50);
        }
    }

    @Test
    void eachProposalFailureHasADistinctException() {
        try (TestStore script = open("a")) {
            assertRejection(script, new Proposal.Rejection.Busy(), StoreException.Busy.class);
            assertRejection(script, new Proposal.Rejection.NoLeader(), StoreException.NoQuorum.class);
            assertRejection(script, new Proposal.Rejection.Unknown("moved"), StoreException.OutcomeUnknown.class);
            assertRejection(script, new Proposal.Rejection.DiskFull("no space"), StoreException.DiskFull.class);
            assertRejection(script, new Proposal.Rejection.Stopped("broken"), StoreException.Stopped.class);
        }
    }

    private void assertRejection(
            TestStore script, Proposal.Rejection rejection, Class<? extends StoreException> expected) {
        log.reject(rejection);
        assertThatThrownBy(() -> script.put("a", "1")).isInstanceOf(expected);
    }

    @Test
    void aWriteThatIsNotAppliedInTimeTimesOut() {
        EngineConfig config = EngineConfig.in(directory).withRequestDeadline(Duration.ofMillis(50));
        try (TestStore script = TestStore.on(config, log)) {
            log.hold();

            assertThatThrownBy(() -> script.put("a", "1")).isInstanceOf(StoreException.TimedOut.class);
        }
    }

    @Test
    void putReturnsItsRevisionAfterCommit() {
        try (TestStore script = open("a")) {
            log.hold();
            CompletableFuture<Revisioned<OperationResult.OfTxn>> put = begin(script);
            await(() -> log.held() == 1);
            assertThat(put).isNotDone();

            log.release();

            assertThat(put).succeedsWithin(Duration.ofSeconds(10));
            assertThat(put.join().revision()).isEqualTo(new Revision(2));
            assertThat(script.get("a")).contains("1");
        }
    }

    @Test
    void putFailsWithoutALeaderOrACommit() {
        EngineConfig config = EngineConfig.in(directory).withRequestDeadline(Duration.ofMillis(50));
        try (TestStore script = TestStore.on(config, log)) {
            log.reject(new Proposal.Rejection.NoLeader());
            assertThat(begin(script))
                    .failsWithin(Duration.ofSeconds(10))
                    .withThrowableThat()
                    .withCauseInstanceOf(StoreException.NoQuorum.class);

            log.reject(null);
            log.hold();
            assertThat(begin(script))
                    .failsWithin(Duration.ofSeconds(10))
                    .withThrowableThat()
                    .withCauseInstanceOf(StoreException.TimedOut.class);
        }
    }

    private static CompletableFuture<Revisioned<OperationResult.OfTxn>> begin(TestStore script) {
        Operation.Put put = new Operation.Put(Key.of("a"), Bytes.utf8("1"));
        var txn = new Operation.Txn(List.of(), List.of(put), List.of());
        return CompletableFuture.supplyAsync(() -> script.store().txn(txn), Thread::startVirtualThread);
    }

    @Test
    void withoutQuorumOnlySerializableReadsSucceed() {
        try (TestStore script = open("a")) {
            script.put("a", "1");
            log.loseQuorum();

            assertThatThrownBy(() -> script.put("a", "2")).isInstanceOf(StoreException.NoQuorum.class);
            assertThatThrownBy(() -> script.get("a")).isInstanceOf(StoreException.NoQuorum.class);
            assertThat(script.keys("a")).containsExactly("a");
            assertThat(script.store().status().quorumLostAt()).isNotNull();

            log.electSelf(2);
            assertThat(script.store().status().quorumLostAt()).isNull();
            assertThat(script.get("a")).contains("1");
        }
    }

    @Test
    void fenceIsCheckedAgainstTheTermInWhichTheEntryIsCommitted() throws Exception {
        try (TestStore script = open("a");
                ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            script.put("a", "1", new Fence(1));
            log.hold();
            Future<Revision> late = callers.submit(() -> script.put("a", "2", new Fence(1)));
            await(() -> log.held() == 1);
            log.electSelf(2);
            log.release();

            assertThatThrownBy(() -> late.get(10, TimeUnit.SECONDS)).hasCauseInstanceOf(StoreException.Deposed.class);
            assertThat(script.get("a")).contains("1");
            assertThat(script.put("a", "3", new Fence(2))).isEqualTo(new Revision(3));
        }
    }

    @Test
    void listenersReceiveEveryLeadershipChangeInOrder() {
        try (TestStore script = open("a")) {
            List<String> heard = new CopyOnWriteArrayList<>();
            script.store().onLeadership(fence -> heard.add(String.valueOf(fence)));
            log.loseQuorum();
            log.electSelf(5);

            await(() -> heard.size() == 3);
            assertThat(heard).containsExactly("Fence[term=1]", "null", "Fence[term=5]");
        }
    }

    @Test
    void concurrentReadersShareOneReadBarrier() throws Exception {
        try (TestStore script = open("a");
                ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            script.put("a", "1");
            int before = log.barriers();
            List<Future<?>> reads = new ArrayList<>();
            synchronized (log) {
                for (int i = 0; i < 500; i++) {
                    reads.add(callers.submit(() -> script.get("a")));
                }
            }
            for (Future<?> read : reads) {
                read.get(20, TimeUnit.SECONDS);
            }
            assertThat(log.barriers() - before).isLessThan(400);
        }
    }

    @Test
    void appliedEntriesAreNotAppliedAgain() {
        try (TestStore script = open("a")) {
            script.put("a", "1");
            script.put("a", "2");
            log.repeat(2);

            assertThat(script.store().status().revision()).isEqualTo(new Revision(3));
            assertThat(script.put("a", "3")).isEqualTo(new Revision(4));
        }
    }

    @Test
    void anEmptyStoreReplaysTheLogToTheSameState() {
        try (TestStore script = open("a")) {
            for (int i = 0; i < 100; i++) {
                script.put("k" + i % 7, "v" + i);
            }
        }
        try (TestStore script = open("b")) {
            assertThat(script.store().status().revision()).isEqualTo(new Revision(101));
            assertThat(script.get("k1")).contains("v99");
            assertThat(script.get("k0", new Revision(2))).contains("v0");
        }
    }

    @Test
    void anEntryOfAnUnknownFormatStopsTheStoreInsteadOfForkingHistory() {
        try (TestStore script = open("a")) {
            script.put("a", "1");
            assertThatThrownBy(() -> log.propose(new ForeignEntry())).isInstanceOf(IllegalArgumentException.class);

            assertThatThrownBy(() -> script.put("a", "2"))
                    .isInstanceOf(StoreException.Stopped.class)
                    .hasMessageContaining("upgrade this server");
        }
    }

    private static final class ForeignEntry implements Proposal {
        @Override
        public Bytes entry() {
            return Bytes.wrap(new byte[] {99});
        }

        @Override
        public void rejected(Rejection rejection) {
            throw new AssertionError("not refused by this log");
        }
    }

    @Test
    void snapshotReplacesTheStateAndWatchesContinue() throws Exception {
        Path snapshot = Files.createDirectory(directory.resolve("snapshot"));
        LogPosition saved;
        try (TestStore source = open("a")) {
            source.put("a/1", "x");
            source.put("b/1", "x");
            source.put("a/1", "y");
            saved = log.saveSnapshot(snapshot);
        }
        assertThat(snapshot).isDirectoryContaining("glob:**/data.mdb");
        assertThat(saved).isEqualTo(new LogPosition(1, 3));

        SimulatedLog emptyLog = new SimulatedLog(1);
        try (TestStore behind = TestStore.on(EngineConfig.in(directory.resolve("b")), emptyLog);
                WatchStream watch = behind.watch("a/", 2)) {
            assertThat(watch.next(Duration.ofMillis(1))).isEmpty();
            emptyLog.loadSnapshot(snapshot);

            assertThat(StoreCalls.take(watch, 2)).containsExactly("2 a/1=x", "4 a/1=y was x");
            assertThat(behind.keys("a")).containsExactly("a/1");
            assertThat(behind.store().memberStatus().appliedIndex()).isEqualTo(3);
        }
        try (TestStore again = TestStore.on(EngineConfig.in(directory.resolve("b")), new SimulatedLog(1))) {
            assertThat(again.keys("a")).containsExactly("a/1");
        }
    }

    private TestStore open(String name) {
        return TestStore.on(EngineConfig.in(directory.resolve(name)), log);
    }

    public static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + StoreCalls.TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("the condition came in time").isLessThan(deadline);
            Thread.onSpinWait();
        }
    }
}
