package io.kvorum.controllers.podgc;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.DisruptionTarget;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Deletes pods whose node no longer exists, terminating pods that were never scheduled or whose node is out of service, and terminated
 * pods above the threshold. Reads pods and nodes.
 */
public final class PodGcController extends KeyedController {
    private static final ObjectKey ROUND = ObjectKey.ofCluster("round");
    private static final String BY_STATE = "podgc-state";
    private static final String DELETING = "deleting";
    private static final String ENDED = "ended";
    private static final Duration PERIOD = Duration.ofSeconds(20);
    private static final Duration QUARANTINE = Duration.ofSeconds(40);

    private static final DisruptionTarget NODE_GONE =
            new DisruptionTarget("DeletionByPodGC", "PodGC: node no longer exists");

    private final ControllerContext context;
    private final int endedKept;
    private final Informer<Pod> pods;
    private final Informer<Node> nodes;
    private final Map<String, Long> missingSinceNanos = new HashMap<>();

    /** Names of nodes that may be missing and have pods. */
    private final Set<String> suspects = ConcurrentHashMap.newKeySet();

    public PodGcController(ControllerContext context, int endedKept) {
        super("podgc", 1);
        this.context = context;
        this.endedKept = endedKept;
        this.pods = context.informers().of(Pod.class);
        this.nodes = context.informers().of(Node.class);
        pods.addIndex(BY_STATE, PodGcController::state);
        pods.onChange((_, after) -> {
            if (after != null && PodState.isScheduled(after) && nodeOf(after).isEmpty()) {
                suspects.add(after.getSpec().getNodeName());
            }
        });
        nodes.onChange((before, after) -> {
            if (before != null && after == null) {
                suspects.add(before.getMetadata().getName());
            }
        });
    }

    private static List<String> state(Pod pod) {
        if (PodState.isDeleting(pod)) {
            return List.of(DELETING);
        }
        return PodState.isFinished(pod) ? List.of(ENDED) : List.of();
    }

    private Optional<Node> nodeOf(Pod pod) {
        return nodes.find(ObjectKey.ofCluster(pod.getSpec().getNodeName()));
    }

    @Override
    public void start() {
        super.start();
        enqueue(ROUND);
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        removeEnded();
        removeOrphaned();
        List<Pod> deleting = pods.byIndex(BY_STATE, DELETING);
        List<Node> theirNodes = deleting.stream()
                .filter(PodState::isScheduled)
                .flatMap(pod -> nodeOf(pod).stream())
                .toList();
        leftOnSwitchedOff(deleting, theirNodes).forEach(pod -> failAndDelete(pod, UnaryOperator.identity()));
        deleting.stream()
                .filter(pod -> !PodState.isScheduled(pod))
                .forEach(pod -> failAndDelete(pod, UnaryOperator.identity()));
        return Result.again(PERIOD);
    }

    private void removeEnded() {
        List<Pod> ended = pods.byIndex(BY_STATE, ENDED);
        if (endedKept > 0 && ended.size() > endedKept) {
            ended.stream()
                    .sorted(Comparator.comparing(
                            pod -> OptionalFields.time(pod.getMetadata().getCreationTimestamp())))
                    .limit(ended.size() - endedKept)
                    .forEach(context.api()::deleteNow);
        }
    }

    /**
     * Deletes the pods whose node no longer exists. A node that just disappeared may return, so it counts as deleted only after a delay
     * and a second request.
     */
    private void removeOrphaned() {
        Set<String> missing = new TreeSet<>();
        for (String name : List.copyOf(suspects)) {
            suspects.remove(name); // before the informers are read, so that a listener's entry is not lost
            if (nodes.find(ObjectKey.ofCluster(name)).isEmpty()
                    && !context.pods().onNode(name).isEmpty()) {
                missing.add(name);
            }
        }
        suspects.addAll(missing);
        missingSinceNanos.keySet().retainAll(missing);
        long now = context.nanoTime().getAsLong();
        Set<String> gone = missing.stream()
                .filter(name -> now - missingSinceNanos.computeIfAbsent(name, fresh -> now) >= QUARANTINE.toNanos())
                .filter(name -> context.api()
                        .findCurrent(Node.class, ObjectKey.ofCluster(name))
                        .isEmpty())
                .collect(Collectors.toSet());
        gone.stream()
                .flatMap(name -> context.pods().onNode(name).stream())
                .forEach(pod -> failAndDelete(
                        pod, live -> NODE_GONE.marked(live, context.clock().instant())));
    }

    /**
     * Returns the terminating pods on nodes with the out-of-service taint, which declares that the node is shut down and none of its
     * pods is running.
     */
    static List<Pod> leftOnSwitchedOff(Collection<Pod> pods, Collection<Node> nodes) {
        Set<String> off = nodes.stream()
                .filter(node -> !NodeState.isReady(node) && NodeState.isOutOfService(node))
                .map(node -> node.getMetadata().getName())
                .collect(Collectors.toSet());
        return pods.stream()
                .filter(pod -> PodState.isDeleting(pod)
                        && PodState.isScheduled(pod)
                        && off.contains(pod.getSpec().getNodeName()))
                .toList();
    }

    /**
     * Marks the pod as failed and deletes it. Otherwise, if a finalizer keeps the pod, its controller would wait for a final phase that
     * no kubelet will report.
     */
    private void failAndDelete(Pod pod, UnaryOperator<Pod> explain) {
        if (!PodState.isFinished(pod)) {
            context.api()
                    .changeStatus(
                            pod,
                            live -> PodState.isFinished(live)
                                    ? live
                                    : new PodBuilder(explain.apply(live))
                                            .editOrNewStatus()
                                            .withPhase("Failed")
                                            .withObservedGeneration(
                                                    live.getMetadata().getGeneration())
                                            .endStatus()
                                            .build());
        }
        context.api().deleteNow(pod);
    }
}
