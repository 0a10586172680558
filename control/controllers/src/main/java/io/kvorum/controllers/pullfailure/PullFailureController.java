package io.kvorum.controllers.pullfailure;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiErrors;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.client.failover.StayReason;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.Owners;
import io.kvorum.controllers.PodMoves;
import io.kvorum.model.task.FailureLog;
import io.kvorum.scheduler.placement.RequiredImages;
import io.kvorum.scheduler.placement.WhatIf;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a controller's pod that cannot pull an image while another node has all its images and could run it. The scheduler then puts
 * the replacement on such a node. Reads pods, Jobs and the inputs of the scheduler's filters; evicts and deletes pods.
 *
 * <p>One pass handles all failing pods, so that they share a snapshot of the cluster. A new leader starts all times and counts again.
 */
public final class PullFailureController extends KeyedController {
    private static final Logger LOG = LoggerFactory.getLogger(PullFailureController.class);
    private static final ObjectKey PASS = ObjectKey.ofCluster("pods");

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** A pod that begins to fail within this time after a move counts as a replacement that has failed too. */
    private static final Duration RELAPSE = Duration.ofMinutes(10);

    private static final int MAX_ROUNDS = 3;

    private static final String BUILT_IN = "kubernetes.io/job-controller";

    private static final Set<StayReason.Kind> NOT_REPLACED_ELSEWHERE =
            Set.of(StayReason.Kind.NODE_AGENT, StayReason.Kind.PINNED);

    /** @param round 1, or one more than that of the moved pod that this pod has probably replaced */
    private record Failure(String uid, long sinceNanos, int round) {}

    private record Move(long nanos, int round) {}

    private final ControllerContext context;
    private final Informer<Pod> pods;
    private final Informer<Job> jobs;
    private final FailoverRules rules;
    private final Supplier<WhatIf> snapshots;
    private final FailureLog errors = new FailureLog(LOG);
    private final Map<ObjectKey, Failure> failing = new ConcurrentSkipListMap<>();

    /** The last move within {@link #RELAPSE}, by the UID of the pod's controller. */
    private final Map<String, Move> moves = new ConcurrentHashMap<>();

    public PullFailureController(ControllerContext context) {
        super("pull-failure", 1);
        this.context = context;
        this.pods = context.informers().of(Pod.class);
        this.jobs = context.informers().of(Job.class);
        this.rules = FailoverRules.of(context.informers());
        this.snapshots = WhatIf.reader(context.informers());
        pods.onChange((before, after) -> {
            if (after != null && RequiredImages.isFailingToPull(after) && isWaiting(after)) {
                Owners.controllerOf(after).ifPresent(owner -> observe(after, owner.getUid()));
            } else if (!failing.isEmpty() && (after == null || !isWaiting(after))) {
                failing.remove(ObjectKey.of(newest(before, after)));
            }
        });
    }

    private static boolean isWaiting(Pod pod) {
        return PodState.isActive(pod) && PodState.isScheduled(pod) && !PodState.isReady(pod);
    }

    private void observe(Pod pod, String controller) {
        String uid = pod.getMetadata().getUid();
        Move last = moves.get(controller);
        Failure first = new Failure(uid, context.nanoTime().getAsLong(), last == null ? 1 : last.round + 1);
        failing.merge(ObjectKey.of(pod), first, (known, _) -> known.uid.equals(uid) ? known : first);
        enqueueAfter(PASS, INTERVAL);
    }

    @Override
    protected Result reconcile(ObjectKey pass) {
        long now = context.nanoTime().getAsLong();
        moves.values().removeIf(move -> now - move.nanos > RELAPSE.toNanos());
        WhatIf cluster = null;
        for (Map.Entry<ObjectKey, Failure> entry : List.copyOf(failing.entrySet())) {
            Failure failure = entry.getValue();
            Pod pod = pods.find(entry.getKey()).orElse(null);
            if (pod == null || !pod.getMetadata().getUid().equals(failure.uid)) {
                failing.remove(entry.getKey(), failure);
            } else if (now - failure.sinceNanos >= PATIENCE.toNanos() && failure.round <= MAX_ROUNDS && mayMove(pod)) {
                cluster = cluster == null ? snapshots.get() : cluster;
                reserveNode(pod, cluster).ifPresent(node -> move(pod, node, failure));
            }
        }
        return failing.isEmpty() && moves.isEmpty() ? Result.done() : Result.again(INTERVAL);
    }

    private boolean mayMove(Pod pod) {
        return RequiredImages.isFailingToPull(pod)
                && PodMoves.hasDefaultScheduler(pod)
                && isReplaced(pod)
                && rules.volumeReason(pod).isEmpty()
                && rules.reasonToStay(pod)
                        .filter(reason -> NOT_REPLACED_ELSEWHERE.contains(reason.kind()))
                        .isEmpty();
    }

    /** A pod that runs to completion must lose no work, and only the built-in Job controller is known not to count it as failed. */
    private boolean isReplaced(Pod pod) {
        if ("Always".equals(OptionalFields.or(pod.getSpec().getRestartPolicy(), "Always"))) {
            return true;
        }
        return PodState.phase(pod).equals("Pending")
                && pod.getStatus().getContainerStatuses().stream()
                        .allMatch(container -> container.getContainerID() == null)
                && Owners.controllerOf(pod)
                        .flatMap(owner ->
                                jobs.find(new ObjectKey(pod.getMetadata().getNamespace(), owner.getName())))
                        .filter(job -> Owners.isControlledBy(pod, job))
                        .filter(job -> OptionalFields.or(job.getSpec().getManagedBy(), BUILT_IN)
                                .equals(BUILT_IN))
                        .isPresent();
    }

    /** If the pod's own node has the images, the registry has refused them, and would do so for every node. */
    private static Optional<String> reserveNode(Pod pod, WhatIf cluster) {
        WhatIf.Replacement replacement = cluster.replacementOf(pod);
        if (cluster.hasImages(replacement, pod.getSpec().getNodeName())) {
            return Optional.empty();
        }
        Optional<String> node = cluster
                .without(
                        List.of(pod),
                        () -> cluster.nodesFor(replacement, name -> cluster.hasImages(replacement, name), 1))
                .stream()
                .findFirst();
        node.ifPresent(name -> cluster.place(replacement, name));
        return node;
    }

    private void move(Pod pod, String node, Failure failure) {
        ObjectKey key = ObjectKey.of(pod);
        String controller = Owners.controllerOf(pod).map(OwnerReference::getUid).orElse("");
        // Recorded first, because the replacement may fail before the response arrives.
        moves.put(controller, new Move(context.nanoTime().getAsLong(), failure.round));
        try {
            if (remove(pod)) {
                failing.remove(key, failure);
                String message = "Replacing the pod: node %s cannot pull an image that node %s has"
                        .formatted(pod.getSpec().getNodeName(), node);
                context.events().normal(pod, "MovingToImages", message);
            }
        } catch (KubernetesClientException e) {
            errors.failed(failure.uid)
                    .addKeyValue("pod", key)
                    .addKeyValue("reason", ApiErrors.message(e))
                    .log("failed to move a pod that cannot pull its image");
        }
    }

    /** No PodDisruptionBudget applies to a pending pod, and an eviction would overwrite the condition that a Job reads. */
    private boolean remove(Pod pod) {
        if (!PodState.phase(pod).equals("Pending")) {
            return PodMoves.evict(context.api(), pod);
        }
        // Fails with a conflict if the pod has started meanwhile.
        context.api()
                .updateStatus(
                        PodMoves.IMAGES_ELSEWHERE.marked(pod, context.clock().instant()));
        return context.api().delete(pod, ObjectApi.Dependents.BACKGROUND);
    }
}
