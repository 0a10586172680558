package io.kvorum.kubelet.pod;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.PodSandboxState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops all pods in priority order when the host shuts down. Used once, by one thread. */
final class PodShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(PodShutdown.class);
    /** For the runtime to kill what did not exit in time, and to stop the sandboxes. */
    private static final Duration KILL_TIME = Duration.ofSeconds(5);

    private final ShutdownOrder order;
    private final Map<String, PodLife> livesByUid;
    private final CriClient cri;

    PodShutdown(ShutdownOrder order, Map<String, PodLife> livesByUid, CriClient cri) {
        this.order = order;
        this.livesByUid = livesByUid;
        this.cri = cri;
    }

    void run() throws InterruptedException {
        for (ShutdownOrder.Period period :
                order.of(livesByUid.values().stream().map(PodLife::pod).toList())) {
            long end = System.nanoTime() + period.time().toNanos();
            List<CountDownLatch> stopping = new ArrayList<>();
            int phasesLeft = period.phases().size();
            for (List<Pod> phase : period.phases()) {
                // Time that a phase does not use goes to the later ones.
                Duration grace = Duration.ofNanos(Math.max(0, end - System.nanoTime()) / phasesLeft--);
                List<CountDownLatch> stopped = stop(phase, grace);
                await(stopped, grace);
                stopping.addAll(stopped);
            }
            await(stopping, KILL_TIME);
        }
        killRemaining();
    }

    private List<CountDownLatch> stop(List<Pod> pods, Duration grace) {
        LOG.atInfo()
                .addKeyValue("pods", pods.size())
                .addKeyValue("graceMillis", grace.toMillis())
                .log("stopping pods for node shutdown");
        return pods.stream()
                .map(pod -> requireNonNull(livesByUid.get(pod.getMetadata().getUid()))
                        .shutDown(grace, order.fails(pod)))
                .toList();
    }

    private static void await(List<CountDownLatch> latches, Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        for (CountDownLatch latch : latches) {
            var _ = latch.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    /** Covers pods that the kubelet does not know yet. systemd would wait 90 s for any shim that is left. */
    private void killRemaining() {
        try {
            cri.listPodSandboxes(Map.of()).stream()
                    .filter(sandbox -> sandbox.getState() == PodSandboxState.SANDBOX_READY)
                    .forEach(sandbox -> cri.stopPodSandbox(sandbox.getId()));
        } catch (CriException failure) {
            LOG.atWarn().addKeyValue("why", failure.getMessage()).log("failed to stop the remaining pods");
        }
    }
}
