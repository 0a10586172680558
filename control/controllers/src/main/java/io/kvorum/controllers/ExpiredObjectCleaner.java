package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.reconcile.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * Deletes objects of one kind when they expire, unless an object has changed since it was read. Thread-safe.
 *
 * @param end returns an object's expiry time; empty if the object does not expire
 */
public record ExpiredObjectCleaner<T extends HasMetadata>(
        ControllerContext context,
        Informer<T> objects,
        Class<T> kind,
        Function<T, Optional<Instant>> end,
        ObjectApi.Dependents dependents) {
    /** Deletes the object if it has expired, or else requeues it. */
    public Result reconcile(ObjectKey key) {
        Optional<Instant> due = objects.find(key)
                .filter(object -> object.getMetadata().getDeletionTimestamp() == null)
                .flatMap(end);
        if (due.isEmpty()) {
            return Result.done();
        }
        Duration left = Duration.between(context.clock().instant(), due.get());
        if (left.isPositive()) {
            return Result.again(left);
        }
        context.api()
                .find(kind, key)
                .filter(live -> end.apply(live).equals(due))
                .ifPresent(live -> context.api().delete(live, dependents));
        return Result.done();
    }
}
