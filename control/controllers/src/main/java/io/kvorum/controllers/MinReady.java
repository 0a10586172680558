package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** A workload's {@code minReadySeconds}, applied at one instant. Immutable. */
public record MinReady(Duration minimum, Instant now) {
    public static MinReady of(@Nullable Integer seconds, InstantSource clock) {
        return new MinReady(Duration.ofSeconds(OptionalFields.or(seconds, 0)), clock.instant());
    }

    public boolean isAvailable(Pod pod) {
        return PodState.isAvailable(pod, minimum, now);
    }

    /** Requests another reconciliation for the time when the next ready pod becomes available. */
    public Result nextChange(Collection<Pod> pods) {
        return pods.stream()
                .filter(pod -> !isAvailable(pod))
                .flatMap(pod -> PodState.readySince(pod).stream())
                .min(Instant::compareTo)
                .map(since -> Result.again(Duration.between(now, since.plus(minimum))))
                .orElse(Result.done());
    }
}
