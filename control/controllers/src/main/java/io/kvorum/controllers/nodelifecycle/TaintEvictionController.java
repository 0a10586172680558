package io.kvorum.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.DisruptionTarget;
import io.kvorum.client.objects.HostOutage;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.objects.Tolerations;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Deletes pods from nodes whose NoExecute taints they tolerate no longer. The {@link FailoverRules} end or extend the default toleration of a
 * failed node. Reads pods, nodes and volumes; deletes pods.
 */
public final class TaintEvictionController extends KeyedController {

    private static final DisruptionTarget EVICTED =
            new DisruptionTarget("DeletionByTaintManager", "Taint manager: deleting due to NoExecute taint");

    private final ControllerContext context;
    private final Informer<Pod> pods;
    private final Informer<Node> nodes;
    private final FailoverRules rules;
    private final DataHolds holds;

    /** Scheduled evictions by pod. An entry is removed when the pod or the reason for the eviction is gone. */
    private final Map<ObjectKey, Countdown> countdowns = new ConcurrentHashMap<>();

    /** {@code tolerationSeconds} count from the time when this controller first saw the pod on the tainted node. */
    private record Countdown(String uid, long startNanos) {}

    public TaintEvictionController(ControllerContext context, DataHolds holds) {
        super("taint-eviction", 2);
        this.context = context;
        this.pods = context.informers().of(Pod.class);
        this.nodes = context.informers().of(Node.class);
        this.rules = holds.rules();
        this.holds = holds;

        pods.onChange((before, after) -> {
            boolean matters = before == null
                    || after == null
                    || !PodState.isScheduled(before)
                    || !before.getSpec().getTolerations().equals(after.getSpec().getTolerations());
            Pod pod = newest(before, after);
            if (matters
                    && PodState.isScheduled(pod)
                    && (countdowns.containsKey(ObjectKey.of(pod)) || isOnTaintedNode(pod))) {
                enqueue(ObjectKey.of(pod));
            }
        });
        nodes.onChange((before, after) -> {
            if (after != null
                    && (HostOutage.isConfirmed(after)
                            || NodeState.isOutOfService(after)
                            || !noExecute(after).equals(before == null ? List.of() : noExecute(before)))) {
                context.pods().onNode(after.getMetadata().getName()).forEach(pod -> enqueue(ObjectKey.of(pod)));
            }
        });
    }

    private boolean isOnTaintedNode(Pod pod) {
        return nodes.find(ObjectKey.ofCluster(pod.getSpec().getNodeName()))
                .filter(node -> !noExecute(node).isEmpty())
                .isPresent();
    }

    private static List<Taint> noExecute(Node node) {
        return NodeTaints.present(node).stream()
                .filter(taint -> "NoExecute".equals(taint.getEffect()))
                .toList();
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<Pod> found = pods.find(key).filter(pod -> PodState.isScheduled(pod) && !PodState.isDeleting(pod));
        Optional<Duration> tolerated = found.flatMap(pod ->
                nodes.find(ObjectKey.ofCluster(pod.getSpec().getNodeName())).flatMap(node -> tolerated(pod, node)));
        if (found.isEmpty() || tolerated.isEmpty()) {
            if (countdowns.remove(key) != null) {
                found.ifPresent(pod ->
                        context.events().normal(pod, "TaintManagerEviction", "Cancelling deletion of Pod " + key));
            }
            return Result.done();
        }
        Pod pod = found.get();
        String uid = pod.getMetadata().getUid();
        Countdown countdown = countdowns.merge(
                key,
                new Countdown(uid, context.nanoTime().getAsLong()),
                (known, fresh) -> known.uid.equals(uid) ? known : fresh);
        Duration left = tolerated.get().minusNanos(context.nanoTime().getAsLong() - countdown.startNanos);

        if (left.isPositive()) {
            return Result.again(left);
        }
        context.events().normal(pod, "TaintManagerEviction", "Marking for deletion Pod " + key);
        EVICTED.mark(context.api(), pod, context.clock().instant());
        context.api().delete(pod, ObjectApi.Dependents.BACKGROUND);
        countdowns.remove(key);
        return Result.done();
    }

    /** How long the pod may stay; empty if there is no limit. For each taint the first matching toleration applies. */
    private Optional<Duration> tolerated(Pod pod, Node node) {
        List<Taint> taints = noExecute(node);
        if (HostOutage.isConfirmed(node)
                && taints.stream().anyMatch(taint -> NodeTaints.UNREACHABLE.equals(taint.getKey()))
                && mayLeaveEarly(pod)) {
            return Optional.of(Duration.ZERO);
        }
        return taints.stream()
                .filter(taint -> holds.reason(pod, node, taint.getKey()).isEmpty())
                .flatMap(taint -> pod.getSpec().getTolerations().stream()
                        .filter(toleration -> Tolerations.tolerates(toleration, taint))
                        .findFirst()
                        .map(toleration -> Stream.ofNullable(toleration.getTolerationSeconds()))
                        .orElse(Stream.of(0L)))
                .min(Long::compare)
                .map(seconds -> Duration.ofSeconds(Math.clamp(seconds, 0, Integer.MAX_VALUE)));
    }

    /** A controller that names the node in its pods would create each replacement there, and the evictions would never end. */
    private boolean mayLeaveEarly(Pod pod) {
        boolean isCreatedOnFailedNode = PodState.phase(pod).equals("Pending")
                && PodState.condition(pod, "PodScheduled").isEmpty();
        return !isCreatedOnFailedNode && !PodState.isFinished(pod) && rules.isEvictedEarly(pod);
    }
}
