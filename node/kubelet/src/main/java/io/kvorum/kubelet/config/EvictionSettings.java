package io.kvorum.kubelet.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Settings of node-pressure eviction.
 *
 * @param transition how long a pressure condition stays set after it was last true, which prevents flapping
 * @param longestGrace the maximum termination grace period of a soft eviction
 */
public record EvictionSettings(List<Threshold> thresholds, Duration transition, Duration longestGrace) {
    public EvictionSettings {
        thresholds = List.copyOf(thresholds);
    }

    static EvictionSettings of(KubeletSettings settings) {
        List<Threshold> thresholds = new ArrayList<>();
        settings.get(KubeletOptions.EVICTION_HARD)
                .forEach((signal, least) -> least.ifPresent(amount -> thresholds.add(Threshold.hard(signal, amount))));
        settings.get(KubeletOptions.EVICTION_SOFT)
                .forEach((signal, least) -> least.ifPresent(amount -> thresholds.add(soft(signal, amount, settings))));
        Map<EvictionSignal, Optional<ThresholdValue>> reclaim = settings.get(KubeletOptions.EVICTION_MINIMUM_RECLAIM);
        thresholds.replaceAll(threshold -> threshold.reclaiming(
                reclaim.getOrDefault(threshold.signal(), Optional.empty()).orElse(ThresholdValue.NONE)));
        return new EvictionSettings(
                thresholds,
                settings.get(KubeletOptions.EVICTION_PRESSURE_TRANSITION_PERIOD),
                settings.get(KubeletOptions.EVICTION_MAX_POD_GRACE_PERIOD));
    }

    private static Threshold soft(EvictionSignal signal, ThresholdValue least, KubeletSettings settings) {
        Duration grace = settings.get(KubeletOptions.EVICTION_SOFT_GRACE_PERIOD).get(signal);
        if (grace == null) {
            throw settings.invalid(
                    KubeletOptions.EVICTION_SOFT_GRACE_PERIOD,
                    "set for %1$s too, such as %1$s=1m30s".formatted(signal.text()));
        }
        return new Threshold(signal, least, ThresholdValue.NONE, Optional.of(grace));
    }
}
