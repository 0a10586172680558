package io.kvorum.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;
import org.junit.jupiter.api.Test;

class SyncCacheTest {
    private final SyncCache<String, Integer> cache = new SyncCache<>();
    private int computations;

    private int sync(Object... inputs) {
        cache.startSync();
        return cache.get("web", List.of(inputs), () -> ++computations);
    }

    @Test
    void aResultIsReusedUntilAnInputIsReplacedAddedOrRemoved() {
        var service = new Service();
        var slice = new EndpointSlice();

        assertThat(List.of(sync(service, slice), sync(service, slice), sync(service, slice)))
                .containsOnly(1);
        assertThat(sync(service, new EndpointSlice())).isEqualTo(2);
        assertThat(sync(service)).isEqualTo(3);
        assertThat(sync(service, slice)).isEqualTo(4);
    }

    @Test
    void anEntryThatASyncDoesNotUseIsDropped() {
        sync();
        cache.startSync();

        assertThat(sync()).isEqualTo(2);
    }
}
