package io.kvorum.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kubelet.TaskFixture;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.meter.KubeletMeters;
import io.kvorum.kubelet.meter.RuntimeCallMeters;
import io.kvorum.model.task.TaskHealth;
import io.kvorum.model.task.TaskRegistry;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class RuntimeRelistTest {
    private static final PodRef POD = new PodRef("shop", "till", "1");

    @Test
    void anExceptionIsReportedAndNoChangeIsLost() {
        var _ = TaskRegistry.install();
        var isBroken = new AtomicBoolean(true);
        List<PodRef> woken = new CopyOnWriteArrayList<>();
        SortedMap<PodRef, String> pods = new TreeMap<>(Comparator.comparing(PodRef::uid));
        pods.put(POD, "exited");
        RuntimeRelist.Listener listener = (_, changed) -> {
            if (isBroken.get()) {
                throw new IllegalStateException("injected");
            }
            woken.addAll(changed);
        };
        try (var relist = new RuntimeRelist(() -> pods, listener, KubeletMeters.create(new RuntimeCallMeters()))) {
            relist.start();

            assertThat(TaskFixture.awaitState("runtime-relist", TaskHealth.State.FAILED)
                            .isNeededForPods())
                    .isTrue();

            isBroken.set(false);
            TaskFixture.awaitState("runtime-relist", TaskHealth.State.HEALTHY);
            assertThat(woken).containsExactly(POD);
        }
    }
}
