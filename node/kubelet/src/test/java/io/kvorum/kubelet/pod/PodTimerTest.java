package io.kvorum.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.kvorum.kubelet.meter.KubeletMeters;
import io.kvorum.kubelet.meter.RuntimeCallMeters;
import java.util.List;
import org.junit.jupiter.api.Test;

class PodTimerTest {
    private final KubeletMeters meters = KubeletMeters.create(new RuntimeCallMeters());
    private final PodTimer timer = new PodTimer(meters);

    @Test
    void onlyTheFirstStartOfAPodIsCounted() {
        assertThat(startsAfter("Pending", "Pending", "Running", "Running", "Pending", "Running"))
                .isEqualTo(1);
    }

    @Test
    void anAdoptedPodIsNotCountedAsAStart() {
        assertThat(startsAfter("Running", "Running")).isZero();
    }

    @Test
    void syncsAreLabelledByTheirCause() {
        Pod first = new Pod();
        List.of(first, first, new Pod()).forEach(pod -> timer.synced(pod, System.nanoTime()));

        assertThat(meters.podSyncs().series())
                .extracting(series -> series.labels().get("operation_type"))
                .containsExactly("create", "sync", "update");
    }

    private long startsAfter(String... phases) {
        List.of(phases)
                .forEach(phase ->
                        timer.reported(new PodStatusBuilder().withPhase(phase).build()));
        return meters.podStarts().series().getFirst().count();
    }
}
