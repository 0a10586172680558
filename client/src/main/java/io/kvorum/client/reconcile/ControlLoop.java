package io.kvorum.client.reconcile;

import io.kvorum.client.ObjectKey;
import io.kvorum.model.task.Backoff;
import java.time.Duration;

/**
 * Runs workers on virtual threads that pass keys from a work queue to a reconciler. Call {@code start} and {@code close} once each;
 * {@link #enqueue} is thread-safe.
 */
public final class ControlLoop implements AutoCloseable {
    private final String name;
    private final WorkQueue<ObjectKey> queue = new WorkQueue<>(Backoff.CONTROLLER);
    private final QueueWorkers<ObjectKey> workers;

    public ControlLoop(String name, int workers, Reconciler reconciler) {
        this.name = name;
        this.workers = new QueueWorkers<>(name, workers, queue, reconciler::reconcile);
    }

    public String name() {
        return name;
    }

    /** Returns the queue, for its metrics. */
    public WorkQueue<?> queue() {
        return queue;
    }

    public void enqueue(ObjectKey key) {
        queue.add(key);
    }

    public void enqueueAfter(ObjectKey key, Duration delay) {
        queue.addAfter(key, delay);
    }

    public void start() {
        workers.start();
    }

    /** Stops the workers without waiting for them, for a caller that closes many loops. */
    public void cancel() {
        workers.cancel();
    }

    @Override
    public void close() {
        workers.close();
    }
}
