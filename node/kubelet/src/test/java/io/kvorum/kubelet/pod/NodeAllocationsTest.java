package io.kvorum.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kubelet.admission.PodDemand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeAllocationsTest {
    private final NodeAllocations node = new NodeAllocations(2000, 1000);
    private final List<String> woken = new ArrayList<>();

    private void arrive(String uid, long cpuMilli) {
        node.enqueue(uid, () -> woken.add(uid));
        node.add(uid, new PodDemand(Map.of("cpu", cpuMilli), List.of()));
    }

    @Test
    void noPodIsAdmittedBeforeTheRunningOnesAreCounted() {
        arrive("new", 100);
        assertThat(node.isNext("new")).isFalse();
        node.add("running", new PodDemand(Map.of("cpu", 1950L), List.of()));
        node.allCounted();
        assertThat(node.isNext("new")).isTrue();
        assertThat(node.usedByOthers("new").request("cpu")).isEqualTo(1950);
    }

    @Test
    void podsAreAdmittedInOrderAndOnlyAdmittedOnesCount() {
        node.allCounted();
        arrive("rejected", 9000);
        arrive("admitted", 100);
        arrive("last", 200);
        assertThat(node.isNext("admitted")).isFalse();
        assertThat(node.usedByOthers("rejected").request("cpu")).isZero();
        node.release("rejected");
        node.dequeue("admitted");
        assertThat(woken).containsExactly("admitted", "last");
        assertThat(node.usedByOthers("last").request("cpu")).isEqualTo(100);
    }
}
