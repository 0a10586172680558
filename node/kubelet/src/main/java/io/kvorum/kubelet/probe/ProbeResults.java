package io.kvorum.kubelet.probe;

import io.kvorum.kubelet.desired.PodRef;
import java.util.HashMap;
import java.util.Map;

/** Counts probe results, for as long as each pod is on this node. Thread-safe. */
public final class ProbeResults {
    /** @param probe is {@code startup}, {@code liveness} or {@code readiness} */
    public record Result(PodRef pod, String container, String probe, boolean isHealthy) {}

    private final Map<PodRef, Map<Result, Long>> counts = new HashMap<>();
    private final ProbePauses pauses = new ProbePauses();

    public ProbePauses pauses() {
        return pauses;
    }

    public synchronized void begin(PodRef pod) {
        counts.computeIfAbsent(pod, fresh -> new HashMap<>());
    }

    /** A check that finishes after its pod was removed is not counted. */
    public synchronized void count(Result result) {
        Map<Result, Long> ofPod = counts.get(result.pod());
        if (ofPod != null) {
            ofPod.merge(result, 1L, Long::sum);
        }
    }

    public synchronized void end(PodRef pod) {
        counts.remove(pod);
    }

    public synchronized Map<Result, Long> counted() {
        Map<Result, Long> all = new HashMap<>();
        counts.values().forEach(all::putAll);
        return all;
    }
}
