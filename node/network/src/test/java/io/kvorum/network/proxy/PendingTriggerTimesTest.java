package io.kvorum.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class PendingTriggerTimesTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private final PendingTriggerTimes pending = new PendingTriggerTimes(START);

    @Test
    void onlyNewAndValidTimesAfterTheStartAreKept() {
        Instant later = START.plusSeconds(5);
        pending.changed(null, slice(START.minusSeconds(1)));
        pending.changed(null, slice("yesterday"));
        pending.changed(null, slice(later));
        pending.changed(slice(later), slice(later));
        pending.changed(slice(later), null);

        assertThat(pending.all()).containsExactly(later);
    }

    @Test
    void aChangeDuringASyncWaitsForTheNextOne() {
        pending.changed(null, slice(START.plusSeconds(1)));
        int synced = pending.all().size();
        pending.changed(null, slice(START.plusSeconds(2)));

        pending.removeOldest(synced);

        assertThat(pending.all()).containsExactly(START.plusSeconds(2));
    }

    private static EndpointSlice slice(Object time) {
        return new EndpointSliceBuilder()
                .withNewMetadata()
                .addToAnnotations(PendingTriggerTimes.ANNOTATION, time.toString())
                .endMetadata()
                .build();
    }
}
