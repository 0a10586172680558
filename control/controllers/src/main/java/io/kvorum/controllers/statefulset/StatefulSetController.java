package io.kvorum.controllers.statefulset;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatusBuilder;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.ControllerRefManager;
import io.kvorum.controllers.Expectations;
import io.kvorum.controllers.FailedPodBackoff;
import io.kvorum.controllers.IntOrPercent;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.MetadataPatch;
import io.kvorum.controllers.MinReady;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.SelectorIndex;
import io.kvorum.controllers.TemplateHistory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Creates the pods of StatefulSets in ordinal order, and deletes and updates them in reverse order. Reads StatefulSets, pods and
 * revisions; writes pods, claims, revisions and the StatefulSets' status.
 */
public final class StatefulSetController extends KeyedController {
    private static final String BY_CLAIM_PREFIX = "statefulset-claim-prefix";

    private final ControllerContext context;
    private final Informer<StatefulSet> sets;

    private final Informer<PersistentVolumeClaim> volumeClaims;
    private final TemplateHistory history;
    private final ControllerRefManager claims;
    private final StatefulPods statefulPods;
    private final FailedPodBackoff backoff;
    private final Expectations expectations = new Expectations(this::enqueueAfter);

    public StatefulSetController(ControllerContext context) {
        super("statefulset", 3);
        this.context = context;
        this.sets = context.informers().of(StatefulSet.class);
        Informer<Pod> pods = context.informers().of(Pod.class);
        this.history = new TemplateHistory(context.api(), context.informers().of(ControllerRevision.class));
        this.claims = new ControllerRefManager(context.api());
        this.volumeClaims = context.informers().of(PersistentVolumeClaim.class);
        this.statefulPods = new StatefulPods(context, expectations, volumeClaims);
        this.backoff = new FailedPodBackoff(FailedPodBackoff.USUAL_LIMIT, context.nanoTime());
        sets.addIndex(BY_CLAIM_PREFIX, StatefulSetController::claimPrefixes);
        volumeClaims.addIndex(BY_CLAIM_PREFIX, claim -> List.of(prefix(claim)));
        SelectorIndex selectors = followSelectors(sets, set -> set.getSpec().getSelector());
        pods.onChange((before, after) -> podChanged(expectations, "StatefulSet", before, after));
        followOrphans(context.pods().orphans(), selectors);
        Informer<ControllerRevision> revisions = context.informers().of(ControllerRevision.class);
        followOwners(revisions, "StatefulSet");
        followOrphans(history.orphans(), selectors);
        volumeClaims.onChange((before, after) -> {
            if (after == null || before == null) {
                PersistentVolumeClaim claim = newest(before, after);
                String name = claim.getMetadata().getName();
                sets.byIndex(BY_CLAIM_PREFIX, prefix(claim)).stream()
                        .filter(set -> PodIdentity.ordinalOfClaim(set, name) >= 0)
                        .forEach(set -> enqueue(ObjectKey.of(set)));
            }
        });
    }

    /** The keys of the set's claims without their ordinals. */
    private static List<String> claimPrefixes(StatefulSet set) {
        return set.getSpec().getVolumeClaimTemplates().stream()
                .map(template -> set.getMetadata().getNamespace() + "/"
                        + template.getMetadata().getName() + "-"
                        + set.getMetadata().getName() + "-")
                .distinct()
                .toList();
    }

    private static String prefix(PersistentVolumeClaim claim) {
        String key = ObjectKey.of(claim).toString();
        return key.substring(0, key.lastIndexOf('-') + 1);
    }

    private static boolean selects(StatefulSet set, HasMetadata object) {
        return LabelSelectors.matches(
                set.getSpec().getSelector(), object.getMetadata().getLabels());
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<StatefulSet> found = sets.find(key);
        if (found.isEmpty()) {
            expectations.forget(key);
            backoff.forget(key);
            return Result.done();
        }
        StatefulSet set = found.get();
        boolean isUpToDate = expectations.areMet(key);
        NavigableMap<Integer, Pod> mine = new TreeMap<>();
        claims.settle(
                        set,
                        paced(
                                key,
                                context.pods()
                                        .orphans()
                                        .claimableBy(set, set.getSpec().getSelector())),
                        pod -> PodIdentity.ordinal(set, pod) >= 0 && selects(set, pod))
                .forEach(pod -> mine.put(PodIdentity.ordinal(set, pod), pod));
        if (set.getMetadata().getDeletionTimestamp() != null) {
            // Do not create a revision: the garbage collector may just have deleted it.
            Optional.ofNullable(set.getStatus())
                    .map(StatefulSetStatus::getUpdateRevision)
                    .ifPresent(revision -> new Round(key, set, mine, revision).report());
            return Result.done();
        }
        ControllerRevision update = history.current(set, set.getSpec().getTemplate());
        Round round = new Round(key, set, mine, update.getMetadata().getName());
        round.settleClaims();
        try {
            if (isUpToDate) {
                round.play();
            }
        } finally {
            round.report();
        }
        round.prune();
        return round.minReady.nextChange(mine.values());
    }

    /** One reconciliation of one StatefulSet. */
    private final class Round {
        private final ObjectKey key;
        private final StatefulSet set;
        private final NavigableMap<Integer, Pod> mine;
        private final String updateName;
        private final String currentName;
        private final int first;
        private final int replicas;
        private final boolean inOrder;
        private final MinReady minReady;

        Round(ObjectKey key, StatefulSet set, NavigableMap<Integer, Pod> mine, String updateName) {
            this.key = key;
            this.set = set;
            this.mine = mine;
            this.updateName = updateName;
            String known = set.getStatus() == null ? null : set.getStatus().getCurrentRevision();
            this.currentName = known == null || known.isEmpty() ? updateName : known;
            this.first = set.getSpec().getOrdinals() == null
                    ? 0
                    : OptionalFields.or(set.getSpec().getOrdinals().getStart(), 0);
            // Ordinals end at the largest int.
            this.replicas =
                    (int) Math.min(OptionalFields.or(set.getSpec().getReplicas(), 1), Integer.MAX_VALUE + 1L - first);
            this.minReady = MinReady.of(set.getSpec().getMinReadySeconds(), context.clock());
            this.inOrder = !"Parallel".equals(set.getSpec().getPodManagementPolicy());
        }

        /** Sets the owners of claims before any pod is deleted, so that the retention policy applies. */
        void settleClaims() {
            List<PersistentVolumeClaim> named = claimPrefixes(set).stream()
                    .flatMap(prefix -> volumeClaims.byIndex(BY_CLAIM_PREFIX, prefix).stream())
                    .toList();
            for (PersistentVolumeClaim claim : named) {
                int ordinal =
                        PodIdentity.ordinalOfClaim(set, claim.getMetadata().getName());
                if (ordinal < 0 || claim.getMetadata().getDeletionTimestamp() != null) {
                    continue;
                }

                if (ClaimRetention.isOverruled(set, claim)) {
                    context.events()
                            .warning(
                                    set,
                                    "ConflictingController",
                                    "PersistentVolumeClaim "
                                            + claim.getMetadata().getName()
                                            + " has a conflicting OwnerReference that acts as a manging controller, the retention policy is ignored for this claim"); // upstream's spelling
                }
                List<OwnerReference> owners =
                        ClaimRetention.owners(set, claim, isWanted(ordinal), Optional.ofNullable(mine.get(ordinal)));
                if (!owners.equals(claim.getMetadata().getOwnerReferences()) && claims.isStillWanted(set)) {
                    MetadataPatch.replace(context.api(), claim, "ownerReferences", owners);
                }
            }
        }

        /**
         * Creates, deletes and updates pods. With OrderedReady, performs only one such step, and only after the previous step is
         * complete.
         */
        void play() {
            if (!grow() || !shrink() || isOnDelete()) {
                return;
            }
            if (maxUnavailable() == 1) {
                rollOne();
            } else {
                rollSeveral();
            }
        }

        private boolean grow() {
            for (int ordinal = first; isWanted(ordinal); ordinal++) {
                Pod pod = mine.get(ordinal);
                boolean goesOn = pod == null ? create(ordinal) : tend(pod);
                if (!goesOn && inOrder) {
                    return false;
                }
            }
            return true;
        }

        /** Creates the pod with this ordinal; returns false if the other pods must wait for it. */
        private boolean create(int ordinal) {
            boolean isOld = ordinal - first < keptAtCurrentRevision() && !currentName.equals(updateName);
            Optional<PodTemplateSpec> old =
                    isOld ? history.template(new ObjectKey(key.namespace(), currentName)) : Optional.empty();
            Pod pod = PodIdentity.pod(
                    set, old.orElse(set.getSpec().getTemplate()), ordinal, old.isPresent() ? currentName : updateName);
            statefulPods.create(set, pod);
            return false;
        }

        /**
         * Returns the number of leading ordinals whose pods are recreated with the current revision. Without a partition, these are the
         * pods that the update has not reached yet.
         */
        private int keptAtCurrentRevision() {
            var strategy = set.getSpec().getUpdateStrategy();
            boolean hasPartition = strategy == null || strategy.getRollingUpdate() != null;
            return hasPartition || isOnDelete() || set.getStatus() == null
                    ? partition()
                    : OptionalFields.or(set.getStatus().getCurrentReplicas(), 0);
        }

        private boolean tend(Pod pod) {
            if (PodState.isFinished(pod)) {
                Duration wait = PodState.isDeleting(pod)
                        ? Duration.ZERO
                        : backoff.acquire(set, pod.getMetadata().getName());
                if (wait.isPositive()) {
                    enqueueAfter(key, wait);
                } else {
                    delete(pod);
                }
                return false;
            }
            if (PodState.phase(pod).equals("Pending")) {
                statefulPods.createClaims(set, pod); // the claims may have been deleted
            }
            statefulPods.restoreLabels(set, pod);
            return isAvailable(pod);
        }

        /**
         * Deletes the pods whose ordinals are out of range; returns false if later steps must wait. With OrderedReady, an unavailable
         * pod is deleted only if all pods with lower ordinals are available.
         */
        private boolean shrink() {
            for (Map.Entry<Integer, Pod> entry : mine.descendingMap().entrySet()) {
                if (isWanted(entry.getKey())) {
                    continue;
                }
                if (!inOrder
                        || isAvailable(entry.getValue())
                        || mine.headMap(entry.getKey()).values().stream().allMatch(this::isAvailable)) {
                    delete(entry.getValue());
                }
                if (inOrder) {
                    return false;
                }
            }
            return true;
        }

        private boolean isWanted(int ordinal) {
            return ordinal >= first && ordinal - first < replicas;
        }

        /** Replaces the last outdated pod once all pods after it are available. */
        private void rollOne() {
            for (int ordinal = first + (replicas - 1); ordinal - first >= partition(); ordinal--) {
                Pod pod = mine.get(ordinal);
                if (pod != null && !PodIdentity.isOf(pod, updateName)) {
                    delete(pod);
                    return;
                }
                if (pod == null || !isAvailable(pod)) {
                    return;
                }
            }
        }

        private void rollSeveral() {

            int mayGo = maxUnavailable()
                    - (int) IntStream.rangeClosed(first, first + (replicas - 1))
                            .mapToObj(mine::get)
                            .filter(pod -> pod == null || !isAvailable(pod))
                            .count();
            for (int ordinal = first + (replicas - 1); ordinal - first >= partition(); ordinal--) {
                Pod pod = mine.get(ordinal);
                if (pod == null || PodIdentity.isOf(pod, updateName) || PodState.isDeleting(pod)) {
                    continue;
                }
                if (!isAvailable(pod)) { // the pod is unavailable anyway, and the new template may fix it
                    delete(pod);
                } else if (mayGo > 0) {
                    delete(pod);
                    mayGo--;
                }
            }
        }

        private int maxUnavailable() {
            var strategy = set.getSpec().getUpdateStrategy();
            return strategy == null || strategy.getRollingUpdate() == null
                    ? 1
                    : Math.max(
                            1,
                            IntOrPercent.roundedUp(strategy.getRollingUpdate().getMaxUnavailable(), replicas, "1"));
        }

        private void delete(Pod pod) {
            statefulPods.delete(set, pod);
        }

        private boolean isOnDelete() {
            return set.getSpec().getUpdateStrategy() != null
                    && "OnDelete".equals(set.getSpec().getUpdateStrategy().getType());
        }

        private int partition() {
            var strategy = set.getSpec().getUpdateStrategy();
            return strategy == null || strategy.getRollingUpdate() == null
                    ? 0
                    : OptionalFields.or(strategy.getRollingUpdate().getPartition(), 0);
        }

        private boolean isAvailable(Pod pod) {
            return !PodState.isDeleting(pod) && isRunningAndReady(pod) && minReady.isAvailable(pod);
        }

        private static boolean isRunningAndReady(Pod pod) {
            return PodState.phase(pod).equals("Running") && PodState.isReady(pod);
        }

        private long countOf(String revision) {
            return mine.values().stream()
                    .filter(pod -> !PodState.isDeleting(pod) && PodIdentity.isOf(pod, revision))
                    .count();
        }

        void report() {
            List<Pod> ready =
                    mine.values().stream().filter(Round::isRunningAndReady).toList();
            boolean isRolledOut = !isOnDelete() && countOf(updateName) >= replicas && ready.size() >= replicas;
            String current = isRolledOut ? updateName : currentName;

            StatefulSetStatus before = set.getStatus() == null ? new StatefulSetStatus() : set.getStatus();
            StatefulSetStatus status = new StatefulSetStatusBuilder(before)
                    .withObservedGeneration(set.getMetadata().getGeneration())
                    .withReplicas(mine.size())
                    .withReadyReplicas(OptionalFields.omitZero(ready.size()))
                    .withAvailableReplicas(
                            (int) ready.stream().filter(minReady::isAvailable).count())
                    .withUpdatedReplicas(OptionalFields.omitZero(countOf(updateName)))
                    .withCurrentReplicas(OptionalFields.omitZero(countOf(current)))
                    .withCurrentRevision(current)
                    .withUpdateRevision(updateName)
                    .withCollisionCount(OptionalFields.or(before.getCollisionCount(), 0))
                    .build();
            if (!status.equals(before)) {
                context.api()
                        .updateStatus(
                                new StatefulSetBuilder(set).withStatus(status).build());
            }
        }

        void prune() {
            history.prune(
                    set,
                    revision -> isUsed(revision.getMetadata().getName()),
                    OptionalFields.or(set.getSpec().getRevisionHistoryLimit(), 10));
        }

        private boolean isUsed(String revision) {
            return revision.equals(updateName)
                    || revision.equals(currentName)
                    || mine.values().stream().anyMatch(pod -> PodIdentity.isOf(pod, revision));
        }
    }
}
