package io.kvorum.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.config.EvictionSettings;
import io.kvorum.kubelet.config.EvictionSignal;
import io.kvorum.kubelet.eviction.Pressure.Shortage;
import io.kvorum.kubelet.meter.Counters;
import io.kvorum.kubelet.pod.state.PodPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Node-pressure eviction: removes unused images first, then evicts pods one at a time, each after the previous one has terminated. Not
 * thread-safe.
 */
public final class NodePressureEviction {
    private static final Logger LOG = LoggerFactory.getLogger(NodePressureEviction.class);
    /** The maximum wait for an evicted pod before the next eviction. */
    private static final Duration LONGEST_END = Duration.ofSeconds(30);
    /** Evicting a pod that uses less disk space than this does not help. */
    private static final long WORTHWHILE_BYTES = 1 << 20;

    private final EvictionSettings settings;
    private final Parts parts;
    private Optional<Leaving> leaving = Optional.empty();
    private String lastEvicted = "";
    private boolean isHelplessTold;

    /** An evicted pod that is terminating. */
    private record Leaving(String uid, Instant until) {}

    /**
     * The dependencies of eviction.
     *
     * @param images removes all unused images
     * @param pods this node's pods from the API server, without mirror pods
     * @param usage measures the pods' usage of a resource
     * @param news records node events by reason and message
     * @param evictions counts evicted pods by signal
     * @param onEviction receives the pod and the resource
     */
    public record Parts(
            Supplier<Pressure> pressure,
            Runnable images,
            Supplier<List<Pod>> pods,
            Usage usage,
            PodEvictor evictor,
            News news,
            Counters evictions,
            BiConsumer<Pod, String> onEviction) {}

    /** Measures the pods' usage of a resource. */
    @FunctionalInterface
    public interface Usage {
        List<PodUsage> of(EvictionSignal signal, List<Pod> pods);
    }

    /** Records warning events about the node. */
    @FunctionalInterface
    public interface News {
        void warn(String reason, String message);
    }

    public NodePressureEviction(EvictionSettings settings, Parts parts) {
        this.settings = settings;
        this.parts = parts;
        Arrays.stream(EvictionSignal.values())
                .forEach(signal -> parts.evictions().declare(signal.text()));
    }

    /** Runs one eviction step. Call it periodically. */
    public void step(Instant now) {
        Optional<Shortage> worst = parts.pressure().get().due().stream().findFirst();
        if (worst.isEmpty()) {
            isHelplessTold = false;
            return;
        }
        if (isWaiting(now)) {
            return;
        }
        String resource = worst.get().signal().resource();
        parts.news().warn("EvictionThresholdMet", "Attempting to reclaim " + resource);
        if (worst.get().signal().condition() == EvictionSignal.Condition.DISK) {
            parts.images().run();
        }
        // A shortage that no eviction can end must not hide the next one.
        List<Shortage> due = parts.pressure().get().due();
        if (!due.isEmpty() && due.stream().noneMatch(shortage -> evictOne(shortage, now)) && !isHelplessTold) {
            isHelplessTold = true;
            LOG.atWarn()
                    .addKeyValue("resource", due.getFirst().signal().resource())
                    .log("the node is under resource pressure, but no pod can be evicted to relieve it");
        }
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

    /** Returns false if the shortage continues and no pod was evicted. */
    private boolean evictOne(Shortage shortage, Instant now) {
        boolean isMemory = shortage.signal() == EvictionSignal.MEMORY;
        Predicate<Pod> mayHoldMemory =
                pod -> isMemory && pod.getMetadata().getUid().equals(lastEvicted);
        List<Pod> pods = parts.pods().get().stream()
                .filter(mayHoldMemory.or(PodUsage::isEvictable))
                .toList();
        List<PodUsage> order = worthEvicting(shortage, parts.usage().of(shortage.signal(), pods)).stream()
                .sorted(PodUsage.FIRST_TO_GO)
                .toList();
        // If the kernel has killed the cause during the measurement, the order starts with a bystander.
        if (parts.pressure().get().due().stream().noneMatch(due -> due.signal() == shortage.signal())) {
            return true;
        }
        for (PodUsage usage : order) {
            Pod pod = usage.pod();
            // A host that is out of memory can take minutes to end a pod, and to free its memory volumes.
            if (mayHoldMemory.test(pod)) {
                if (usage.used() >= shortage.missing()) {
                    return true;
                }
                continue;
            }
            String message = message(shortage, usage);
            if (parts.evictor().evict(pod, grace(shortage, pod), message)) {
                parts.onEviction().accept(pod, shortage.signal().resource());
                parts.evictions().increment(shortage.signal().text());
                lastEvicted = pod.getMetadata().getUid();
                leaving = Optional.of(new Leaving(pod.getMetadata().getUid(), now.plus(LONGEST_END)));
                LOG.atWarn()
                        .addKeyValue(
                                "pod",
                                pod.getMetadata().getNamespace() + "/"
                                        + pod.getMetadata().getName())
                        .addKeyValue("why", message)
                        .log("evicted a pod");
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the pods that can end the shortage together. If they cannot, only a pod that is a large part of it is returned, because it
     * may still be growing. The kernel would kill pods that memory eviction spares, so all of those are returned.
     */
    private static List<PodUsage> worthEvicting(Shortage shortage, List<PodUsage> all) {
        if (shortage.signal() == EvictionSignal.MEMORY) {
            return all;
        }
        long missing = shortage.missing();
        long least = Math.max(shortage.signal().isInBytes() ? WORTHWHILE_BYTES : 1, missing / 20);
        List<PodUsage> relevant =
                all.stream().filter(usage -> usage.used() >= least).toList();
        return relevant.stream().mapToLong(PodUsage::used).sum() >= missing
                ? relevant
                : relevant.stream().filter(usage -> usage.used() >= missing / 4).toList();
    }

    /** Returns the grace period for evicting the pod, which is zero for a hard threshold. */
    private Duration grace(Shortage shortage, Pod pod) {
        if (shortage.threshold().grace().isEmpty()) {
            return Duration.ZERO;
        }
        Duration own = PodPlan.graceOf(pod);
        return own.compareTo(settings.longestGrace()) < 0 ? own : settings.longestGrace();
    }

    private static String message(Shortage shortage, PodUsage usage) {
        EvictionSignal signal = shortage.signal();
        long capacity = shortage.level().capacity();
        return "The node was low on resource: %s. Threshold quantity: %s, available: %s. The pod was using %s, its request is %s."
                .formatted(
                        signal.resource(),
                        text(signal, shortage.threshold().least().in(capacity)),
                        text(signal, shortage.level().available()),
                        text(signal, usage.used()),
                        text(signal, usage.requested()));
    }

    private static String text(EvictionSignal signal, long amount) {
        return signal.isInBytes() && amount >= 1024 ? (amount >> 10) + "Ki" : Long.toString(amount);
    }
}
