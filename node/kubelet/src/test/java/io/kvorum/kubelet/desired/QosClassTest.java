package io.kvorum.kubelet.desired;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import org.junit.jupiter.api.Test;

class QosClassTest {
    private static final long GI = 1L << 30;
    private static final Pod PLAIN = new PodBuilder()
            .withNewSpec()
            .addNewContainer()
            .endContainer()
            .endSpec()
            .build();

    @Test
    void nodeCriticalPodsAreKilledLast() {
        Pod critical = new PodBuilder(PLAIN)
                .editSpec()
                .withPriorityClassName("system-node-critical")
                .endSpec()
                .build();

        assertThat(QosClass.oomScoreAdjustment(PLAIN, 0, GI)).isEqualTo(1000);
        assertThat(QosClass.oomScoreAdjustment(critical, 0, GI)).isEqualTo(-997);
    }

    @Test
    void podKeepsItsInitialQosClass() {
        Pod made = new PodBuilder(PLAIN)
                .withNewStatus()
                .withQosClass("Burstable")
                .endStatus()
                .build();

        assertThat(QosClass.of(PLAIN)).isEqualTo(QosClass.BEST_EFFORT);
        assertThat(QosClass.of(made)).isEqualTo(QosClass.BURSTABLE);
    }
}
