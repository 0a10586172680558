package io.kvorum.status.forecast;

import io.kvorum.status.workload.Replicas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides when the risk of a workload that was covered becomes a warning. The stored forecast has all state except the running delays,
 * which a new leader begins again. Not thread-safe.
 */
final class Coverage {
    /** Allows for the copies of a new image. */
    private static final Duration DELAY = Duration.ofMinutes(2);
    /** Allows for a rollout, a drain or a reboot. */
    private static final Duration MAINTENANCE_DELAY = Duration.ofMinutes(30);

    private Map<String, Delay> delays = Map.of();

    /** The monotonic times at which a risk began, and since which nothing has explained it. */
    private record Delay(Duration began, Duration settled, boolean isSettled) {
        Delay at(Duration now, boolean isSettledNow) {
            return new Delay(began, isSettled && isSettledNow ? settled : now, isSettledNow);
        }

        boolean hasPassed(Duration now) {
            return now.minus(settled).compareTo(DELAY) >= 0 || now.minus(began).compareTo(MAINTENANCE_DELAY) >= 0;
        }
    }

    /**
     * @param risks by the ID of their workload
     * @param areNodesInService false while a node is cordoned or not Ready
     * @param now a monotonic time
     */
    Forecast next(
            Forecast stored,
            List<Replicas> workloads,
            Map<String, Risk> risks,
            boolean areNodesInService,
            Duration now) {
        Map<String, Risk> warnings = new HashMap<>();
        stored.risks().stream().filter(Risk::wasCovered).forEach(risk -> warnings.put(risk.workload(), risk));
        // The additional pods of any rollout take room from all workloads.
        boolean isSiteSettled = areNodesInService && workloads.stream().noneMatch(Replicas::hasSurplus);
        Set<String> surviving = new HashSet<>();
        Set<String> covered = new HashSet<>();
        List<Risk> listed = new ArrayList<>();
        Map<String, Delay> running = new HashMap<>();
        for (Replicas workload : workloads.subList(0, Math.min(workloads.size(), Forecast.MAX_WORKLOADS))) {
            String key = Forecast.key(workload);
            boolean wasCovered = stored.covered().contains(key);
            Risk warning = wasCovered ? warnings.get(workload.name().path()) : null;
            Risk risk = workload.hosts().isEmpty() ? warning : risks.get(workload.id());
            boolean survives = risk == null && !workload.hosts().isEmpty();
            if (survives) {
                surviving.add(key);
            }
            // During a rollout, a single replica can have pods on two hosts for a moment.
            if (wasCovered || (survives && workload.isSettled())) {
                covered.add(key);
            }
            if (risk != null && wasCovered && warning == null) {
                Delay delay = delays.getOrDefault(key, new Delay(now, now, false))
                        .at(now, isSiteSettled && workload.isSettled());
                running.put(key, delay);
                listed.add(delay.hasPassed(now) ? risk.asWarning() : risk);
            } else if (risk != null) {
                listed.add(warning == null ? risk : risk.asWarning());
            }
        }
        delays = running;
        listed.sort(Comparator.comparing(risk -> !risk.wasCovered()));
        return new Forecast(surviving, covered, listed.subList(0, Math.min(listed.size(), Forecast.MAX_RISKS)));
    }

    /** Returns true if the passing of time alone can change the forecast. */
    boolean hasDelays() {
        return !delays.isEmpty();
    }
}
