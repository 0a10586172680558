package io.kvorum.controllers;

import io.kvorum.client.reconcile.WorkQueue;
import java.util.function.BiConsumer;

/** A controller. It is created before the informers start, started after they have synced, and closed once. */
public interface Controller extends AutoCloseable {
    /** Passes each work queue to the receiver, with its name for metrics. */
    void forEachQueue(BiConsumer<String, WorkQueue<?>> receiver);

    void start();

    /** Stops the workers without waiting for them. Call {@link #close} afterwards. */
    default void cancel() {}

    @Override
    void close();
}
