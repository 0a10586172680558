package io.kvorum.externaletcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.model.Key;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.store.Fence;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the outage and recovery of the etcd cluster or some of its members. */
@Timeout(180)
@Tag("slow")
@Tag("thorough")
class OutageTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeEach
    void needEtcd() {
        assumeTrue(Files.isExecutable(DebianEtcd.PROGRAM), DebianEtcd.MISSING);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened.reversed()) {
            each.close();
        }
    }

    private DebianEtcd alone() {
        DebianEtcd etcd = DebianEtcd.alone(directory).start();
        opened.add(etcd);
        return etcd;
    }

    private Store open(String endpoints, String name) {
        ExternalEtcdConfig config = ExternalEtcdConfig.of(endpoints, ExternalEtcdConfig.TlsFiles.NONE, name)
                .withLeaderLease(Duration.ofSeconds(8));
        List<Store> store = new ArrayList<>();
        await("a cluster that answers", () -> {
            try {
                return store.add(ExternalEtcd.open(config, InstantSource.system()));
            } catch (StoreException.NoQuorum | StoreException.TimedOut e) {
                return false;
            }
        });
        opened.add(store.getFirst());
        return store.getFirst();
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
        } catch (StoreException.NoQuorum | StoreException.OutcomeUnknown | StoreException.TimedOut e) {
            return false;
        }
    }

    @Test
    void callsFailDuringAnOutageAndSucceedAfterwards() {
        DebianEtcd etcd = alone();
        Store store = open(etcd.endpoint(), "one");
        StoreCalls calls = () -> store;
        calls.put("a", "1");
        etcd.kill();

        assertThatThrownBy(() -> calls.get("a"))
                .isInstanceOf(StoreException.NoQuorum.class)
                .hasMessageContaining(etcd.endpoint())
                .hasMessageContaining("has been unreachable");
        assertThatThrownBy(() -> calls.put("a", "2")).isInstanceOf(StoreException.NoQuorum.class);
        assertThat(store.leaderlessSince()).isPresent();

        etcd.start();
        await("writes", () -> writes(calls, "a", "3"));
        await("a known leader", () -> store.leaderlessSince().isEmpty());
        assertThat(calls.get("a")).contains("3");
    }

    @Test
    void watchLosesAndDuplicatesNoEventsWhenTheClusterIsKilledDuringWrites() throws Exception {
        DebianEtcd etcd = alone();
        Store store = open(etcd.endpoint(), "one");
        StoreCalls calls = () -> store;
        List<String> acknowledged = new ArrayList<>();
        List<String> seen = new ArrayList<>();
        try (WatchStream watch = calls.watch("k", 0)) {
            for (int round = 0; round < 3; round++) {
                for (int i = 0; i < 50; i++) {
                    String value = round + "-" + i;
                    if (writes(calls, "k", value)) {
                        acknowledged.add(value);
                    }
                    if (i == 25) {
                        etcd.kill();
                        etcd.start();
                    }
                }
            }
            await("the end", () -> writes(calls, "k", "end"));
            while (seen.isEmpty() || !seen.getLast().contains("k=end")) {
                seen.addAll(StoreCalls.take(watch, 1));
            }
        }
        try (WatchStream history = calls.watch("k", 2)) {
            assertThat(seen).isEqualTo(StoreCalls.take(history, seen.size()));
        }
        String all = String.join("\n", seen);
        assertThat(acknowledged)
                .hasSizeGreaterThan(50)
                .allSatisfy(value -> assertThat(all).contains("k=" + value));
    }

    @Test
    void memberLossIsToleratedAndReadsContinueWithoutQuorum() {
        List<DebianEtcd> members = DebianEtcd.cluster(directory, 3);
        opened.addAll(members);
        members.forEach(DebianEtcd::start);
        Store store = open(members.stream().map(DebianEtcd::endpoint).collect(Collectors.joining(",")), "one");
        StoreCalls calls = () -> store;
        calls.put("a", "1");

        members.getFirst().kill();
        await("writes by the others", () -> writes(calls, "a", "2"));

        members.get(1).kill();
        await("a refusal", () -> !writes(calls, "a", "3"));
        await("what the last one has", () -> calls.keys("a").equals(List.of("a")));
    }

    @Test
    void watchRestartsWhenTheClusterIsRestoredToAnOlderState() {
        DebianEtcd etcd = alone();
        Store store = open(etcd.endpoint(), "one");
        StoreCalls calls = () -> store;
        for (int i = 0; i < 5; i++) {
            calls.put("a", "" + i);
        }
        WatchStream watch = calls.watch("a", 0);
        etcd.kill();
        etcd.forget();
        etcd.start();

        assertThatThrownBy(() -> {
                    for (int i = 0; i < 30; i++) {
                        watch.next(Duration.ofSeconds(1));
                    }
                })
                .isInstanceOf(StoreException.Compacted.class);
        assertThat(calls.get("a")).isEmpty();
    }

    /** Collects a server's leadership notifications. */
    private static BlockingQueue<String> listen(Store store) {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        store.onLeadership((Fence fence) -> heard.add(fence == null ? "follows" : "leads"));
        return heard;
    }

    private static String next(BlockingQueue<String> heard) throws InterruptedException {
        return String.valueOf(heard.poll(SOON.toSeconds(), TimeUnit.SECONDS));
    }

    @Test
    void oneServerIsElectedAndAnotherSucceedsItWhenItStops() throws Exception {
        DebianEtcd etcd = alone();
        Store one = open(etcd.endpoint(), "one");
        BlockingQueue<String> heardByOne = listen(one);
        assertThat(next(heardByOne)).isEqualTo("leads");
        BlockingQueue<String> heardByTwo = listen(open(etcd.endpoint(), "two"));
        assertThat(next(heardByTwo)).isEqualTo("follows");

        one.close();
        assertThat(next(heardByTwo)).isEqualTo("leads");
    }

    @Test
    void leaderStepsDownWhenItLosesTheEtcdCluster() throws Exception {
        DebianEtcd etcd = alone();
        BlockingQueue<String> heard = listen(open(etcd.endpoint(), "one"));
        assertThat(next(heard)).isEqualTo("leads");

        etcd.kill();
        assertThat(next(heard)).isEqualTo("follows");
        etcd.start();
        assertThat(next(heard)).isEqualTo("leads");
    }

    @Test
    void stopKeyOfAnotherServerRejectsWritesAndStopsTheStore() throws Exception {
        DebianEtcd etcd = alone();
        Store one = open(etcd.endpoint(), "one");
        one.stopIfPresent(Key.of("stop"), "migrated");
        var elected = new CompletableFuture<Fence>();
        one.onLeadership(fence -> Optional.ofNullable(fence).ifPresent(elected::complete));
        StoreCalls first = () -> one;
        first.put("a", "1", elected.get(SOON.toSeconds(), TimeUnit.SECONDS));
        assertThat(one.txn(StoreCalls.txn()).answer()).isEqualTo(new OperationResult.OfTxn(true, List.of()));
        Store two = open(etcd.endpoint(), "two");
        StoreCalls second = () -> two;

        second.put("stop", "");

        assertThatThrownBy(() -> first.put("a", "2")).isInstanceOf(StoreException.Stopped.class);
        assertThatThrownBy(one::rejectIfStopped).hasMessageContaining("migrated");
        assertThat(second.get("a")).contains("1");
        second.put("a", "3");
    }
}
