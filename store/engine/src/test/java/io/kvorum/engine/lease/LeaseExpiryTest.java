package io.kvorum.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.mvcc.Lease;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.store.Fence;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LeaseExpiryTest {
    private static final LeaseId LEASE = new LeaseId(7);

    private final AtomicLong time = new AtomicLong(1);
    private final BlockingQueue<Long> expired = new LinkedBlockingQueue<>();

    @Test
    void expiryAppliesOnlyToTheLeaseStateAtItsDeadline() throws InterruptedException {
        try (var clock = clock()) {
            clock.leadership(new Fence(1));
            clock.granted(LEASE, 30);
            assertThat(clock.renew(LEASE)).isTrue();
            clock.checkpointed(new Lease(LEASE, 30, 0, 1));
            time.addAndGet(Duration.ofSeconds(31).toNanos());
            assertThat(expired.poll(20, TimeUnit.SECONDS)).isEqualTo(1);

            assertThat(clock.renew(LEASE)).as("renewed while it ends").isFalse();
            clock.checkpointed(new Lease(LEASE, 30, 0, 2));
            assertThat(clock.renew(LEASE))
                    .as("kept by a renewal before its end")
                    .isTrue();

            expired.clear();
            time.addAndGet(Duration.ofSeconds(31).toNanos());
            assertThat(expired.poll(20, TimeUnit.SECONDS)).isEqualTo(2);
        }
    }

    @Test
    void leasesExpireOnTimeRegardlessOfGrantAndRenewalOrder() throws InterruptedException {
        BlockingQueue<LeaseId> ended = new LinkedBlockingQueue<>();
        var parts = new LeaseExpiry.Parts(List::of, (lease, _, _) -> ended.add(lease), (_, _, _) -> {});
        try (var clock = new LeaseExpiry(time::get, Duration.ofSeconds(1), parts)) {
            clock.leadership(new Fence(1));
            for (long seconds : List.of(50, 30, 60, 40)) {
                clock.granted(new LeaseId(seconds), seconds);
            }
            clock.granted(new LeaseId(10), 10);
            clock.revoked(new LeaseId(10));
            pass(20);
            assertThat(clock.renew(new LeaseId(30))).isTrue();

            pass(21);
            assertThat(firstEnded(ended, clock)).isEqualTo(new LeaseId(40));
            pass(9);
            assertThat(firstEnded(ended, clock)).isIn(new LeaseId(30), new LeaseId(50));
            assertThat(firstEnded(ended, clock)).isIn(new LeaseId(30), new LeaseId(50));
            pass(10);
            assertThat(firstEnded(ended, clock)).isEqualTo(new LeaseId(60));
        }
    }

    private void pass(long seconds) {
        time.addAndGet(Duration.ofSeconds(seconds).toNanos());
    }

    private static LeaseId firstEnded(BlockingQueue<LeaseId> ended, LeaseExpiry clock) throws InterruptedException {
        LeaseId first = ended.poll(20, TimeUnit.SECONDS);
        assertThat(first).as("ended in time").isNotNull();
        clock.revoked(first);
        ended.removeIf(first::equals); // it may have been requested twice
        return first;
    }

    @Test
    void remainingTtlOfALongLeaseIsCheckpointedEveryFiveMinutes() throws InterruptedException {
        BlockingQueue<Long> left = new LinkedBlockingQueue<>();
        var parts = new LeaseExpiry.Parts(List::of, (_, _, _) -> {}, (_, seconds, _) -> left.add(seconds));
        try (var clock = new LeaseExpiry(time::get, Duration.ofSeconds(1), parts)) {
            clock.leadership(new Fence(1));
            clock.granted(LEASE, 3600);
            for (long seconds : List.of(3300L, 3000L, 2700L)) {
                pass(300);
                assertThat(left.poll(20, TimeUnit.SECONDS)).isEqualTo(seconds);
            }
        }
    }

    private LeaseExpiry clock() {
        return new LeaseExpiry(
                time::get,
                Duration.ofSeconds(1),
                new LeaseExpiry.Parts(List::of, (_, renewals, _) -> expired.add(renewals), (_, _, _) -> {}));
    }
}
