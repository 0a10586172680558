package io.kvorum.kubelet.meter;

import java.util.SortedMap;
import java.util.TreeMap;

/** A counter for each value of one label. Callers take the values from a fixed set. Thread-safe. */
public final class Counters {
    private final SortedMap<String, Long> counts = new TreeMap<>();

    /** Starts a counter at zero, so that a rate over it includes the first increment. */
    public synchronized void declare(String labelValue) {
        counts.putIfAbsent(labelValue, 0L);
    }

    public synchronized void increment(String labelValue) {
        counts.merge(labelValue, 1L, Long::sum);
    }

    public synchronized SortedMap<String, Long> values() {
        return new TreeMap<>(counts);
    }
}
