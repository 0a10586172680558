package io.kvorum.kubelet.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RootCaCacheTest {
    private final List<String> reads = new ArrayList<>();
    private long nanos;

    private final RootCaCache cache = new RootCaCache(
            namespace -> {
                reads.add(namespace);
                return namespace.equals("new") ? Optional.empty() : Optional.of(new ConfigMap());
            },
            () -> nanos);

    @Test
    void aNamespaceIsReadOnceInThirtySeconds() {
        List.of("a", "b", "a")
                .forEach(namespace -> assertThat(cache.find(namespace)).isPresent());
        nanos += Duration.ofSeconds(30).toNanos();
        assertThat(cache.find("a")).isPresent();

        assertThat(reads).containsExactly("a", "b", "a");
    }

    @Test
    void aMissingConfigMapIsReadAgainAtOnce() {
        assertThat(cache.find("new")).isEmpty();
        assertThat(cache.find("new")).isEmpty();

        assertThat(reads).hasSize(2);
    }
}
