package io.kvorum.kubelet.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Taint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeFitTest {
    private final PodBuilder pod = new PodBuilder()
            .withNewMetadata()
            .withName("p")
            .endMetadata()
            .withNewSpec()
            .addNewContainer()
            .withName("c")
            .endContainer()
            .endSpec();
    private final NodeBuilder node = new NodeBuilder()
            .withNewMetadata()
            .withName("n")
            .endMetadata()
            .withNewSpec()
            .endSpec()
            .withNewStatus()
            .addToAllocatable("pods", new Quantity("2"))
            .endStatus();

    private Optional<String> reason(long otherPods) {
        return new NodeFit(pod.build(), node.build(), new PodDemand(Map.of("pods", otherPods), List.of()))
                .rejection()
                .map(Rejection::reason);
    }

    private void addCondition(String type) {
        node.editStatus()
                .addNewCondition()
                .withType(type)
                .withStatus("True")
                .endCondition()
                .endStatus();
    }

    @Test
    void onAFullNodeACriticalPodPreemptsThePodOfTheLowestClass() {
        assertThat(reason(1)).isEmpty();
        assertThat(reason(2)).contains("OutOfpods");
        Pod burstable = new PodBuilder(pod.build())
                .withNewStatus()
                .withQosClass("Burstable")
                .endStatus()
                .build();
        Pod bestEffort = pod.build();
        List<Pod> admitted = List.of(bestEffort, burstable);
        PodDemand used = PodDemand.sum(admitted.stream().map(PodDemand::of).toList());
        pod.editSpec().withPriority(1).endSpec();
        assertThat(Preemption.victims(pod.build(), node.build(), used, admitted))
                .isEmpty();
        pod.editSpec().withPriority(2_000_000_000).endSpec();
        assertThat(Preemption.victims(pod.build(), node.build(), used, admitted))
                .containsExactly(bestEffort);
    }

    @Test
    void memoryPressureCanBeToleratedButDiskPressureCannot() {
        addCondition("MemoryPressure");
        assertThat(reason(0)).contains("Evicted");
        pod.editSpec().addNewToleration().withOperator("Exists").endToleration().endSpec();
        assertThat(reason(0)).isEmpty();
        addCondition("DiskPressure");
        assertThat(reason(0)).contains("Evicted");
    }

    @Test
    void onlyNoExecuteTaintsCauseAPodToBeRejected() {
        node.editSpec().addToTaints(new Taint("NoSchedule", "a", null, null)).endSpec();
        assertThat(reason(0)).isEmpty();
        node.editSpec().addToTaints(new Taint("NoExecute", "a", null, null)).endSpec();
        assertThat(reason(0)).contains("TaintToleration");
    }
}
