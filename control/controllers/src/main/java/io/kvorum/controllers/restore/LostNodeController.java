package io.kvorum.controllers.restore;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.InformerScope;
import io.kvorum.client.objects.DisruptionTarget;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.Owners;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Replaces the pods of nodes that do not report back after a restore or cluster reset, however many they are. The Nodes remain, so that
 * they can return. A new leader starts the grace period again. Reads nodes, their leases and pods; deletes pods and writes statuses.
 */
public final class LostNodeController extends KeyedController {
    /** Twice the longest interval between a running kubelet's attempts to renew its lease. */
    private static final Duration GRACE = Duration.ofSeconds(20);

    private static final Duration RECHECK = Duration.ofSeconds(2);
    private static final DisruptionTarget LOST =
            new DisruptionTarget("DeletionByPodGC", "The node did not report back after the cluster was restored");

    private final ControllerContext context;
    private final Informer<Node> nodes;
    private final PodReplacement replacement;
    private final Map<ObjectKey, Long> missingSinceNanos = new ConcurrentHashMap<>();

    public LostNodeController(ControllerContext context) {
        super("lost-node", 2);
        this.context = context;
        this.nodes = context.informers().of(Node.class);
        this.replacement = new PodReplacement(context);
        nodes.onChange((before, after) -> {
            boolean wasMissing = before != null && NodeState.isMissingSinceRestore(before);
            if (wasMissing != (after != null && NodeState.isMissingSinceRestore(after))) {
                enqueue(ObjectKey.of(newest(before, after)));
            }
        });
        context.informers()
                .of(Lease.class, InformerScope.namespace("kube-node-lease"))
                .onChange((before, after) -> {
                    ObjectKey key = ObjectKey.ofCluster(
                            newest(before, after).getMetadata().getName());
                    if (before != null
                            && after != null
                            && isMissing(key)
                            && !Objects.equals(before.getSpec(), after.getSpec())) {
                        missingSinceNanos.remove(key); // its kubelet runs, and is about to post its status
                        enqueue(key);
                    }
                });
    }

    private boolean isMissing(ObjectKey key) {
        return nodes.find(key).filter(NodeState::isMissingSinceRestore).isPresent();
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        if (!isMissing(key)) {
            missingSinceNanos.remove(key);
            return Result.done();
        }
        long now = context.nanoTime().getAsLong();
        if (nodes.all().stream().noneMatch(NodeState::isReady)) {
            return Result.again(RECHECK); // replacements could not run anywhere
        }
        Duration left = GRACE.minusNanos(now - missingSinceNanos.computeIfAbsent(key, _ -> now));
        if (left.isPositive()) {
            return Result.again(left);
        }
        replacePods(key);
        return Result.done();
    }

    /** A rejected request for one pod does not delay the others. */
    private void replacePods(ObjectKey node) {
        KubernetesClientException failure = null;
        for (Pod pod : context.pods().onNode(node.name())) {
            try {
                if (isMissing(node) && missingSinceNanos.containsKey(node)) {
                    replaceOrKeep(pod);
                }
            } catch (KubernetesClientException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void replaceOrKeep(Pod pod) {
        if (PodState.isFinished(pod)) {
            boolean isInterruptedReplacement = PodState.condition(pod, DisruptionTarget.TYPE)
                    .filter(condition -> LOST.message().equals(condition.getMessage()))
                    .isPresent();
            if (isInterruptedReplacement || PodState.isDeleting(pod)) {
                context.api().deleteNow(pod);
            }
        } else if (Owners.isControlledByKind(pod, "DaemonSet") || Owners.isControlledByKind(pod, "Node")) {
            context.api().changeStatus(pod, LostNodeController::withoutReadyContainers);
        } else {
            Optional<String> obstacle = replacement.obstacle(pod);
            obstacle.ifPresentOrElse(reason -> keep(pod, reason), () -> replace(pod));
        }
    }

    private void keep(Pod pod, String reason) {
        String message =
                ("Node %1$s did not report back after the cluster was restored. The pod is not replaced, because %2$s. "
                                + "Start the node or, if its host is permanently off, run: kubectl delete node %1$s")
                        .formatted(pod.getSpec().getNodeName(), reason);
        context.events().warning(pod, "NodeLost", message);
        context.api().changeStatus(pod, LostNodeController::withoutReadyContainers);
    }

    /** Keeps kubectl from showing the pod as 1/1. A Ready pod was just reported by its kubelet. */
    private static Pod withoutReadyContainers(Pod live) {
        if (live.getStatus() != null && !PodState.isReady(live)) {
            live.getStatus().getContainerStatuses().forEach(container -> container.setReady(false));
        }
        return live;
    }

    /** Sets a final phase first, because the pod's controller may wait for one. */
    private void replace(Pod pod) {
        context.events().normal(pod, "NodeLost", LOST.message() + "; deleting the pod");
        context.api()
                .changeStatus(
                        pod,
                        live -> PodState.isFinished(live)
                                ? live
                                : new PodBuilder(LOST.marked(
                                                live, context.clock().instant()))
                                        .editStatus()
                                        .withPhase("Failed")
                                        .endStatus()
                                        .build());
        context.api().deleteNow(pod);
    }
}
