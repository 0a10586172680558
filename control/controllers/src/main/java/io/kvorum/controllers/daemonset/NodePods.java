package io.kvorum.controllers.daemonset;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.kvorum.client.objects.PodState;
import io.kvorum.controllers.MinReady;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.TemplateHistory;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The pods of a DaemonSet on one node at one instant. {@code hash} identifies the current revision. Immutable. */
record NodePods(String name, Fit fit, List<Pod> all, String hash, MinReady minReady) {

    enum Fit {
        SHOULD_RUN,
        MAY_STAY,
        MUST_LEAVE,
        NO_NODE;

        static Fit of(PodSpec spec, Node node) {
            if (NodeEligibility.shouldRun(spec, node)) {
                return SHOULD_RUN;
            }
            return NodeEligibility.mayStay(spec, node) ? MAY_STAY : MUST_LEAVE;
        }
    }

    /** The pods that occupy the node: scheduled ones first, then the oldest. */
    List<Pod> present() {
        return all.stream()
                .filter(pod -> !(PodState.isDeleting(pod) && PodState.isFinished(pod)))
                .sorted(Comparator.comparing((Pod pod) -> !PodState.isScheduled(pod))
                        .thenComparing(
                                pod -> OptionalFields.time(pod.getMetadata().getCreationTimestamp())))
                .toList();
    }

    List<String> hashes() {
        return all.stream().map(NodePods::hashOf).toList();
    }

    boolean isCurrent(Pod pod) {
        return hash.equals(hashOf(pod));
    }

    private static String hashOf(Pod pod) {
        return OptionalFields.or(pod.getMetadata().getLabels()).getOrDefault(TemplateHistory.HASH_LABEL, "");
    }

    RollingUpdate.Place place() {
        List<Pod> active = present().stream().filter(PodState::isActive).toList();
        Optional<Pod> old = active.stream().filter(pod -> !isCurrent(pod)).findFirst();
        Optional<Pod> current = active.stream().filter(this::isCurrent).findFirst();
        return new RollingUpdate.Place(
                name,
                old,
                old.filter(minReady::isAvailable).isPresent(),
                current.isPresent(),
                current.filter(minReady::isAvailable).isPresent());
    }

    DaemonPodIndex.Counts counts() {
        Optional<Pod> oldest = present().stream().findFirst();
        if (fit != Fit.SHOULD_RUN) {
            return new DaemonPodIndex.Counts(0, 0, fit == Fit.NO_NODE ? 0 : count(oldest), 0, 0, 0, 0);
        }
        return new DaemonPodIndex.Counts(
                1,
                count(oldest),
                0,
                count(oldest.filter(PodState::isReady)),
                count(oldest.filter(minReady::isAvailable)),
                count(oldest.filter(this::isCurrent)),
                count(place().old()));
    }

    private static int count(Optional<Pod> pod) {
        return pod.isPresent() ? 1 : 0;
    }

    /** Returns true if the node needs another reconciliation even if nothing changes: after a back-off or minReadySeconds. */
    boolean isWaiting() {
        return present().stream()
                .anyMatch(pod -> PodState.isFinished(pod) || (PodState.isReady(pod) && !minReady.isAvailable(pod)));
    }
}
