package io.kvorum.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.kubelet.config.ShutdownSettings;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PodShutdownTest {
    private final BlockingQueue<PodShutdown.Stopping> started = new LinkedBlockingQueue<>();

    private static Pod pod(int priority) {
        return new PodBuilder()
                .withNewMetadata()
                .endMetadata()
                .withNewSpec()
                .withPriority(priority)
                .withRestartPolicy("Always")
                .endSpec()
                .build();
    }

    private PodShutdown.Stopping next() throws InterruptedException {
        PodShutdown.Stopping next = started.poll(10, TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    @Test
    void podsOfTheNextPriorityStopWhileSandboxesOfThePreviousPriorityAreStillStopping() throws Exception {
        PodShutdown shutdown = new PodShutdown(new ShutdownOrder(ShutdownSettings.DEFAULT), (_, _, _) -> {
            var stopping = new PodShutdown.Stopping(new CountDownLatch(1), new CountDownLatch(1));
            started.add(stopping);
            return stopping;
        });
        FutureTask<Boolean> run = new FutureTask<>(() -> {
            shutdown.run(List.of(pod(0), pod(100)));
            return true;
        });
        Thread.startVirtualThread(run);

        PodShutdown.Stopping low = next();
        assertThat(started).isEmpty();
        low.containers().countDown();
        PodShutdown.Stopping high = next();
        high.containers().countDown();
        high.sandbox().countDown();
        assertThat(run).isNotDone();
        low.sandbox().countDown();

        assertThat(run.get(10, TimeUnit.SECONDS)).isTrue();
    }
}
