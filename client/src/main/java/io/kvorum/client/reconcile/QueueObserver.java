package io.kvorum.client.reconcile;

/** Receives the events of one {@link WorkQueue}, for metrics. Called with the queue's lock held, so it must not block. */
public interface QueueObserver {
    QueueObserver NONE = new QueueObserver() {};

    /** A key that was not waiting has been added. */
    default void added() {}

    /** A key has been scheduled for later, after a failure or a requested delay. */
    default void retried() {}

    default void taken(long waitedNanos) {}

    default void processed(long tookNanos) {}

    default void closed() {}
}
