package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.cgroup.PodCgroups;
import io.kvorum.kubelet.pod.state.ObservedContainer;
import io.kvorum.kubelet.pod.state.PodObservation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Recognizes the OOM kills in one pod that the runtime misses. systemd removes a container's cgroup when its last process ends, which on
 * a slow host is before containerd has read the event (containerd issue 8893). The pod's cgroup still counts the kill. Not thread-safe.
 */
final class OomKillDetector {
    private static final String OOM_KILLED = "OOMKilled";
    private static final int SIGKILL_EXIT_CODE = 137;
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final PodCgroups cgroups;
    private final Set<String> oomKilledIds = new HashSet<>();
    private List<String> killedIds = List.of();
    /** The pod's count at the first observation, or when the last killed container was found. */
    private long knownKills = UNKNOWN;

    OomKillDetector(PodCgroups cgroups) {
        this.cgroups = cgroups;
    }

    /** Returns the observation with the reason {@code OOMKilled} for each container that the OOM killer has ended. */
    PodObservation correct(Pod pod, PodObservation observed) {
        List<String> killedBefore = killedIds;
        killedIds = observed.containers().stream()
                .filter(OomKillDetector::isKilled)
                .map(ObservedContainer::id)
                .toList();
        List<String> newlyKilled =
                killedIds.stream().filter(id -> !killedBefore.contains(id)).toList();
        // The runtime reports an exit some time after the kill, so other observations must not update the count.
        if (knownKills == UNKNOWN || !newlyKilled.isEmpty()) {
            long kills = cgroups.oomKills(pod);
            boolean hasNewKill = kills > knownKills;
            knownKills = kills;
            newlyKilled.stream()
                    .filter(id -> hasNewKill || isPublishedAsOomKilled(pod, id))
                    .forEach(oomKilledIds::add);
        }
        oomKilledIds.retainAll(killedIds);
        return new PodObservation(
                observed.sandboxes(),
                observed.containers().stream()
                        .map(each -> oomKilledIds.contains(each.id()) ? each.withReason(OOM_KILLED) : each)
                        .toList());
    }

    private static boolean isKilled(ObservedContainer container) {
        return container.isExited()
                && (container.exitCode() == SIGKILL_EXIT_CODE
                        || container.reason().equals(OOM_KILLED));
    }

    /** After a restart of the kubelet, only the pod's status has the kills that it found before. */
    private static boolean isPublishedAsOomKilled(Pod pod, String containerId) {
        return PodContainers.publishedExit(pod, containerId)
                .map(ContainerStateTerminated::getReason)
                .filter(OOM_KILLED::equals)
                .isPresent();
    }
}
