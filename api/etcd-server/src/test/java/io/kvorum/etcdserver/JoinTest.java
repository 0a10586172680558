package io.kvorum.etcdserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.jraft.JRaftLog;
import io.kvorum.jraft.JRaftLogConfig;
import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.model.host.FreePorts;
import io.kvorum.mvcc.Operation;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.Consistency;
import io.kvorum.store.StoreException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests adding and removing members on the real Raft log, without the etcd API. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class JoinTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int LARGE = 1 << 20;

    @TempDir
    private Path directory;

    private final List<EmbeddedStore> stores = new ArrayList<>();
    private final List<JRaftLog> logs = new ArrayList<>();

    @AfterEach
    void stop() {
        stores.reversed().forEach(EmbeddedStore::close);
    }

    private EmbeddedStore open(Member self, List<Member> initial) {
        return open(self, initial, log -> log);
    }

    private EmbeddedStore open(Member self, List<Member> initial, UnaryOperator<ReplicatedLog> wrap) {
        Path own = directory.resolve(self.id().toString());
        JRaftLogConfig config = new JRaftLogConfig(
                own.resolve("raft"),
                self.id(),
                self.peerAddress(),
                self.peerAddress(),
                initial,
                JRaftLogConfig.Timings.DEFAULT,
                20,
                new PeerSecurity.PlainOnLoopback(),
                JRaftLogConfig.Limits.DEFAULT);
        JRaftLog log = JRaftLog.open(config);
        logs.add(log);
        EmbeddedStore store =
                EmbeddedStore.open(EngineConfig.in(own.resolve("state")), wrap.apply(log), InstantSource.system());
        stores.add(store);
        return store;
    }

    private static Member member(long id) {
        InetSocketAddress address = FreePorts.address();
        return new Member(new MemberId(id), address, false);
    }

    private static List<String> urls(Member member) {
        return List.of("https://127.0.0.1:" + member.peerAddress().getPort());
    }

    private EmbeddedStore first(Member self) {
        EmbeddedStore store = open(self, List.of(self));
        await(() -> store.leadership().isSelf());
        return store;
    }

    private static void put(EmbeddedStore store, String key, Bytes value) {
        Operation.Put put = new Operation.Put(Key.of(key), value);
        store.txn(new Operation.Txn(List.of(), List.of(put), List.of()));
    }

    @Test
    @Tag("thorough")
    void memberJoinsALargeClusterUnderLoadAndIsPromotedImmediately() throws InterruptedException {
        Member one = member(1);
        EmbeddedStore first = first(one);
        byte[] value = new byte[LARGE];
        new Random(1).nextBytes(value);
        for (int i = 0; i < 100; i++) {
            put(first, "large-" + i, Bytes.copyOf(value));
        }
        AtomicBoolean isOver = new AtomicBoolean();
        AtomicInteger written = new AtomicInteger();
        Thread load = Thread.ofVirtual().start(() -> {
            while (!isOver.get()) {
                put(first, "small-" + written.get() % 100, Bytes.utf8("value " + written.incrementAndGet()));
            }
        });
        await(() -> written.get() > 100);

        Member two = member(2);
        EmbeddedStore second = open(two, List.of());
        ClusterMember added = first.members().add(two.id(), urls(two), false);
        assertThat(added.isLearner()).isFalse();
        assertThat(second.members().awaitVote(two.id(), TIMEOUT)).isTrue();
        second.members().describeSelf("two", urls(two), List.of("https://127.0.0.1:2379"));
        isOver.set(true);
        load.join();

        assertThat(second.range(range("large-99"), Consistency.LINEARIZABLE)
                        .answer()
                        .count())
                .isEqualTo(1);
        assertThat(second.maintenance().hashHistory(Revision.ZERO).hash())
                .isEqualTo(first.maintenance().hashHistory(Revision.ZERO).hash());
        assertThat(first.members().all())
                .extracting(ClusterMember::name, ClusterMember::isLearner)
                .contains(org.assertj.core.groups.Tuple.tuple("two", false));
        assertThat(first.checkHistories()).isEmpty();
        assertThat(first.maintenance().alarms()).isEmpty();
    }

    @Test
    void removedMemberRejectsEvenReads() {
        EmbeddedStore first = first(member(1));
        Member two = member(2);
        EmbeddedStore second = open(two, List.of());
        first.members().add(two.id(), urls(two), false);
        put(first, "a", Bytes.utf8("1"));
        assertThat(second.members().awaitVote(two.id(), TIMEOUT)).isTrue();
        first.members().remove(two.id());
        await(() -> second.stopReason().isPresent());
        assertThat(second.stopReason().orElseThrow()).contains("was removed from its cluster");
        assertThatThrownBy(() -> second.range(range("a"), Consistency.SERIALIZABLE))
                .isInstanceOf(StoreException.Stopped.class)
                .hasMessageContaining("was removed from its cluster");
        put(first, "a", Bytes.utf8("2"));
    }

    @Test
    void disasterRecoveryLeavesOneMemberOfANewCluster() {
        Member one = member(1);
        EmbeddedStore first = first(one);
        Member two = member(2);
        EmbeddedStore second = open(two, List.of());
        first.members().add(two.id(), urls(two), false);
        put(first, "a", Bytes.utf8("1"));
        assertThat(second.members().awaitVote(two.id(), TIMEOUT)).isTrue();
        second.close();
        stores.remove(second);
        await(() -> first.leadership().leader() == null);
        first.resetToSelf(99, TIMEOUT);
        put(first, "a", Bytes.utf8("2"));
        assertThat(first.members().all()).extracting(ClusterMember::id).containsExactly(one.id());
    }

    @Test
    void unstartedVotingMemberDoesNotBreakQuorum() {
        Member one = member(1);
        EmbeddedStore first = first(one);
        Member two = member(2);
        first.members().add(two.id(), urls(two), false);
        put(first, "a", Bytes.utf8("1"));
        assertThat(first.members().all())
                .extracting(ClusterMember::name, ClusterMember::isLearner)
                .contains(org.assertj.core.groups.Tuple.tuple("", false));
        assertThatThrownBy(() -> logs.getFirst().progress(two.id(), Duration.ofSeconds(3)))
                .isInstanceOf(LogUnavailable.class);

        EmbeddedStore second = open(two, List.of());
        assertThat(second.members().awaitVote(two.id(), TIMEOUT)).isTrue();
        second.members().remove(one.id());
        await(() -> second.leadership().isSelf());
        put(second, "a", Bytes.utf8("2"));
        assertThat(second.members().all()).extracting(ClusterMember::id).containsExactly(two.id());
    }

    @Test
    void promotionResumesAfterARestartOfAllMembers() {
        Member one = member(1);
        Member two = member(2);
        // Leaves the state between the two steps of a promotion: a member record, and no place in the configuration.
        EmbeddedStore first = open(one, List.of(one), JoinTest::withoutLearners);
        await(() -> first.leadership().isSelf());
        first.members().add(two.id(), urls(two), false);
        first.close();
        stores.clear();

        EmbeddedStore restarted = first(one);
        EmbeddedStore second = open(two, List.of());
        assertThat(logs.get(1).members()).hasSize(1);
        assertThat(restarted.members().all()).hasSize(2);
        restarted.members().resumePromotion(two.id());

        assertThat(second.members().awaitVote(two.id(), TIMEOUT)).isTrue();
    }

    @Test
    void learnerIsPromotedOnlyOnRequest() {
        EmbeddedStore first = first(member(1));
        Member two = member(2);
        first.members().add(two.id(), urls(two), true);
        EmbeddedStore second = open(two, List.of());
        assertThat(second.members().awaitVote(two.id(), Duration.ofSeconds(1))).isFalse();
        assertThat(first.members().awaitCaughtUp(two.id(), TIMEOUT)).isTrue();
        await(() ->
                second.members().all().stream().anyMatch(member -> member.id().equals(two.id())));
        second.members().promote(two.id());
        assertThat(second.members().all()).noneMatch(ClusterMember::isLearner);
    }

    @Test
    void resetMemberRemainsTheOnlyMember() {
        Member one = member(1);
        EmbeddedStore first = first(one);
        Member two = member(2);
        EmbeddedStore second = open(two, List.of());
        first.members().add(two.id(), urls(two), false);
        assertThat(second.members().awaitVote(two.id(), TIMEOUT)).isTrue();
        put(first, "a", Bytes.utf8("1"));
        second.close();
        first.close();
        stores.clear();

        EmbeddedStore left = open(one, List.of());
        left.resetToSelf(4711, TIMEOUT);
        left.close();
        stores.clear();
        EmbeddedStore again = open(one, List.of());
        await(() -> again.leadership().isSelf());
        put(again, "b", Bytes.utf8("1"));

        assertThat(again.members().all()).extracting(ClusterMember::id).containsExactly(one.id());
        assertThat(again.range(range("a"), Consistency.LINEARIZABLE).answer().count())
                .isEqualTo(1);
    }

    private static ReplicatedLog withoutLearners(ReplicatedLog log) {
        return (ReplicatedLog) Proxy.newProxyInstance(
                ReplicatedLog.class.getClassLoader(),
                new Class<?>[] {ReplicatedLog.class},
                (_, method, arguments) -> method.getName().equals("addLearner") ? null : method.invoke(log, arguments));
    }

    private static Operation.Range range(String key) {
        return new Operation.Range(KeyRange.single(Key.of(key)));
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("in time").isLessThan(deadline);
            Thread.onSpinWait();
        }
    }
}
