package io.kvorum.client.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.task.Backoff;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WorkQueueTest {
    private static final Duration NOW = Duration.ZERO;
    private static final Duration SOON = Duration.ofSeconds(10);

    private final WorkQueue<String> queue = new WorkQueue<>(new Backoff(Duration.ofMillis(5), Duration.ofSeconds(1)));

    @Test
    void keyAddedTwiceIsProcessedOnce() throws Exception {
        queue.add("a");
        queue.add("b");
        queue.add("a");
        assertThat(queue.take(NOW)).contains("a");
        assertThat(queue.take(NOW)).contains("b");
        assertThat(queue.take(NOW)).isEmpty();
    }

    @Test
    void keyAddedDuringProcessingIsRequeued() throws Exception {
        queue.add("a");
        queue.take(NOW);
        queue.add("a");
        assertThat(queue.take(NOW)).isEmpty();
        queue.done("a");
        assertThat(queue.take(NOW)).contains("a");
    }

    @Test
    void skippedTimeShortensPendingDelaysButNotLaterOnes() throws Exception {
        queue.addAfter("due", Duration.ofHours(1));
        queue.addAfter("pending", Duration.ofHours(3));

        queue.skipTime(Duration.ofHours(2));
        queue.addAfter("later", Duration.ofHours(1));

        assertThat(queue.take(NOW)).contains("due");
        assertThat(queue.take(NOW)).isEmpty();
    }

    @Test
    void keyThatIsProcessedWhileTimeIsSkippedIsRequeued() throws Exception {
        queue.add("a");
        queue.take(NOW);

        queue.skipTime(Duration.ofHours(1));
        queue.done("a");

        assertThat(queue.take(NOW)).contains("a");
    }

    @Test
    void shortestDelayApplies() throws Exception {
        queue.addAfter("a", Duration.ofHours(1));
        queue.addAfter("a", Duration.ofMillis(20));
        queue.addAfter("a", Duration.ofHours(2));
        assertThat(queue.take(SOON)).contains("a");
        queue.done("a");
        assertThat(queue.take(Duration.ofMillis(30))).isEmpty();
    }

    @Test
    void backoffGrowsWithEachFailureUntilReset() {
        Backoff backoff = Backoff.CONTROLLER;
        assertThat(backoff.after(1)).isEqualTo(Duration.ofMillis(5));
        assertThat(backoff.after(4)).isEqualTo(Duration.ofMillis(40));
        assertThat(backoff.after(1000)).isEqualTo(Duration.ofSeconds(1000));
        assertThat(queue.addFailed("a")).isEqualTo(1);
        assertThat(queue.addFailed("a")).isEqualTo(2);
        queue.forgetFailures("a");
        assertThat(queue.addFailed("a")).isEqualTo(1);
    }

    @Test
    void aClosedQueueWakesItsWaiter() throws Exception {
        Thread closer = Thread.ofVirtual().start(queue::close);
        assertThat(queue.take(SOON)).isEqualTo(Optional.empty());
        closer.join();
        assertThat(queue.isClosed()).isTrue();
    }
}
