package io.kvorum.kubelet.pod;

import io.kvorum.cri.CriException;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.meter.KubeletMeters;
import io.kvorum.model.task.BackgroundTask;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Lists the runtime's pods every 10 s, which repairs missed events and finds orphans. One owner starts and closes it. */
final class RuntimeRelist implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** Receives each result on the task's thread. */
    interface Listener {
        /** @param changed the pods that differ from the last list that was handled without an exception */
        void listed(Set<PodRef> all, List<PodRef> changed);
    }

    private final Supplier<SortedMap<PodRef, String>> lister;
    private final Listener listener;
    private final KubeletMeters meters;
    private final BackgroundTask task = BackgroundTask.named("runtime-relist")
            .every(INTERVAL)
            .expecting(CriException.class)
            .backoff(Duration.ofSeconds(1), INTERVAL)
            .neededForPods()
            .build(this::relist);
    private SortedMap<PodRef, String> previous = new TreeMap<>(Comparator.comparing(PodRef::uid));
    private OptionalLong previousStartNanos = OptionalLong.empty();

    /** @param lister returns a fingerprint of each pod's sandboxes and containers */
    RuntimeRelist(Supplier<SortedMap<PodRef, String>> lister, Listener listener, KubeletMeters meters) {
        this.lister = lister;
        this.listener = listener;
        this.meters = meters;
    }

    void start() {
        task.start();
    }

    private void relist() {
        SortedMap<PodRef, String> current = timedList();
        List<PodRef> changed = Stream.concat(previous.keySet().stream(), current.keySet().stream())
                .distinct()
                .filter(pod -> !Objects.equals(previous.get(pod), current.get(pod)))
                .toList();
        listener.listed(current.keySet(), changed);
        previous = current;
    }

    private SortedMap<PodRef, String> timedList() {
        long startNanos = System.nanoTime();
        previousStartNanos.ifPresent(meters.relistIntervals()::observeSince);
        previousStartNanos = OptionalLong.of(startNanos);
        try {
            return lister.get();
        } finally {
            meters.relists().observeSince(startNanos);
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
