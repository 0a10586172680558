package io.kvorum.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.config.EvictionSettings;
import io.kvorum.kubelet.config.Signal;
import io.kvorum.kubelet.eviction.Pressure.Shortage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a node back what it is short of: unused images go first, then one pod after the other, each only when the one before
 * has ended. One thread.
 */
public final class NodeRelief {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRelief.class);
    /** How long an evicted pod is waited for before the next one goes. */
    private static final Duration LONGEST_END = Duration.ofSeconds(30);
    /** Who holds less than this on the disk is no help in going. */
    private static final long WORTHWHILE_BYTES = 1 << 20;

    private final EvictionSettings settings;
    private final Parts parts;
    private Optional<Leaving> leaving = Optional.empty();
    private boolean isHelplessTold;

    /** A pod that was evicted and is on its way out. */
    private record Leaving(String uid, Instant until) {}

    /**
     * What relief is made of.
     *
     * @param images removes all images that nobody uses
     * @param pods those of this node that the API knows, without mirrors
     * @param usage what pods use of something
     * @param news gets events of the node by reason and message
     */
    public record Parts(
            Supplier<Pressure> pressure,
            Runnable images,
            Supplier<List<Pod>> pods,
            Usage usage,
            PodEvictor evictor,
            News news) {}

    /** Measures pods. */
    @FunctionalInterface
    public interface Usage {
        List<PodUsage> of(Signal signal, List<Pod> pods);
    }

    /** Takes warnings about the node. */
    @FunctionalInterface
    public interface News {
        void warn(String reason, String message);
    }

    public NodeRelief(EvictionSettings settings, Parts parts) {
        this.settings = settings;
        this.parts = parts;
    }

    /** One step; to be called again and again. */
    public void step(Instant now) {
        Optional<Shortage> worst = worst();
        if (worst.isEmpty()) {
            isHelplessTold = false;
            return;
        }
        if (isWaiting(now)) {
            return;
        }
        String resource = worst.get().signal().resource();
        parts.news().warn("EvictionThresholdMet", "Attempting to reclaim " + resource);
        if (worst.get().signal().condition() == Signal.Condition.DISK) {
            parts.images().run();
            worst = worst();
        }
        worst.ifPresent(shortage -> evictOne(shortage, now));
    }

    /** Processes are left to people: the runtime does not tell whose they are. */
    private Optional<Shortage> worst() {
        return parts.pressure().get().due().stream()
                .filter(shortage -> shortage.signal() != Signal.PIDS)
                .findFirst();
    }

    private boolean isWaiting(Instant now) {
        boolean goesOn = leaving.filter(pod -> now.isBefore(pod.until()))
                .filter(pod -> parts.pods().get().stream().anyMatch(each -> isEnding(each, pod.uid())))
                .isPresent();
        if (!goesOn) {
            leaving = Optional.empty();
        }
        return goesOn;
    }

    private static boolean isEnding(Pod pod, String uid) {
        return pod.getMetadata().getUid().equals(uid)
                && (pod.getStatus() == null
                        || !"Failed".equals(pod.getStatus().getPhase())
                        || pod.getStatus().getContainerStatuses().stream()
                                .anyMatch(status -> status.getState() != null
                                        && status.getState().getRunning() != null));
    }

    private void evictOne(Shortage shortage, Instant now) {
        List<Pod> pods =
                parts.pods().get().stream().filter(PodUsage::isEvictable).toList();
        List<PodUsage> order = parts.usage().of(shortage.signal(), pods).stream()
                .filter(usage -> helps(shortage.signal(), usage))
                .sorted(PodUsage.FIRST_TO_GO)
                .toList();
        for (PodUsage usage : order) {
            Pod pod = usage.pod();
            String message = message(shortage, usage);
            if (parts.evictor().evict(pod, grace(shortage, pod), message)) {
                leaving = Optional.of(new Leaving(pod.getMetadata().getUid(), now.plus(LONGEST_END)));
                LOG.atWarn()
                        .addKeyValue(
                                "pod",
                                pod.getMetadata().getNamespace() + "/"
                                        + pod.getMetadata().getName())
                        .addKeyValue("why", message)
                        .log("evicted a pod");
                return;
            }
        }
        if (!isHelplessTold) {
            isHelplessTold = true;
            LOG.atWarn()
                    .addKeyValue("resource", shortage.signal().resource())
                    .log("the node is under resource pressure, but no pod can be evicted to relieve it");
        }
    }

    private static boolean helps(Signal signal, PodUsage usage) {
        return !signal.isInBytes() || signal == Signal.MEMORY || usage.used() >= WORTHWHILE_BYTES;
    }

    /** None where it cannot wait. */
    private Duration grace(Shortage shortage, Pod pod) {
        if (shortage.threshold().grace().isEmpty()) {
            return Duration.ZERO;
        }
        Duration own = Duration.ofSeconds(Optional.ofNullable(pod.getSpec().getTerminationGracePeriodSeconds())
                .orElse(30L));
        return own.compareTo(settings.longestGrace()) < 0 ? own : settings.longestGrace();
    }

    private static String message(Shortage shortage, PodUsage usage) {
        Signal signal = shortage.signal();
        long capacity = shortage.level().capacity();
        return "The node was low on resource: %s. Threshold quantity: %s, available: %s. The pod was using %s, its request is %s."
                .formatted(
                        signal.resource(),
                        text(signal, shortage.threshold().least().in(capacity)),
                        text(signal, shortage.level().available()),
                        text(signal, usage.used()),
                        text(signal, usage.requested()));
    }

    private static String text(Signal signal, long amount) {
        return signal.isInBytes() && amount >= 1024 ? (amount >> 10) + "Ki" : Long.toString(amount);
    }
}
