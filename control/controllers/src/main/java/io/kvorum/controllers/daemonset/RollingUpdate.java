package io.kvorum.controllers.daemonset;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.objects.PodState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The next step of a DaemonSet's rolling update: the old pods to delete, and the nodes that get a surge pod. Pure functions. */
record RollingUpdate(List<Pod> outdated, List<String> surging) {
    /** The old and new pods on one node. */
    record Place(String node, Optional<Pod> old, boolean isOldAvailable, boolean hasNew, boolean isNewAvailable) {}

    /** Deletes old pods first, at most maxUnavailable at a time. Pods that are already unavailable can always be deleted. */
    static RollingUpdate replacing(List<Place> places, int maxUnavailable) {
        List<Pod> serving = new ArrayList<>();
        List<Pod> outdated = new ArrayList<>();
        int unavailable = 0;
        for (Place place : places) {
            if (!place.isOldAvailable && !place.isNewAvailable) {
                unavailable++;
            }
            place.old.ifPresent(pod -> (place.isOldAvailable ? serving : outdated).add(pod));
        }
        int more = Math.max(0, Math.min(Math.max(1, maxUnavailable) - unavailable, serving.size()));
        outdated.addAll(serving.subList(0, more));
        return new RollingUpdate(outdated, List.of());
    }

    /** Creates new pods first, on at most maxSurge nodes at a time; deletes the old pod when the new one is available. */
    static RollingUpdate surging(List<Place> places, int maxSurge) {
        List<Pod> outdated = new ArrayList<>();
        List<String> surging = new ArrayList<>();
        List<String> waiting = new ArrayList<>();
        int doubled = 0;
        for (Place place : places) {
            if (place.old.isEmpty()) {
                continue;
            }
            boolean isOldUnready = !place.isOldAvailable && !PodState.isReady(place.old.get());
            if (place.isNewAvailable || (place.hasNew && isOldUnready)) {
                outdated.add(place.old.get());
            } else if (place.hasNew) {
                doubled += place.isOldAvailable ? 1 : 0;
            } else {
                (place.isOldAvailable ? waiting : surging).add(place.node);
            }
        }
        surging.addAll(waiting.subList(0, Math.max(0, Math.min(maxSurge - doubled, waiting.size()))));
        return new RollingUpdate(outdated, surging);
    }

    /**
     * Returns the excess pods among a node's active pods, which are given oldest first. One pod is kept, or one old and one new pod
     * during a surge.
     */
    static List<Pod> superfluous(List<Pod> living, boolean isSurging, Predicate<Pod> isNew) {
        if (!isSurging) {
            return living.subList(Math.min(1, living.size()), living.size());
        }
        return living.stream().collect(Collectors.partitioningBy(isNew)).values().stream()
                .flatMap(alike -> alike.stream().skip(1))
                .toList();
    }
}
