package io.kvorum.mvcc.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class KeyHistoryTest {
    private static final long LAST = 200_000;

    /** Every third change is a deletion. */
    @Test
    void existingEntriesDoNotMoveWhileTheHistoryGrows() throws Exception {
        KeyHistory history = new KeyHistory();
        AtomicLong newest = new AtomicLong();
        CountDownLatch reads = new CountDownLatch(1);
        CompletableFuture<Long> reader = CompletableFuture.supplyAsync(() -> {
            long wrong = 0;
            for (long now = 0; now < LAST; now = newest.get()) {
                int place = history.aliveAt(now);
                boolean isRight =
                        now % 3 == 0 ? place == -1 : history.revision(place).main() == now;
                wrong += isRight ? 0 : 1;
                reads.countDown();
            }
            return wrong;
        });
        assertThat(reads.await(60, TimeUnit.SECONDS)).isTrue();

        for (long revision = 1; revision <= LAST; revision++) {
            if (revision % 3 == 0) {
                history.delete(revision, 0);
            } else {
                history.put(revision, 0);
            }
            newest.set(revision);
        }

        assertThat(reader.get(60, TimeUnit.SECONDS)).isZero();
        assertThat(history.compactedAt(LAST - 2).aliveAt(LAST)).isEqualTo(history.aliveAt(LAST) - (int) (LAST - 3));
    }
}
