package io.kvorum.kubelet.eviction;

import io.kvorum.kubelet.config.Signal;
import io.kvorum.kubelet.config.Threshold;
import java.util.List;
import java.util.Set;

/** What a node is short of at a moment: what its conditions say, and what has to be done something about, most urgent first. */
public record Pressure(Set<Signal.Condition> conditions, List<Shortage> due) {
    public static final Pressure NONE = new Pressure(Set.of(), List.of());

    public Pressure {
        conditions = Set.copyOf(conditions);
        due = List.copyOf(due);
    }

    /** A threshold that is crossed, and by how much. */
    public record Shortage(Threshold threshold, Level level) {
        Signal signal() {
            return threshold.signal();
        }
    }

    /** How much of something there is and how much of that is free; nothing at all where the machine cannot tell. */
    public record Level(long available, long capacity) {
        Level scarcer(Level other) {
            return other.capacity == 0 || (capacity > 0 && share() <= other.share()) ? this : other;
        }

        private double share() {
            return (double) available / capacity;
        }
    }
}
