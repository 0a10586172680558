package io.kvorum.controllers.deployment;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiErrors;
import io.kvorum.client.ConditionLists;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.BuiltInDns;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.ControllerRefManager;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.MutationCache;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.Orphans;
import io.kvorum.controllers.Owners;
import io.kvorum.controllers.PodTemplates;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rolls out Deployments by scaling their ReplicaSets. Reads Deployments, ReplicaSets, pods and nodes; writes ReplicaSets, the
 * Deployments' status and their revision annotation.
 */
public final class DeploymentController extends KeyedController {
    private static final int DEFAULT_HISTORY = 10;

    private final ControllerContext context;
    private final Informer<Deployment> deployments;
    private final Informer<ReplicaSet> replicaSets;
    private final Informer<Pod> pods;
    private final Informer<Node> nodes;
    private final ControllerRefManager claims;
    private final Orphans<ReplicaSet> orphans;
    private final MutationCache<Deployment> latest;
    private final StatusWriter statuses;

    public DeploymentController(ControllerContext context) {
        super("deployment", 5);
        this.context = context;
        this.deployments = context.informers().of(Deployment.class);
        this.replicaSets = context.informers().of(ReplicaSet.class);
        this.pods = context.informers().of(Pod.class);
        this.nodes = context.informers().of(Node.class);
        this.claims = new ControllerRefManager(context.api());
        this.orphans = new Orphans<>(replicaSets);
        this.latest = new MutationCache<>(deployments);
        this.statuses = new StatusWriter(context.api(), latest);
        followOwners(replicaSets, "Deployment");
        followOrphans(
                orphans,
                followSelectors(deployments, deployment -> deployment.getSpec().getSelector()));

        nodes.onChange((before, after) -> {
            if (BuiltInDnsStatus.state(before) != BuiltInDnsStatus.state(after)) {
                enqueue(BuiltInDns.COREDNS);
            }
        });
        pods.onChange((before, after) -> {
            if (before != null && (after == null || PodState.isFinished(after))) {
                enqueueRecreating(before); // the new pods can start when the last old pod has terminated
            }
        });
    }

    private static boolean selects(Deployment deployment, ReplicaSet set) {
        return LabelSelectors.matches(
                deployment.getSpec().getSelector(), set.getMetadata().getLabels());
    }

    private void enqueueRecreating(Pod gone) {
        Owners.controllerOf(gone)
                .filter(owner -> owner.getKind().equals("ReplicaSet"))
                .flatMap(owner ->
                        replicaSets.find(new ObjectKey(gone.getMetadata().getNamespace(), owner.getName())))
                .flatMap(Owners::controllerOf)
                .flatMap(owner ->
                        deployments.find(new ObjectKey(gone.getMetadata().getNamespace(), owner.getName())))
                .filter(deployment -> !Rollout.isRolling(deployment))
                .ifPresent(deployment -> enqueue(ObjectKey.of(deployment)));
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<Deployment> found = latest.find(key);
        if (found.isEmpty()) {
            return Result.done();
        }
        Deployment deployment = found.get();
        if (BuiltInDns.isPlaceholder(deployment)) {
            return reportBuiltInDns(deployment);
        }
        List<ReplicaSet> sets = claims.settle(
                deployment,
                orphans.claimableBy(deployment, deployment.getSpec().getSelector()),
                set -> selects(deployment, set));

        Optional<ReplicaSet> current = Revisions.current(deployment, sets);
        if (deployment.getMetadata().getDeletionTimestamp() != null) {
            return report(deployment, current, sets, Progress.counted(deployment, current, sets, now()));
        }
        Optional<DeploymentStatus> toggled = Progress.pausedOrResumed(deployment, now());
        if (toggled.isPresent()) {
            // The write triggers the next reconciliation.
            context.api()
                    .updateStatus(new DeploymentBuilder(deployment)
                            .withStatus(toggled.get())
                            .build());
            return Result.done();
        }
        if (OptionalFields.isTrue(deployment.getSpec().getPaused()) || isRescaled(deployment, sets)) {
            return rescale(deployment, current, sets);
        }

        return Rollout.isRolling(deployment) ? roll(deployment, current, sets) : recreate(deployment, current, sets);
    }

    /** Also deletes the ReplicaSets that remain from a time when the Deployment was not the placeholder. */
    private Result reportBuiltInDns(Deployment deployment) {
        replicaSets.controlledBy(deployment.getMetadata().getUid()).stream()
                .filter(set ->
                        BuiltInDns.COREDNS.namespace().equals(set.getMetadata().getNamespace()))
                .forEach(set -> context.api().delete(set, ObjectApi.Dependents.BACKGROUND));
        statuses.change(deployment, live -> live.setStatus(BuiltInDnsStatus.of(live, nodes.all(), now())));
        return Result.done();
    }

    /** Applies the number of replicas without advancing the rollout. */
    private Result rescale(Deployment deployment, Optional<ReplicaSet> found, List<ReplicaSet> sets) {
        Optional<ReplicaSet> current = found.map(_ -> currentOrNew(deployment, found, sets));
        List<ReplicaSet> old = without(sets, current);
        List<ReplicaSet> all = current.map(set -> with(old, set)).orElse(old);
        Map<String, Integer> counts = Rollout.rescale(deployment, current, old).replicas();
        for (ReplicaSet set : all) {
            int count = counts.getOrDefault(set.getMetadata().getName(), Rollout.count(set));
            if (count != Rollout.count(set) || isRescaled(deployment, List.of(set))) {
                scale(deployment, set, count);
            }
        }
        if (OptionalFields.isTrue(deployment.getSpec().getPaused())) {
            removeHistory(
                    deployment,
                    old.stream()
                            .filter(set -> !counts.containsKey(set.getMetadata().getName()))
                            .toList());
        }
        return report(deployment, current, all, Progress.counted(deployment, current, all, now()));
    }

    private Result roll(Deployment deployment, Optional<ReplicaSet> found, List<ReplicaSet> sets) {
        ReplicaSet current = currentOrNew(deployment, found, sets);
        List<ReplicaSet> old = without(sets, Optional.of(current));
        Rollout.Plan plan = Rollout.roll(deployment, current, old);
        apply(deployment, with(old, current), plan);
        return finish(deployment, current, old);
    }

    private Result recreate(Deployment deployment, Optional<ReplicaSet> found, List<ReplicaSet> sets) {
        List<ReplicaSet> old = without(sets, found);
        Map<String, Integer> counts = new LinkedHashMap<>();
        old.stream()
                .filter(set -> Rollout.count(set) > 0)
                .forEach(set -> counts.put(set.getMetadata().getName(), 0));
        if (!counts.isEmpty()) {
            apply(deployment, sets, new Rollout.Plan(counts));
            return report(deployment, found, sets, judged(deployment, found, sets));
        }
        boolean oldPodsLeft = old.stream()
                .anyMatch(set -> pods.controlledBy(set.getMetadata().getUid()).stream()
                        .anyMatch(pod -> !PodState.isFinished(pod)));
        if (oldPodsLeft) {
            return report(deployment, found, sets, judged(deployment, found, sets));
        }
        ReplicaSet current = currentOrNew(deployment, found, sets);
        int wanted = Rollout.replicas(deployment);
        if (Rollout.count(current) != wanted) {
            apply(
                    deployment,
                    List.of(current),
                    new Rollout.Plan(Map.of(current.getMetadata().getName(), wanted)));
        }
        return finish(deployment, current, old);
    }

    private Result finish(Deployment deployment, ReplicaSet current, List<ReplicaSet> old) {
        List<ReplicaSet> all = with(old, current);
        DeploymentStatus status = judged(deployment, Optional.of(current), all);
        if (Progress.isComplete(deployment, status)) {
            removeHistory(deployment, old);
        }
        return report(deployment, Optional.of(current), all, status);
    }

    private DeploymentStatus judged(Deployment deployment, Optional<ReplicaSet> current, List<ReplicaSet> all) {
        return Progress.judged(deployment, Progress.counted(deployment, current, all, now()), current, now());
    }

    /** Creates or updates the ReplicaSet of the current template, with the newest revision. */
    private ReplicaSet currentOrNew(Deployment deployment, Optional<ReplicaSet> found, List<ReplicaSet> sets) {
        long revision = Revisions.highest(without(sets, found)) + 1;
        if (found.isPresent()) {
            long own = Math.max(revision, Revisions.of(found.get()));
            ReplicaSet current = annotate(deployment, found.get(), own);
            statuses.change(deployment, live -> {
                setRevision(live, own);
                if (lacksProgress(live)) {
                    setProgress(live, "True", "FoundNewReplicaSet", "Found new replica set " + quotedName(current));
                }
            });
            return current;
        }
        ReplicaSet created = create(deployment, revision, Rollout.count(sets));

        statuses.change(deployment, live -> {
            setRevision(live, revision);
            setProgress(live, "True", "NewReplicaSetCreated", "Created new replica set " + quotedName(created));
        });
        return created;
    }

    private static boolean lacksProgress(Deployment deployment) {
        return Progress.hasDeadline(deployment)
                && Progress.condition(Progress.before(deployment), Progress.PROGRESSING)
                        .isEmpty();
    }

    private ReplicaSet create(Deployment deployment, long revision, int total) {
        String hash = PodTemplates.hash(
                deployment.getSpec().getTemplate(), Progress.before(deployment).getCollisionCount());
        ReplicaSet wanted =
                Revisions.newReplicaSet(deployment, hash, revision, Rollout.nextOfCurrent(deployment, 0, total));
        try {
            ReplicaSet created = context.api().create(wanted);
            if (Rollout.count(created) > 0) {
                context.events()
                        .normal(
                                deployment,
                                "ScalingReplicaSet",
                                "Scaled up replica set %s from 0 to %d"
                                        .formatted(created.getMetadata().getName(), Rollout.count(created)));
            }
            return created;
        } catch (KubernetesClientException e) {
            if (e.getCode() == 409) {
                return existingOrCollision(deployment, wanted);
            }
            if (!ApiErrors.isNamespaceTerminating(e)) {
                String message = "Failed to create new replica set \"%s\": %s"
                        .formatted(wanted.getMetadata().getName(), ApiErrors.message(e));
                context.events().warning(deployment, "ReplicaSetCreateError", message);
                statuses.change(deployment, live -> setProgress(live, "False", "ReplicaSetCreateError", message));
            }
            throw e;
        }
    }

    /**
     * Handles a ReplicaSet name that is already in use, either from this controller's earlier write or from another template with the
     * same hash.
     */
    private ReplicaSet existingOrCollision(Deployment deployment, ReplicaSet wanted) {
        Optional<ReplicaSet> existing = context.api()
                .find(ReplicaSet.class, ObjectKey.of(wanted))
                .filter(set -> Owners.isControlledBy(set, deployment))
                .filter(set -> PodTemplates.areEqual(
                        set.getSpec().getTemplate(), wanted.getSpec().getTemplate(), Revisions.HASH_LABEL));
        if (existing.isPresent()) {
            return existing.get();
        }
        statuses.change(
                deployment,
                live -> live.getStatus()
                        .setCollisionCount(OptionalFields.or(live.getStatus().getCollisionCount(), 0) + 1));
        throw new IllegalStateException(
                "the name " + wanted.getMetadata().getName() + " is taken by another template; trying the next hash");
    }

    private ReplicaSet annotate(Deployment deployment, ReplicaSet set, long revision) {
        Map<String, String> present = OptionalFields.or(set.getMetadata().getAnnotations());
        Map<String, String> wanted = Revisions.annotations(deployment, present, revision);
        boolean sameReadiness = OptionalFields.or(set.getSpec().getMinReadySeconds(), 0)
                == OptionalFields.or(deployment.getSpec().getMinReadySeconds(), 0);
        if (wanted.equals(present) && sameReadiness) {
            return set;
        }
        return context.api()
                .update(new ReplicaSetBuilder(set)
                        .editMetadata()
                        .withAnnotations(wanted)
                        .endMetadata()
                        .editSpec()
                        .withMinReadySeconds(deployment.getSpec().getMinReadySeconds())
                        .endSpec()
                        .build());
    }

    private static void setRevision(Deployment copy, long revision) {
        copy.getMetadata().getAnnotations().put(Revisions.REVISION, Long.toString(revision));
    }

    private static String quotedName(ReplicaSet set) {
        return "\"" + set.getMetadata().getName() + "\"";
    }

    private void setProgress(Deployment copy, String value, String reason, String message) {
        if (Progress.hasDeadline(copy)) {
            copy.setStatus(Progress.with(copy.getStatus(), Progress.PROGRESSING, value, reason, message, now()));
        }
    }

    private void apply(Deployment deployment, List<ReplicaSet> sets, Rollout.Plan plan) {
        plan.replicas()
                .forEach((name, count) -> sets.stream()
                        .filter(set -> set.getMetadata().getName().equals(name))
                        .filter(set -> Rollout.count(set) != count)
                        .forEach(set -> scale(deployment, set, count)));
    }

    private void scale(Deployment deployment, ReplicaSet set, int count) {
        context.api()
                .update(new ReplicaSetBuilder(set)
                        .editMetadata()
                        .addToAnnotations(Revisions.sizeAnnotations(deployment))
                        .endMetadata()
                        .editSpec()
                        .withReplicas(count)
                        .endSpec()
                        .build());
        if (count == Rollout.count(set)) {
            return;
        }
        context.events()
                .normal(
                        deployment,
                        "ScalingReplicaSet",
                        "Scaled %s replica set %s from %d to %d"
                                .formatted(
                                        count > Rollout.count(set) ? "up" : "down",
                                        set.getMetadata().getName(),
                                        Rollout.count(set),
                                        count));
    }

    private void removeHistory(Deployment deployment, List<ReplicaSet> old) {
        int kept = OptionalFields.or(deployment.getSpec().getRevisionHistoryLimit(), DEFAULT_HISTORY);
        List<ReplicaSet> empty = old.stream()
                .filter(set -> set.getMetadata().getDeletionTimestamp() == null)
                .filter(set -> Rollout.count(set) == 0 && Rollout.running(List.of(set)) == 0)
                .sorted(Comparator.comparingLong(Revisions::of))
                .toList();
        for (ReplicaSet set : empty.subList(0, Math.max(0, empty.size() - kept))) {
            context.api().delete(set, ObjectApi.Dependents.BACKGROUND);
        }
    }

    private Result report(
            Deployment deployment, Optional<ReplicaSet> current, List<ReplicaSet> all, DeploymentStatus judged) {
        DeploymentStatus status = withReplicaFailure(judged, current, all);
        if (!status.equals(deployment.getStatus())) {
            statuses.change(deployment, live -> live.setStatus(keepingNewer(live, deployment, status)));
        }
        return Progress.untilDeadline(deployment, status, now())
                .map(Result::again)
                .orElse(Result.done());
    }

    /** Returns the status, which was computed from a stale copy, with the conditions that were written since and that it has not changed. */
    private static DeploymentStatus keepingNewer(Deployment live, Deployment seen, DeploymentStatus status) {
        DeploymentStatus written = Progress.before(live);
        boolean isUntouched = Progress.condition(status, Progress.PROGRESSING)
                .equals(Progress.condition(Progress.before(seen), Progress.PROGRESSING));
        Set<String> owned = isUntouched
                ? Set.of("Available", "ReplicaFailure")
                : Set.of("Available", "ReplicaFailure", Progress.PROGRESSING);
        DeploymentStatus merged = Progress.status(status);
        if (!written.getConditions().equals(Progress.before(seen).getConditions())) {
            merged.setConditions(ConditionLists.withOwned(
                    written.getConditions(), status.getConditions(), owned, DeploymentCondition::getType));
        }
        merged.setCollisionCount(written.getCollisionCount());
        return merged;
    }

    private DeploymentStatus withReplicaFailure(
            DeploymentStatus status, Optional<ReplicaSet> current, List<ReplicaSet> all) {
        List<ReplicaSet> first = current.map(List::of).orElse(List.of());
        return Stream.concat(first.stream(), all.stream())
                .filter(set -> set.getStatus() != null)
                .flatMap(set -> set.getStatus().getConditions().stream())
                .filter(condition -> "ReplicaFailure".equals(condition.getType()))
                .findFirst()
                .map(failure -> Progress.with(
                        status,
                        "ReplicaFailure",
                        failure.getStatus(),
                        OptionalFields.or(failure.getReason(), ""),
                        OptionalFields.or(failure.getMessage(), ""),
                        now()))
                .orElseGet(() -> Progress.without(status, "ReplicaFailure"));
    }

    private static boolean isRescaled(Deployment deployment, List<ReplicaSet> sets) {
        String desired = Integer.toString(Rollout.replicas(deployment));
        return sets.stream()
                .filter(set -> Rollout.count(set) > 0)
                .map(set ->
                        OptionalFields.or(set.getMetadata().getAnnotations()).get(Revisions.DESIRED))
                .anyMatch(known -> known != null && !known.equals(desired));
    }

    private static List<ReplicaSet> without(List<ReplicaSet> sets, Optional<ReplicaSet> one) {
        return sets.stream()
                .filter(set -> one.isEmpty()
                        || !set.getMetadata()
                                .getUid()
                                .equals(one.get().getMetadata().getUid()))
                .toList();
    }

    private static List<ReplicaSet> with(List<ReplicaSet> sets, ReplicaSet one) {
        List<ReplicaSet> all = new ArrayList<>(sets);
        all.add(one);
        return all;
    }

    private Instant now() {
        return context.clock().instant();
    }
}
