package io.kvorum.status.workload;

import io.kvorum.model.Sha256;
import io.kvorum.status.workload.WorkloadObjects.NodeReadiness;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a workload has an available pod. A pod's stored status is outdated if its node cannot update it. Immutable.
 *
 * @param waitingPods the pods that wait for the quorum, as {@code NAMESPACE/NAME}
 * @param restartingNode the node whose process a rollout restarts, and whose pods keep running; empty for none
 */
public record Availability(
        WorkloadObjects objects,
        Set<String> unreachableServers,
        Set<String> waitingPods,
        String restartingNode,
        Instant now) {
    /** The age of a timestamp that is missing or lies in the future. It is long, so that a wrong clock hides no outage. */
    private static final Duration UNKNOWN_AGE = Duration.ofDays(365);

    private static final Duration MAX_SKEW = Duration.ofSeconds(30);

    /**
     * The reason why a pod or workload is unavailable.
     *
     * @param age its duration according to the stored timestamps
     * @param isDetectedLate true if it became known only when a node's lease expired
     */
    record Outage(String cause, Duration age, boolean isDetectedLate) {}

    public Availability(WorkloadObjects objects, Set<String> unreachableServers, Set<String> waitingPods, Instant now) {
        this(objects, unreachableServers, waitingPods, "", now);
    }

    /** Omits the workloads whose specification is unknown. */
    public List<WorkloadVersion> versions() {
        return objects.workloads().stream()
                .filter(workload -> workload.generation() > 0)
                .map(workload -> new WorkloadVersion(
                        workload.name().path(),
                        Sha256.hex(workload.id() + " " + workload.generation()).substring(0, 12),
                        outage(workload).isEmpty(),
                        objects.podsOf(workload).stream()
                                .flatMap(pod -> pod.claims().stream())
                                .toList()))
                .toList();
    }

    public List<Replicas> replicas() {
        return objects.workloads().stream().map(this::replicas).toList();
    }

    private Replicas replicas(Workload workload) {
        List<PodSummary> live = objects.podsOf(workload).stream()
                .filter(pod -> !pod.isFinished() && !objects.isStranded(pod))
                .toList();
        List<PodSummary> available = live.stream()
                .filter(pod -> pod.reason().isEmpty()
                        && outage(workload.name().namespace(), pod).isEmpty())
                .toList();
        return new Replicas(
                workload.id(),
                workload.name(),
                available.stream().map(PodSummary::name).toList(),
                available.stream().map(PodSummary::node).distinct().toList(),
                available.size() == live.size() && live.size() == workload.desired(),
                live.size() > workload.desired());
    }

    /** Returns the outage of the pod that became unavailable last; empty if a pod is available. */
    Optional<Outage> outage(Workload workload) {
        List<Outage> outages = new ArrayList<>();
        for (PodSummary pod : objects.podsOf(workload)) {
            Optional<Outage> outage = outage(workload.name().namespace(), pod);
            if (outage.isEmpty()) {
                return outage;
            }
            outages.add(outage.get());
        }
        Instant belowMinimum = workload.belowMinimumSince();
        if (outages.isEmpty()) {
            return Optional.of(
                    new Outage("no pod exists", age(belowMinimum == null ? workload.created() : belowMinimum), false));
        }
        Outage last = Collections.min(outages, Comparator.comparing(Outage::age));
        // With one replica, the condition also covers the pods that have been replaced.
        Outage outage = workload.desired() == 1 ? startingNoLaterThan(last, belowMinimum) : last;
        return Optional.of(new Outage(outage.cause() + restoreHint(workload), outage.age(), outage.isDetectedLate()));
    }

    /** Returns a clause about a local volume whose node is down or deleted; empty if there is none. */
    private String restoreHint(Workload workload) {
        return objects.podsOf(workload).stream()
                .flatMap(pod -> pod.claims().stream())
                .flatMap(claim -> objects.claims().localNode(claim).stream())
                .filter(this::isDown)
                .findFirst()
                .map(
                        "; its volume is only on %1$s, so if that host will not return, run `k3s backup restore --node %1$s`"
                                ::formatted)
                .orElse("");
    }

    private boolean isDown(String name) {
        NodeReadiness node = objects.node(name);
        return node == null || node.status().equals("Unknown") || unreachableServers.contains(name);
    }

    private Optional<Outage> outage(String namespace, PodSummary pod) {
        if (waitingPods.contains(namespace + "/" + pod.name())) {
            return Optional.of(new Outage(
                    "pod %s waits for the quorum".formatted(pod.name()),
                    age(objects.lastHeartbeat(pod.node())),
                    false));
        }
        if (!restartingNode.isEmpty()
                && pod.node().equals(restartingNode)
                && !pod.isFinished()
                && !isUnreadySinceBeforeRestart(pod)) {
            return Optional.empty();
        }
        Optional<Outage> ofNode = pod.node().isEmpty() ? Optional.empty() : nodeOutage(pod);
        if (ofNode.isPresent() || pod.reason().isEmpty()) {
            return ofNode.map(outage -> startingNoLaterThan(outage, pod.unreadySince()));
        }
        String cause = pod.claims().stream()
                .flatMap(claim -> objects.claims().loss(claim).stream())
                .findFirst()
                .map(loss -> "needs " + loss)
                .orElse("is in state " + pod.reason());
        return Optional.of(new Outage("pod " + pod.name() + " " + cause, age(pod.unreadySince()), false));
    }

    private boolean isUnreadySinceBeforeRestart(PodSummary pod) {
        return !pod.reason().isEmpty()
                && age(pod.unreadySince()).compareTo(age(objects.lastHeartbeat(pod.node()))) >= 0;
    }

    private Optional<Outage> nodeOutage(PodSummary pod) {
        NodeReadiness node = objects.node(pod.node());
        Instant heartbeat = objects.lastHeartbeat(pod.node());
        if (node == null) {
            return onNode(pod, "does not exist", heartbeat, false);
        }
        if (unreachableServers.contains(node.name())) {
            return onNode(pod, "is unreachable", heartbeat, false);
        }
        return switch (node.status()) {
            case "True" -> Optional.empty();
            case "Unknown" -> onNode(pod, "is unreachable", heartbeat == null ? node.since() : heartbeat, true);
            default -> onNode(pod, "is not ready", node.since(), false);
        };
    }

    private Optional<Outage> onNode(PodSummary pod, String state, @Nullable Instant since, boolean isDetectedLate) {
        String cause = "pod %s is on node %s, which %s".formatted(pod.name(), pod.node(), state);
        return Optional.of(new Outage(cause, age(since), isDetectedLate));
    }

    private Outage startingNoLaterThan(Outage outage, @Nullable Instant time) {
        return time == null || age(time).compareTo(outage.age()) <= 0
                ? outage
                : new Outage(outage.cause(), age(time), outage.isDetectedLate());
    }

    private Duration age(@Nullable Instant time) {
        if (time == null || time.isAfter(now.plus(MAX_SKEW))) {
            return UNKNOWN_AGE;
        }
        return Duration.ofSeconds(Math.clamp(now.getEpochSecond() - time.getEpochSecond(), 0, UNKNOWN_AGE.toSeconds()));
    }
}
