package io.kvorum.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.kubelet.pod.state.ObservedSandbox;
import io.kvorum.kubelet.pod.state.PodObservation;
import java.util.ArrayDeque;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ObservationCacheTest {
    private final Queue<PodObservation> runtime = new ArrayDeque<>();
    private final ObservationCache cache = new ObservationCache(_ -> runtime.remove());

    @Test
    void theRuntimeIsReadAgainOnlyAfterAnInvalidation() {
        runtime.addAll(List.of(sandbox(true), sandbox(false)));
        assertThat(cache.current()).isEqualTo(sandbox(true));
        assertThat(cache.current()).isEqualTo(sandbox(true));
        assertThat(cache.showsExitOf("a")).isFalse();

        cache.invalidate();

        assertThat(cache.current()).isEqualTo(sandbox(false));
        assertThat(cache.showsExitOf("a")).isTrue();
        assertThat(cache.showsExitOf("not yet observed")).isFalse();
    }

    @Test
    void aFailedReadIsRepeated() {
        assertThatThrownBy(cache::current).isInstanceOf(NoSuchElementException.class);
        runtime.add(sandbox(true));

        assertThat(cache.current()).isEqualTo(sandbox(true));
    }

    private static PodObservation sandbox(boolean isReady) {
        return new PodObservation(List.of(new ObservedSandbox("a", 0, isReady, List.of())), List.of());
    }
}
