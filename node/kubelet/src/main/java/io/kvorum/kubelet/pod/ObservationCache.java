package io.kvorum.kubelet.pod;

import io.kvorum.kubelet.pod.state.PodObservation;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;

/**
 * The last observation of one pod in the runtime. Each status that the kubelet writes comes back as a change of the pod, and the resulting
 * sync needs no request to the runtime. Only the pod's worker calls {@link #current}; the other methods are thread-safe.
 */
final class ObservationCache {
    private final UnaryOperator<PodObservation> observer;
    private final AtomicBoolean isOutdated = new AtomicBoolean(true);
    private volatile PodObservation last = PodObservation.NOTHING;

    /** @param observer receives the previous observation */
    ObservationCache(UnaryOperator<PodObservation> observer) {
        this.observer = observer;
    }

    PodObservation current() {
        if (isOutdated.getAndSet(false)) {
            try {
                last = observer.apply(last);
            } catch (RuntimeException failure) {
                invalidate();
                throw failure;
            }
        }
        return last;
    }

    void invalidate() {
        isOutdated.set(true);
    }

    /** Returns true if the container or sandbox with this ID was observed after its exit. */
    boolean showsExitOf(String id) {
        PodObservation observed = last;
        return observed.containers().stream().anyMatch(each -> each.id().equals(id) && each.isExited())
                || observed.sandboxes().stream().anyMatch(each -> each.id().equals(id) && !each.ready());
    }
}
