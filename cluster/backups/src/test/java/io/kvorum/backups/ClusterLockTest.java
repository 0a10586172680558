package io.kvorum.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.backups.state.ClusterLock;
import io.kvorum.inmemory.InMemoryStore;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClusterLockTest {
    private final InMemoryStore store = new InMemoryStore(1 << 20, InstantSource.system());

    @Test
    void aSecondServerWaitsForTheFirst() throws Exception {
        var steps = new LinkedBlockingQueue<String>();
        var second = new FutureTask<>(() -> lock("h2").call(steps::add, () -> steps.add("ran")));

        String first = lock("h1").call(_ -> {}, () -> {
            Thread.ofVirtual().start(second);
            return steps.take();
        });

        assertThat(first).isEqualTo("waiting for an earlier operation on h1");
        assertThat(second.get(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aFailureReleasesTheLock() throws InterruptedException {
        assertThatThrownBy(() -> lock("h1").call(_ -> {}, () -> {
                    throw new IOException("full");
                }))
                .hasMessageContaining("full");

        assertThat(lock("h2").call(_ -> {}, () -> "ran")).isEqualTo("ran");
    }

    @Test
    void anUrgentOperationInterruptsTheRunningOneAndStartsAfterItsEnd() throws Exception {
        var ended = new CountDownLatch(1);
        var urgent = new FutureTask<>(() -> lock("h2").callUrgently(ended::getCount));

        assertThatThrownBy(() -> lock("h1").call(_ -> {}, () -> {
                    Thread.ofVirtual().start(urgent);
                    try {
                        return ended.await(1, TimeUnit.MINUTES);
                    } finally {
                        ended.countDown();
                    }
                }))
                .hasMessageContaining("must free disk space");

        assertThat(urgent.get(30, TimeUnit.SECONDS)).isZero();
        assertThat(lock("h1").call(_ -> {}, () -> "resumed")).isEqualTo("resumed");
    }

    private ClusterLock lock(String server) {
        return new ClusterLock(store, "backup", server);
    }
}
