package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops all pods in priority order when the host shuts down. Used once, by one thread. */
final class PodShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(PodShutdown.class);
    /** The extra time of each period, for a slow runtime to deliver signals and kill containers. */
    private static final Duration KILL_TIME = Duration.ofSeconds(15);

    /** The time for the sandboxes that are still stopping after the last container. */
    private static final Duration SANDBOX_TIME = Duration.ofSeconds(30);

    /** The progress of one pod. */
    record Stopping(CountDownLatch containers, CountDownLatch sandbox) {}

    interface Stopper {
        Stopping stop(Pod pod, Duration grace, boolean failsPod);
    }

    private final ShutdownOrder order;
    private final Stopper stopper;
    private final List<Stopping> stopping = new ArrayList<>();

    PodShutdown(ShutdownOrder order, Stopper stopper) {
        this.order = order;
        this.stopper = stopper;
    }

    /**
     * Stops the pods phase by phase. Each phase waits only for its containers, because removing a pod's network can take longer than
     * stopping its containers.
     */
    void run(List<Pod> pods) throws InterruptedException {
        for (ShutdownOrder.Period period : order.of(pods)) {
            long timeLeft = period.time().toNanos();
            long deadline = System.nanoTime() + timeLeft + KILL_TIME.toNanos();
            int phasesLeft = period.phases().size();
            for (List<Pod> phase : period.phases()) {
                // Time that a phase does not use goes to the later ones, and an overrun does not shorten them.
                long grace = timeLeft / phasesLeft--;
                long start = System.nanoTime();
                timeLeft -= grace;
                await(stop(phase, Duration.ofNanos(grace)), Stopping::containers, deadline - timeLeft);
                timeLeft += Math.max(0, grace - (System.nanoTime() - start));
            }
        }
        LOG.atInfo().log("waiting for pod sandboxes to stop");
        await(stopping, Stopping::sandbox, System.nanoTime() + SANDBOX_TIME.toNanos());
    }

    private List<Stopping> stop(List<Pod> pods, Duration grace) {
        LOG.atInfo()
                .addKeyValue("pods", pods.size())
                .addKeyValue("graceMillis", grace.toMillis())
                .log("stopping pods for node shutdown");
        List<Stopping> phase = pods.stream()
                .map(pod -> stopper.stop(pod, grace, order.fails(pod)))
                .toList();
        stopping.addAll(phase);
        return phase;
    }

    private static void await(List<Stopping> pods, Function<Stopping, CountDownLatch> step, long deadline)
            throws InterruptedException {
        for (Stopping pod : pods) {
            var _ = step.apply(pod).await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }
}
