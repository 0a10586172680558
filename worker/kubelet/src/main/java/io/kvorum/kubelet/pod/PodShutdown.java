package io.kvorum.kubelet.pod;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.PodSandboxState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops all pods in priority order when the host shuts down. Used once, by one thread. */
final class PodShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(PodShutdown.class);
    /** The extra time of each period, for a slow runtime to deliver signals, kill containers and stop sandboxes. */
    private static final Duration KILL_TIME = Duration.ofSeconds(15);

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
            long timeLeft = period.time().toNanos();
            long deadline = System.nanoTime() + timeLeft + KILL_TIME.toNanos();
            int phasesLeft = period.phases().size();
            for (List<Pod> phase : period.phases()) {
                // Time that a phase does not use goes to the later ones, and an overrun takes none of theirs.
                long grace = timeLeft / phasesLeft--;
                long start = System.nanoTime();
                timeLeft -= grace;
                await(stop(phase, Duration.ofNanos(grace)), deadline - timeLeft);
                timeLeft += Math.max(0, grace - (System.nanoTime() - start));
            }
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

    private static void await(List<CountDownLatch> latches, long deadline) throws InterruptedException {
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
