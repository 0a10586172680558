package io.kvorum.client.reconcile;

import io.kvorum.client.ObjectKey;

/**
 * Moves the actual state of one object towards its desired state. Never called concurrently for the same key; an exception causes a
 * retry with backoff.
 */
@FunctionalInterface
public interface Reconciler {
    Result reconcile(ObjectKey key);
}
