package io.kvorum.cri;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cri.CallCounts.Count;
import org.junit.jupiter.api.Test;

class CallCountsTest {
    @Test
    void callsAreCountedByUpstreamsOperationNames() {
        CallCounts counts = new CallCounts();
        counts.add("RunPodSandbox", false);
        counts.add("ListContainers", false);
        counts.add("RunPodSandbox", true);

        assertThat(counts.all()).containsExactly(new Count("list_containers", 1, 0), new Count("run_podsandbox", 2, 1));
    }
}
