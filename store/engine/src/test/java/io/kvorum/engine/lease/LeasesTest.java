package io.kvorum.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.Consistency;
import io.kvorum.store.Fence;
import io.kvorum.store.StoreException;
import io.kvorum.store.testing.FaultyLog;
import io.kvorum.store.testing.SingleMemberLog;
import io.kvorum.store.testing.StoreCalls;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeasesTest {
    private static final LeaseId LEASE = new LeaseId(7);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    private final AtomicLong time = new AtomicLong(1);
    private EmbeddedStore store;

    @BeforeEach
    void open() {
        store = EmbeddedStore.open(
                EngineConfig.in(directory), new SingleMemberLog(), InstantSource.system(), time::get);
        awaitLead();
    }

    /** A lease that is granted before the lease clock sees the election gets a grace period. */
    private void awaitLead() {
        CompletableFuture<Fence> lead = new CompletableFuture<>();
        store.onLeadership(fence -> {
            if (fence != null) {
                lead.complete(fence);
            }
        });
        lead.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void expiredLeaseDeletesItsKeys() {
        store.leases().grant(LEASE, 30, AuthCheck.ANYONE);
        put("a");
        assertThat(store.leases().state(LEASE).keys()).containsExactly(Key.of("a"));

        // A lease that existed when this member became the leader gets a grace period.
        pass(Duration.ofSeconds(40));

        await(() -> store.leases().all().isEmpty());
        assertThat(isThere("a")).isFalse();
    }

    @Test
    void renewalResetsTheLeaseToItsFullTtl() {
        store.leases().grant(LEASE, 30, AuthCheck.ANYONE);
        pass(Duration.ofSeconds(25));
        assertThat(store.leases().keepAlive(LEASE)).isEqualTo(30);
        assertThat(store.leases().state(LEASE).remainingSeconds()).isEqualTo(30);
    }

    /** As in etcd, where K3s's timing settings result in eight seconds. */
    @Test
    void minimumTtlIsOneAndAHalfElectionTimeouts() {
        store.close();
        store = EmbeddedStore.open(
                EngineConfig.in(directory), electing(Duration.ofSeconds(5)), InstantSource.system(), time::get);

        assertThat(store.leases().grant(LEASE, 1, AuthCheck.ANYONE)).isEqualTo(8);
        assertThat(store.leases().grant(new LeaseId(8), 9, AuthCheck.ANYONE)).isEqualTo(9);
    }

    @Test
    void aNewLeaderNeverShortensALease() {
        store.leases().grant(LEASE, 30, AuthCheck.ANYONE);
        pass(Duration.ofSeconds(25));

        store.close();
        open();

        await(() -> store.leases().state(LEASE).remainingSeconds() >= 30);
        assertThat(store.leases().state(LEASE).grantedSeconds()).isEqualTo(30);
    }

    @Test
    void longLeaseIsCheckpointedSoThatANewLeaderDoesNotRestartIt() {
        store.leases().grant(LEASE, 3600, AuthCheck.ANYONE);
        pass(Duration.ofSeconds(1000));
        await(() -> store.leases().state(LEASE).remainingSeconds() == 2600 && checkpointed() == 2600);

        store.close();
        open();

        await(() -> store.leases().state(LEASE).remainingSeconds() == 2602);
        assertThat(store.leases().keepAlive(LEASE)).isEqualTo(3600);
        assertThat(checkpointed()).isZero();
    }

    private long checkpointed() {
        return store.leasesNow().getFirst().remainingSeconds();
    }

    @Test
    void unknownLeaseIsNotFound() {
        assertThatThrownBy(() -> store.leases().keepAlive(LEASE)).isInstanceOf(StoreException.LeaseNotFound.class);
        assertThatThrownBy(() -> store.leases().state(LEASE)).isInstanceOf(StoreException.LeaseNotFound.class);
        assertThatThrownBy(() -> store.leases().revoke(LEASE, AuthCheck.ANYONE))
                .isInstanceOf(StoreException.LeaseNotFound.class);
    }

    @Test
    void withoutAQuorumNoLeaseIsReportedAsExpiredOrAlive() {
        store.close();
        var log = new FaultyLog();
        store = EmbeddedStore.open(EngineConfig.in(directory), log, InstantSource.system(), time::get);
        store.leases().grant(LEASE, 30, AuthCheck.ANYONE);
        var grantedByTheMajority = new LeaseId(8);

        log.loseLeader();

        assertThatThrownBy(() -> store.leases().keepAlive(grantedByTheMajority))
                .isInstanceOf(StoreException.NoQuorum.class);
        assertThatThrownBy(() -> store.leases().state(grantedByTheMajority))
                .isInstanceOf(StoreException.NoQuorum.class);
        assertThatThrownBy(() -> store.leases().state(LEASE)).isInstanceOf(StoreException.NoQuorum.class);
    }

    @Test
    void leaderThatIsUnawareOfLosingLeadershipRenewsLeasesThroughTheLog() {
        store.close();
        store = EmbeddedStore.open(EngineConfig.in(directory), losingItsLead(), InstantSource.system(), time::get);
        store.leases().grant(LEASE, 30, AuthCheck.ANYONE);
        await(() -> store.leases().state(LEASE).remainingSeconds() >= 30);

        assertThat(store.leases().keepAlive(LEASE)).isEqualTo(30);

        assertThat(store.leasesNow().getFirst().renewals()).isEqualTo(1);
    }

    /** The log detects the new leader at the read barrier, and does not notify the store yet. */
    private static ReplicatedLog losingItsLead() {
        ReplicatedLog log = new SingleMemberLog();
        var leads = new AtomicBoolean(true);
        return (ReplicatedLog) Proxy.newProxyInstance(
                LeasesTest.class.getClassLoader(), new Class<?>[] {ReplicatedLog.class}, (_, method, arguments) -> {
                    if (method.getName().equals("readBarrier")) {
                        leads.set(false);
                    }
                    return method.getName().equals("leadership") && !leads.get()
                            ? new Leadership(2, null, false)
                            : method.invoke(log, arguments);
                });
    }

    private static ReplicatedLog electing(Duration timeout) {
        ReplicatedLog log = new SingleMemberLog();
        return (ReplicatedLog) Proxy.newProxyInstance(
                LeasesTest.class.getClassLoader(),
                new Class<?>[] {ReplicatedLog.class},
                (_, method, arguments) ->
                        method.getName().equals("electionTimeout") ? timeout : method.invoke(log, arguments));
    }

    private void put(String key) {
        store.txn(StoreCalls.txn(new Operation.Put(Key.of(key), Bytes.utf8("1"), LEASE, false, false, false)));
    }

    private boolean isThere(String key) {
        Operation.Range range = new Operation.Range(KeyRange.single(Key.of(key)));
        return !store.range(range, Consistency.LINEARIZABLE).answer().items().isEmpty();
    }

    private void pass(Duration duration) {
        time.addAndGet(duration.toNanos());
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("in time").isLessThan(deadline);
            Thread.onSpinWait();
        }
    }
}
