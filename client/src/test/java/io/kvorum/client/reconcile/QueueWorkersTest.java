package io.kvorum.client.reconcile;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.task.Backoff;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class QueueWorkersTest {
    private final WorkQueue<String> queue = new WorkQueue<>(Backoff.CONTROLLER);
    private final List<String> attempts = new CopyOnWriteArrayList<>();

    @Test
    void aKeyWhoseReconcilerThrowsAnErrorIsRetried() {
        try (var workers = new QueueWorkers<>("test", 1, queue, key -> {
            attempts.add(key);
            if (attempts.size() == 1) {
                throw new StackOverflowError();
            }
            return Result.done();
        })) {
            workers.start();
            queue.add("a");

            eventually(() -> assertThat(attempts).containsExactly("a", "a"));
        }
    }

    @Test
    void anInterruptedWorkerContinues() throws Exception {
        var thread = new CompletableFuture<Thread>();
        try (var workers = new QueueWorkers<>("test", 1, queue, key -> {
            thread.complete(Thread.currentThread());
            attempts.add(key);
            return Result.done();
        })) {
            workers.start();
            queue.add("a");
            thread.get(1, TimeUnit.MINUTES).interrupt();
            queue.add("b");

            eventually(() -> assertThat(attempts).containsExactly("a", "b"));
        }
    }
}
