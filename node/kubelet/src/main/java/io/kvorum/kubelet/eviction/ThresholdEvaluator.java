package io.kvorum.kubelet.eviction;

import io.kvorum.kubelet.config.EvictionSettings;
import io.kvorum.kubelet.config.EvictionSignal;
import io.kvorum.kubelet.config.Threshold;
import io.kvorum.kubelet.eviction.Pressure.Level;
import io.kvorum.kubelet.eviction.Pressure.Shortage;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Evaluates observed levels against the eviction thresholds and earlier observations. Uses no clock or I/O. Not thread-safe. */
final class ThresholdEvaluator {
    private final EvictionSettings settings;
    /** The time at which each threshold was crossed. */
    private final Map<Threshold, Instant> since = new HashMap<>();

    private final Map<EvictionSignal.Condition, Instant> lastTrue = new EnumMap<>(EvictionSignal.Condition.class);

    ThresholdEvaluator(EvictionSettings settings) {
        this.settings = settings;
    }

    Pressure judge(Map<EvictionSignal, Level> levels, Instant now) {
        List<Shortage> crossed = settings.thresholds().stream()
                .flatMap(
                        threshold -> Optional.ofNullable(levels.get(threshold.signal()))
                                .map(level -> new Shortage(threshold, level))
                                .stream())
                .filter(this::isCrossed)
                .toList();
        since.keySet().retainAll(crossed.stream().map(Shortage::threshold).toList());
        for (Shortage shortage : crossed) {
            since.putIfAbsent(shortage.threshold(), now);
            lastTrue.put(shortage.signal().condition(), now);
        }
        lastTrue.values().removeIf(last -> last.plus(settings.transition()).isBefore(now));
        List<Shortage> due = crossed.stream()
                .filter(shortage -> isDue(shortage.threshold(), now))
                // Of two thresholds for one signal, the hard one comes first.
                .sorted(Comparator.comparing(Shortage::signal)
                        .thenComparing(shortage -> shortage.threshold().grace().isPresent()))
                .toList();
        return new Pressure(lastTrue.keySet(), due);
    }

    private boolean isDue(Threshold threshold, Instant now) {
        Instant first = since.getOrDefault(threshold, now);
        return threshold.grace().map(grace -> !first.plus(grace).isAfter(now)).orElse(true);
    }

    private boolean isCrossed(Shortage shortage) {
        Threshold threshold = shortage.threshold();
        long capacity = shortage.level().capacity();
        long wanted = threshold.least().in(capacity)
                + (since.containsKey(threshold) ? threshold.reclaim().in(capacity) : 0);
        return capacity > 0 && shortage.level().available() < wanted;
    }
}
