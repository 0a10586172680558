package io.kvorum.controllers.deployment;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiErrors;
import io.kvorum.client.ApiResource;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.MetadataPatch;
import io.kvorum.controllers.MinReady;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.Owners;
import io.kvorum.controllers.PodMoves;
import io.kvorum.controllers.PodTemplates;
import io.kvorum.controllers.ScaleDownOrder;
import io.kvorum.model.task.Backoff;
import io.kvorum.model.task.FailureLog;
import io.kvorum.scheduler.placement.WhatIf;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one pod of a Deployment whose pods all share one node. Reads Deployments, ReplicaSets, PodDisruptionBudgets and the inputs of the
 * scheduler's filters; annotates and evicts pods.
 *
 * <p>A move begins with {@link PodMoves#SURGE} on the old pod, for which the ReplicaSet adds a pod. It ends with the eviction of the old
 * pod, or is cancelled by removing the annotation. Each is a single write, so a new leader continues the move; only its times start again.
 * One pass handles all ReplicaSets, so that they share a snapshot of the cluster.
 */
public final class ReplicaSpreadController extends KeyedController {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaSpreadController.class);
    private static final ObjectKey PASS = ObjectKey.ofCluster("replicasets");

    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final int MAX_MOVES = 5;
    private static final int MAX_MOVE_SECONDS = 3600;

    /** The time between searches for a node, unless a node has returned. */
    private static final Duration SEARCH_INTERVAL = Duration.ofMinutes(1);

    private static final Backoff AFTER_CANCELLATION = new Backoff(Duration.ofMinutes(10), Duration.ofDays(1));

    /** The time of the last search or cancellation, and the number of moves that were cancelled since the last one succeeded. */
    private record Attempt(long nanos, int cancellations) {}

    private final ControllerContext context;
    private final boolean isEnabled;
    private final Informer<Deployment> deployments;
    private final Informer<ReplicaSet> replicaSets;
    private final Informer<Pod> pods;
    private final Informer<PodDisruptionBudget> budgets;
    private final StableNodes nodes;
    private final FailoverRules rules;
    private final Supplier<WhatIf> snapshots;
    private final FailureLog errors = new FailureLog(LOG);

    /** The ReplicaSets whose pods have changed since the last pass, or shared one node then. */
    private final Set<ObjectKey> candidates = new ConcurrentSkipListSet<>();

    /** The start of each move, by the old pod. */
    private final Map<ObjectKey, Long> moves = new ConcurrentSkipListMap<>();

    private final Map<ObjectKey, Attempt> attempts = new ConcurrentHashMap<>();

    /** @param isEnabled false to only cancel the moves that an earlier leader began */
    public ReplicaSpreadController(ControllerContext context, boolean isEnabled) {
        super("replica-spread", 1);
        this.context = context;
        this.isEnabled = isEnabled;
        this.deployments = context.informers().of(Deployment.class);
        this.replicaSets = context.informers().of(ReplicaSet.class);
        this.pods = context.informers().of(Pod.class);
        this.budgets = context.informers().of(PodDisruptionBudget.class);
        this.nodes = new StableNodes(context, () -> enqueueAfter(PASS, INTERVAL));
        this.rules = FailoverRules.of(context.informers());
        this.snapshots = WhatIf.reader(context.informers());
        pods.onChange(this::observe);
        replicaSets.onChange((before, after) -> {
            if (before != null && after == null) {
                attempts.remove(ObjectKey.of(before));
            }
        });
    }

    private void observe(@Nullable Pod before, @Nullable Pod after) {
        Pod pod = newest(before, after);
        if (after != null && PodMoves.requestsSurge(after)) {
            moves.putIfAbsent(ObjectKey.of(pod), now());
            enqueueAfter(PASS, INTERVAL);
        } else if (isEnabled && (after == null || isServing(before) != isServing(after))) {
            if (replicaSetOf(pod).filter(candidates::add).isPresent()) {
                enqueueAfter(PASS, INTERVAL);
            }
        }
    }

    private static boolean isServing(@Nullable Pod pod) {
        return pod != null && PodState.isActive(pod) && PodState.isReady(pod);
    }

    @Override
    protected Result reconcile(ObjectKey pass) {
        for (ObjectKey key : moves.keySet()) {
            pods.find(key)
                    .filter(PodMoves::requestsSurge)
                    .ifPresentOrElse(old -> logFailure(old, () -> advance(old)), () -> moves.remove(key));
        }
        WhatIf cluster = null;
        int free = MAX_MOVES - moves.size();
        for (ObjectKey key : List.copyOf(candidates)) {
            candidates.remove(key); // before the pods are read, so that no change is missed
            ReplicaSet set = replicaSets.find(key).orElse(null);
            List<Pod> active = set == null ? List.of() : activePods(set);
            if (set == null || !shareOneNode(active)) {
                continue;
            }
            candidates.add(key);
            if (free > 0 && isDue(key) && mayMove(set, active)) {
                cluster = cluster == null ? snapshots.get() : cluster;
                attempts.put(key, new Attempt(now(), cancellations(key)));
                Pod old = ScaleDownOrder.leastWantedFirst(active, List.of()).getFirst();
                if (reserveNode(old, cluster)) {
                    logFailure(old, () -> begin(set, old));
                    free = MAX_MOVES - moves.size();
                }
            }
        }
        boolean isIdle = moves.isEmpty() && (candidates.isEmpty() || !nodes.hasSeveralUsable());
        return isIdle ? Result.done() : Result.again(INTERVAL);
    }

    private static boolean shareOneNode(List<Pod> active) {
        return active.size() > 1
                && active.stream().allMatch(pod -> PodState.isScheduled(pod) && isBeside(pod, active.getFirst()));
    }

    private boolean isDue(ObjectKey set) {
        Attempt last = attempts.get(set);
        if (last == null) {
            return true;
        }
        Duration wait = last.cancellations == 0 ? SEARCH_INTERVAL : AFTER_CANCELLATION.after(last.cancellations);
        return now() - last.nanos >= wait.toNanos() || nodes.hasGainedSince(last.nanos);
    }

    private boolean mayMove(ReplicaSet set, List<Pod> active) {
        Pod pod = active.getFirst();
        return nodes.hasSeveralUsable()
                && nodes.isStable(pod.getSpec().getNodeName())
                && steadyDeployment(set).isPresent()
                && active.size() == Rollout.count(set)
                && areAvailable(set, active)
                && active.stream().noneMatch(PodMoves::requestsSurge)
                && PodMoves.hasDefaultScheduler(pod)
                && OptionalFields.or(set.getSpec().getTemplate().getSpec().getNodeName(), "")
                        .isEmpty()
                && rules.volumeReason(pod).isEmpty()
                && wouldBeEvictable(pod);
    }

    /** Returns the ReplicaSet's Deployment if it allows a surge, and neither rolls out nor scales. */
    private Optional<Deployment> steadyDeployment(ReplicaSet set) {
        return Owners.controllerOf(set)
                .flatMap(owner ->
                        deployments.find(new ObjectKey(set.getMetadata().getNamespace(), owner.getName())))
                .filter(deployment -> {
                    List<ReplicaSet> sets =
                            replicaSets.controlledBy(deployment.getMetadata().getUid());
                    int replicas = Rollout.replicas(deployment);
                    return deployment.getMetadata().getDeletionTimestamp() == null
                            && !OptionalFields.isTrue(deployment.getSpec().getPaused())
                            && replicas > 1
                            && Rollout.maxSurge(deployment) > 0
                            && Rollout.count(set) == replicas
                            && Rollout.count(sets) == replicas
                            && Revisions.current(deployment, sets)
                                    .filter(current -> ObjectKey.of(current).equals(ObjectKey.of(set)))
                                    .isPresent();
                });
    }

    /** With the new pod, a budget that is met now allows one eviction. The Eviction API rejects a pod that has several budgets. */
    private boolean wouldBeEvictable(Pod pod) {
        List<PodDisruptionBudget> own = budgets.inNamespace(pod.getMetadata().getNamespace()).stream()
                .filter(budget -> LabelSelectors.matches(
                        budget.getSpec().getSelector(), pod.getMetadata().getLabels()))
                .toList();
        return own.size() <= 1
                && own.stream()
                        .map(PodDisruptionBudget::getStatus)
                        .allMatch(status -> status != null
                                && OptionalFields.or(status.getCurrentHealthy(), 0)
                                        >= OptionalFields.or(status.getDesiredHealthy(), 0));
    }

    private boolean reserveNode(Pod old, WhatIf cluster) {
        String crowded = old.getSpec().getNodeName();
        WhatIf.Replacement added = cluster.replacementOf(old);
        List<String> found = cluster.nodesFor(
                added,
                node -> !node.equals(crowded) && nodes.isStable(node) && !cluster.prefers(added, crowded, node),
                1);
        found.forEach(node -> cluster.place(added, node));
        return !found.isEmpty();
    }

    private void begin(ReplicaSet set, Pod old) {
        try {
            // A quota or policy that rejects the pod would otherwise make the Deployment report a failure.
            context.api()
                    .createAt(
                            ApiResource.of(Pod.class).pathIn(set.getMetadata().getNamespace()) + "?dryRun=All",
                            PodTemplates.pod(set, set.getSpec().getTemplate()));
        } catch (KubernetesClientException e) {
            if (ApiErrors.isUnavailable(e)) {
                throw e;
            }
            giveUp(set, "another pod is rejected: " + ApiErrors.message(e));
            return;
        }
        annotate(old, PodMoves.SURGE, old.getMetadata().getUid());
        moves.put(ObjectKey.of(old), now());
        String message = "All pods are on node %s; starting another pod to replace %s"
                .formatted(old.getSpec().getNodeName(), old.getMetadata().getName());
        steadyDeployment(set)
                .ifPresent(deployment -> context.events().normal(deployment, "SpreadingReplicas", message));
    }

    private void advance(Pod old) {
        ReplicaSet set = replicaSetOf(old).flatMap(replicaSets::find).orElse(null);
        Deployment deployment = set == null ? null : steadyDeployment(set).orElse(null);
        if (set == null) {
            annotate(old, PodMoves.SURGE, null);
            return;
        }
        List<Pod> active = activePods(set);
        boolean hasSurged = active.size() > Rollout.count(set);
        Optional<Pod> added = active.stream()
                .filter(pod -> hasSurged && PodState.isScheduled(pod) && !isBeside(pod, old))
                .max(Comparator.comparing(pod -> pod.getMetadata().getCreationTimestamp()));
        if (!isEnabled || deployment == null) {
            cancel(old, added);
            return;
        }
        boolean isReplaced = areAvailable(set, active)
                && added.filter(pod -> nodes.isStable(pod.getSpec().getNodeName()))
                        .isPresent();
        int seconds = Math.min(
                MAX_MOVE_SECONDS, OptionalFields.or(deployment.getSpec().getProgressDeadlineSeconds(), 600));
        if (hasSurged && shareOneNode(active)) {
            cancel(old, added);
            giveUp(set, "the new pod was scheduled to the same node");
        } else if (now() - moves.getOrDefault(ObjectKey.of(old), now())
                > Duration.ofSeconds(seconds).toNanos()) {
            String cause =
                    isReplaced ? "the old pod could not be evicted" : "no new pod became available on another node";
            cancel(old, added);
            giveUp(set, "%s within %d s".formatted(cause, seconds));
        } else if (isReplaced && PodMoves.evict(context.api(), old)) {
            attempts.remove(ObjectKey.of(set));
        }
    }

    /** Makes the ReplicaSet delete the new pod. It would otherwise choose an old one, despite its disruption budget. */
    private void cancel(Pod old, Optional<Pod> added) {
        added.ifPresent(pod -> annotate(pod, ScaleDownOrder.COST, Integer.toString(Integer.MIN_VALUE)));
        annotate(old, PodMoves.SURGE, null);
    }

    private void giveUp(ReplicaSet set, String reason) {
        ObjectKey key = ObjectKey.of(set);
        attempts.put(key, new Attempt(now(), cancellations(key) + 1));
        steadyDeployment(set)
                .ifPresent(deployment -> context.events()
                        .warning(deployment, "FailedSpreadingReplicas", "The pods stay on one node: " + reason));
    }

    /** Fails with a conflict if the pod has changed. A null value removes the annotation. */
    private void annotate(Pod pod, String name, @Nullable String value) {
        MetadataPatch.replace(context.api(), pod, "annotations", Collections.singletonMap(name, value));
    }

    /** A request that is rejected for one Deployment must not delay the others. */
    private void logFailure(Pod old, Runnable step) {
        try {
            step.run();
        } catch (KubernetesClientException e) {
            (e.getCode() == 409 || e.getCode() == 404 ? LOG.atDebug() : errors.failed(ObjectKey.of(old)))
                    .addKeyValue("pod", ObjectKey.of(old))
                    .addKeyValue("reason", ApiErrors.message(e))
                    .log("failed to move a replica to another node");
        }
    }

    private List<Pod> activePods(ReplicaSet set) {
        return pods.controlledBy(set.getMetadata().getUid()).stream()
                .filter(PodState::isActive)
                .toList();
    }

    private boolean areAvailable(ReplicaSet set, List<Pod> active) {
        return active.stream().allMatch(MinReady.of(set.getSpec().getMinReadySeconds(), context.clock())::isAvailable);
    }

    private int cancellations(ObjectKey set) {
        Attempt last = attempts.get(set);
        return last == null ? 0 : last.cancellations;
    }

    private long now() {
        return context.nanoTime().getAsLong();
    }

    private static boolean isBeside(Pod pod, Pod other) {
        return pod.getSpec().getNodeName().equals(other.getSpec().getNodeName());
    }

    private static Optional<ObjectKey> replicaSetOf(Pod pod) {
        return Owners.controllerOf(pod)
                .filter(owner -> owner.getKind().equals("ReplicaSet"))
                .map(owner -> new ObjectKey(pod.getMetadata().getNamespace(), owner.getName()));
    }
}
