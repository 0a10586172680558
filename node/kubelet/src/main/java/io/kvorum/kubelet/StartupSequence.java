package io.kvorum.kubelet;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.informer.Informers;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.BackgroundTask.Step;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;

/**
 * Runs the startup steps of a component in order, as one task that the node needs for pods. A step that fails is retried, and a step that
 * has succeeded never runs again. One owner adds the steps, then starts and closes the sequence.
 */
final class StartupSequence implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration LIST_TIMEOUT = Duration.ofSeconds(30);

    private final Deque<Callable<Boolean>> remaining = new ArrayDeque<>();
    private final BackgroundTask task;

    StartupSequence(String name) {
        this.task = BackgroundTask.named(name)
                .every(POLL_INTERVAL)
                .expecting(KubernetesClientException.class)
                .backoff(POLL_INTERVAL, Duration.ofSeconds(1))
                .neededForPods()
                .build(this::run);
    }

    StartupSequence then(Step step) {
        return until(() -> {
            step.run();
            return true;
        });
    }

    /** Adds a step that is repeated until it returns true. */
    StartupSequence until(Callable<Boolean> step) {
        remaining.add(step);
        return this;
    }

    /** Adds a wait for another task. It has no deadline, because that task reports its own health. */
    StartupSequence await(Step wait) {
        return until(() -> {
            task.progressed();
            return task.idle(() -> {
                wait.run();
                return true;
            });
        });
    }

    /** Adds a step that starts the informers and waits for their initial lists. */
    StartupSequence list(Informers informers) {
        return then(() -> {
            if (!informers.start(LIST_TIMEOUT)) {
                throw new KubernetesClientException("timed out waiting for the initial lists from the API server");
            }
        });
    }

    void start() {
        task.start();
    }

    private void run() throws Exception {
        while (!remaining.isEmpty() && !task.isClosed()) {
            if (!remaining.element().call()) {
                return;
            }
            remaining.remove();
            task.progressed();
        }
        task.cancel();
    }

    @Override
    public void close() {
        task.close();
    }
}
