package io.kvorum.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FailedPodBackoffTest {
    private final AtomicLong nanos = new AtomicLong();
    private final FailedPodBackoff backoff = new FailedPodBackoff(FailedPodBackoff.USUAL_LIMIT, nanos::get);

    @Test
    void backoffDoublesPerNodeUntilTheDaemonSetChanges() {
        assertThat(backoff.acquire(set(1), "a")).isZero();
        assertThat(backoff.acquire(set(1), "a")).hasSeconds(1);
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(backoff.acquire(set(1), "a")).isZero();
        assertThat(backoff.acquire(set(1), "a")).hasSeconds(2);
        assertThat(backoff.acquire(set(1), "b")).isZero();
        assertThat(backoff.acquire(set(2), "a")).isZero();
    }

    private static DaemonSet set(long generation) {
        return new DaemonSetBuilder()
                .withNewMetadata()
                .withName("agent")
                .withUid("u")
                .withGeneration(generation)
                .endMetadata()
                .build();
    }
}
