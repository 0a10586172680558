package io.kvorum.status.forecast;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.client.image.NodeImages;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.scheduler.placement.WhatIf;
import io.kvorum.status.forecast.RoomSearch.Displaced;
import io.kvorum.status.workload.Replicas;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Simulates the loss of each host while no registry is reachable. A workload survives if it keeps an available pod, or certainly gets a new
 * one. Single-use.
 */
final class HostLoss {
    /** Up to this size, each node that has the space gets each image. In a larger cluster, a node copies it when a pod needs it. */
    private static final int SMALL_SITE = 5;

    /** The controllers that are known to replace a pod of a failed node. */
    private static final Set<String> REPLACING = Set.of("ReplicaSet", "ReplicationController", "StatefulSet");

    private final WhatIf cluster;
    private final FailoverRules rules;
    private final boolean isFailoverFast;
    private final Map<String, Node> readyNodes = new TreeMap<>();
    private final Map<String, List<Pod>> podsByNode = new HashMap<>();
    private final Map<ObjectKey, Pod> pods = new HashMap<>();
    private final Map<String, List<String>> nodesByImage = new HashMap<>();

    private final Map<String, Risk> risks = new HashMap<>();
    private int lowestPriority = Integer.MAX_VALUE;

    HostLoss(WhatIf cluster, FailoverRules rules, List<Node> nodes, List<Pod> all, boolean isFailoverFast) {
        this.cluster = cluster;
        this.rules = rules;
        this.isFailoverFast = isFailoverFast;
        nodes.stream()
                .filter(NodeState::isReady)
                .forEach(node -> readyNodes.put(node.getMetadata().getName(), node));
        readyNodes.forEach((name, node) -> NodeImages.of(node)
                .keys()
                .forEach(key -> nodesByImage
                        .computeIfAbsent(key, _ -> new ArrayList<>())
                        .add(name)));
        for (Pod pod : all) {
            if (PodState.isScheduled(pod) && PodState.isActive(pod)) {
                pods.put(ObjectKey.of(pod), pod);
                podsByNode
                        .computeIfAbsent(pod.getSpec().getNodeName(), _ -> new ArrayList<>())
                        .add(pod);
                lowestPriority = Math.min(lowestPriority, priority(pod));
            }
        }
    }

    /** Omits the pods that this snapshot does not have on a Ready node. Their next event causes another simulation. */
    Replicas known(Replicas workload) {
        List<Pod> known = podsOf(workload).stream()
                .filter(pod -> readyNodes.containsKey(pod.getSpec().getNodeName()))
                .toList();
        return new Replicas(
                workload.id(),
                workload.name(),
                known.stream().map(pod -> pod.getMetadata().getName()).toList(),
                known.stream()
                        .map(pod -> pod.getSpec().getNodeName())
                        .distinct()
                        .toList(),
                workload.isSettled(),
                workload.hasSurplus());
    }

    /**
     * Returns the first risk of each workload, by its ID.
     *
     * @param workloads results of {@link #known}
     */
    Map<String, Risk> risks(List<Replicas> workloads) {
        Map<String, List<Replicas>> confined = workloads.stream()
                .collect(Collectors.groupingBy(workload -> workload.onlyHost().orElse("")));
        for (String host : readyNodes.keySet()) {
            List<Replicas> own = confined.getOrDefault(host, List.of());
            List<Pod> local = podsByNode.getOrDefault(host, List.of());
            if (!own.isEmpty() || local.stream().anyMatch(this::mayPreempt)) {
                simulate(host, local, own, workloads);
            }
        }
        return risks;
    }

    private void simulate(String host, List<Pod> local, List<Replicas> confined, List<Replicas> all) {
        List<Displaced> displaced = local.stream()
                .filter(pod -> rules.reasonToStay(pod).isEmpty())
                .map(pod -> Displaced.of(pod, cluster))
                .toList();
        // The pod of a replicated volume is deleted at once. The others stay as terminating, which a wide constraint
        // still counts.
        Map<Boolean, List<Pod>> byDeletion = displaced.stream()
                .collect(Collectors.partitioningBy(
                        each -> !each.isWide() && !PodClaims.of(each.pod()).isEmpty(),
                        Collectors.mapping(Displaced::pod, Collectors.toList())));
        var _ = cluster.withFailed(
                host,
                byDeletion.getOrDefault(false, List.of()),
                () -> cluster.without(byDeletion.getOrDefault(true, List.of()), () -> {
                    confined.forEach(workload -> cause(podsOf(workload).getFirst(), host, displaced)
                            .ifPresent(cause -> risks.put(workload.id(), cause.of(workload, host))));
                    findVictims(host, displaced, all);
                    return risks;
                }));
    }

    private Optional<Cause> cause(Pod pod, String host, List<Displaced> displaced) {
        Optional<Cause> staying = rules.reasonToStay(pod)
                .map(reason -> new Cause(
                        "its pod stays with that host, because " + reason.cause(),
                        reason.kind().fix()));
        if (staying.isPresent()) {
            return staying;
        }
        if (controller(pod).filter(owner -> REPLACING.contains(owner.getKind())).isEmpty()) {
            return Optional.of(Cause.OPERATOR);
        }
        if (!isFailoverFast) {
            return Optional.of(Cause.SLOW_FAILOVER);
        }
        Displaced own = Displaced.of(pod, cluster);
        // If another replica takes the room, the workload survives too.
        List<Displaced> rivals = displaced.stream()
                .filter(other -> !controller(other.pod()).equals(controller(pod)))
                .toList();
        Predicate<String> canStart = nodesThatCanStart(own, host);
        return new RoomSearch(cluster, own, canStart).alwaysFits(rivals) || fitsByPreemption(own, canStart, rivals)
                ? Optional.empty()
                : Optional.of(obstacle(own, host, canStart));
    }

    private Predicate<String> nodesThatCanStart(Displaced pod, String host) {
        Predicate<String> isOther = node -> !node.equals(host) && readyNodes.containsKey(node);
        if (readyNodes.size() > SMALL_SITE && holdersOf(pod).anyMatch(isOther)) {
            return isOther;
        }
        return isOther.and(node -> cluster.hasImages(pod.replacement(), node));
    }

    private Stream<String> holdersOf(Displaced pod) {
        return NodeImages.imagesOf(pod.pod().getSpec()).stream()
                .limit(1)
                .map(image -> NodeImages.key(pod.pod().getMetadata().getNamespace(), image))
                .flatMap(key -> nodesByImage.getOrDefault(key, List.of()).stream())
                .filter(node -> cluster.hasImages(pod.replacement(), node));
    }

    /** The scheduler preempts only if no node has room, and then ignores images, so the pod must be able to start on each candidate. */
    private boolean fitsByPreemption(Displaced pod, Predicate<String> canStart, List<Displaced> rivals) {
        if (!mayPreempt(pod.pod())) {
            return false;
        }
        List<Displaced> stronger = rivals.stream()
                .filter(rival -> priority(rival.pod()) >= priority(pod.pod()))
                .toList();
        return cluster.without(
                weakerThan(pod.pod()),
                () -> cluster.nodesFor(pod.replacement(), canStart.negate(), 1).isEmpty()
                        && new RoomSearch(cluster, pod, canStart).alwaysFits(stronger));
    }

    private Cause obstacle(Displaced pod, String host, Predicate<String> canStart) {
        if (!cluster.nodesFor(pod.replacement(), canStart, 1).isEmpty()) {
            return Cause.CONTENTION;
        }
        List<String> feasible = cluster.nodesFor(pod.replacement(), node -> !node.equals(host), 1);
        if (feasible.isEmpty()) {
            return Cause.unschedulable(cluster.whyNot(pod.replacement()));
        }
        return NodeImages.of(Objects.requireNonNull(readyNodes.get(host))).requiresRegistry()
                ? Cause.ALWAYS_PULL
                : Cause.missingImages(NodeImages.imagesOf(pod.pod().getSpec()), feasible.getFirst());
    }

    /** Finds the workloads whose remaining pods can all be preempted. Each preempting pod takes its victims from one node. */
    private void findVictims(String host, List<Displaced> displaced, List<Replicas> workloads) {
        List<String> preempting = new ArrayList<>();
        Set<ObjectKey> victims = new HashSet<>();
        for (Displaced pod : displaced) {
            if (mayPreempt(pod.pod())
                    && !new RoomSearch(cluster, pod, _ -> true).alwaysFits(RoomSearch.without(displaced, pod))) {
                List<Pod> weaker = weakerThan(pod.pod());
                Set<String> targets = new HashSet<>(cluster.without(
                        weaker, () -> cluster.nodesFor(pod.replacement(), _ -> true, Integer.MAX_VALUE)));
                if (!targets.isEmpty()) {
                    preempting.add(ObjectKey.of(pod.pod()).toString());
                    Stream.concat(
                                    weaker.stream()
                                            .filter(other -> targets.contains(
                                                    other.getSpec().getNodeName())),
                                    displaced.stream()
                                            .map(Displaced::pod)
                                            .filter(other -> priority(other) < priority(pod.pod())))
                            .forEach(victim -> victims.add(ObjectKey.of(victim)));
                }
            }
        }
        for (Replicas workload : victims.isEmpty() ? List.<Replicas>of() : workloads) {
            List<Pod> own = podsOf(workload);
            if (workload.hosts().stream().filter(node -> !node.equals(host)).count() <= preempting.size()
                    && own.stream().anyMatch(pod -> victims.contains(ObjectKey.of(pod)))
                    && own.stream()
                            .allMatch(pod -> victims.contains(ObjectKey.of(pod))
                                    || pod.getSpec().getNodeName().equals(host))) {
                risks.putIfAbsent(
                        workload.id(), Cause.preemption(preempting.getFirst()).of(workload, host));
            }
        }
    }

    /** Returns the pods of other nodes that have a lower priority. */
    private List<Pod> weakerThan(Pod pod) {
        return pods.values().stream()
                .filter(other -> priority(other) < priority(pod)
                        && !other.getSpec().getNodeName().equals(pod.getSpec().getNodeName()))
                .toList();
    }

    private List<Pod> podsOf(Replicas workload) {
        return workload.pods().stream()
                .flatMap(name ->
                        Stream.ofNullable(pods.get(new ObjectKey(workload.name().namespace(), name))))
                .toList();
    }

    private boolean mayPreempt(Pod pod) {
        return priority(pod) > lowestPriority && !"Never".equals(pod.getSpec().getPreemptionPolicy());
    }

    private static int priority(Pod pod) {
        return Objects.requireNonNullElse(pod.getSpec().getPriority(), 0);
    }

    private static Optional<OwnerReference> controller(Pod pod) {
        return pod.getMetadata().getOwnerReferences().stream()
                .filter(owner -> Boolean.TRUE.equals(owner.getController()))
                .findFirst();
    }
}
