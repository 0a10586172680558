package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.jraft.time.Deadline;
import io.kvorum.raft.LogUnavailable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class UndecidedEntriesTest {
    @Test
    void entryIsRejectedOnlyAfterTheNextLeaderReportsItsReadIndex() throws InterruptedException {
        var asked = new CountDownLatch(1);
        var told = new CountDownLatch(1);
        var rejected = new CountDownLatch(1);
        var entries = new UndecidedEntries(deadline -> {
            asked.countDown();
            await(told);
        });

        entries.add(rejected::countDown);
        await(asked);
        assertThat(rejected.getCount()).isOne();
        told.countDown();

        assertThat(rejected.await(10, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void entryAddedDuringAWaitGetsANewReadIndex() throws InterruptedException {
        var asked = new CountDownLatch(2);
        var told = new CountDownLatch(1);
        var rejected = new CountDownLatch(2);
        Consumer<Deadline> barrier = deadline -> {
            asked.countDown();
            await(told);
        };
        var entries = new UndecidedEntries(barrier);

        entries.add(rejected::countDown);
        Eventually.until("the leader is asked", () -> asked.getCount() == 1);
        entries.add(rejected::countDown);
        told.countDown();

        assertThat(rejected.await(10, TimeUnit.SECONDS)).isTrue();
        assertThat(asked.getCount()).isZero();
    }

    @Test
    void withoutALeaderAnEntryIsStillRejected() throws InterruptedException {
        var rejected = new CountDownLatch(2);
        var entries = new UndecidedEntries(deadline -> {
            throw new LogUnavailable("no leader");
        });

        entries.add(rejected::countDown);
        entries.add(rejected::countDown);

        assertThat(rejected.await(10, TimeUnit.SECONDS)).isTrue();
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(10, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
