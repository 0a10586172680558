package io.kvorum.kubelet.eviction;

import io.kvorum.kubelet.config.EvictionSignal;
import io.kvorum.kubelet.config.Threshold;
import java.util.List;
import java.util.Set;

/** The node's resource pressure at one moment: its conditions, and the crossed thresholds to act on, most urgent first. */
public record Pressure(Set<EvictionSignal.Condition> conditions, List<Shortage> due) {
    public static final Pressure NONE = new Pressure(Set.of(), List.of());

    public Pressure {
        conditions = Set.copyOf(conditions);
        due = List.copyOf(due);
    }

    /** A crossed threshold and the observed level. */
    public record Shortage(Threshold threshold, Level level) {
        EvictionSignal signal() {
            return threshold.signal();
        }

        /** The amount that would end the pressure. */
        long missing() {
            return threshold.least().in(level.capacity())
                    + threshold.reclaim().in(level.capacity())
                    - level.available();
        }
    }

    /** The available amount and the capacity of a resource; both zero if unknown. */
    public record Level(long available, long capacity) {
        Level scarcer(Level other) {
            return other.capacity == 0 || (capacity > 0 && share() <= other.share()) ? this : other;
        }

        private double share() {
            return (double) available / capacity;
        }
    }
}
