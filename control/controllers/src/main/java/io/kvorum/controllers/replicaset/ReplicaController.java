package io.kvorum.controllers.replicaset;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiErrors;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.Controller;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.ControllerRefManager;
import io.kvorum.controllers.Expectations;
import io.kvorum.controllers.FailedPodBackoff;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.MinReady;
import io.kvorum.controllers.MutationCache;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.Owners;
import io.kvorum.controllers.PodControl;
import io.kvorum.controllers.PodMoves;
import io.kvorum.controllers.PodTemplates;
import io.kvorum.controllers.ScaleDownOrder;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Maintains the desired number of active pods of ReplicaSets or ReplicationControllers. Reads that kind and pods; writes pods and the
 * kind's status.
 */
public final class ReplicaController<T extends HasMetadata> extends KeyedController {
    private static final int BURST = 500;

    /** The longest time for which a status write waits for the informer to show the pods just created or deleted. */
    private static final Duration STATUS_DELAY = Duration.ofSeconds(1);

    private final ReplicatedKind<T> replicated;
    private final ControllerContext context;
    private final Informer<T> owners;
    private final Informer<Pod> pods;
    private final ControllerRefManager claims;
    private final Expectations expectations = new Expectations(this::enqueueAfter);
    private final PodControl podControl;
    private final FailedPodBackoff backoff;
    private final MutationCache<T> latest;
    private final Map<ObjectKey, Long> statusDueNanos = new ConcurrentHashMap<>();

    private ReplicaController(String name, ReplicatedKind<T> replicated, ControllerContext context) {
        super(name, 5);
        this.replicated = replicated;
        this.context = context;
        this.owners = context.informers().of(replicated.kind());
        this.pods = context.informers().of(Pod.class);
        this.claims = new ControllerRefManager(context.api());
        this.podControl = new PodControl(context, expectations);
        this.backoff = new FailedPodBackoff(FailedPodBackoff.USUAL_LIMIT, context.nanoTime());
        this.latest = new MutationCache<>(owners);
        followOrphans(context.pods().orphans(), followSelectors(owners, replicated::selector));
        pods.onChange((before, after) -> {
            String kind = replicated.kindName();
            boolean isOurs = Owners.isControlledByKind(before, kind) || Owners.isControlledByKind(after, kind);
            if (isOurs && (before == null || after == null || affectsOwner(before, after))) {
                podChanged(expectations, kind, before, after);
            }
        });
    }

    /** Returns true if the change to the pod affects its owner. Binding the pod to a node, for example, does not. */
    private static boolean affectsOwner(Pod before, Pod after) {
        return PodState.isDeleting(before) != PodState.isDeleting(after)
                || PodState.isFinished(before) != PodState.isFinished(after)
                || !PodState.condition(before, "Ready").equals(PodState.condition(after, "Ready"))
                || !Objects.equals(
                        before.getMetadata().getLabels(), after.getMetadata().getLabels())
                || PodMoves.requestsSurge(before) != PodMoves.requestsSurge(after)
                || !Owners.controllerOf(before).equals(Owners.controllerOf(after));
    }

    public static Controller ofReplicaSets(ControllerContext context) {
        return new ReplicaController<>("replicaset", new ReplicaSets(), context);
    }

    public static Controller ofReplicationControllers(ControllerContext context) {
        return new ReplicaController<>("replicationcontroller", new ReplicationControllers(), context);
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<T> found = latest.find(key);
        if (found.isEmpty()) {
            statusDueNanos.remove(key);
            expectations.forget(key);
            backoff.forget(key);
            return Result.done();
        }
        T owner = found.get();
        boolean isUpToDate = expectations.areMet(key);
        if (!isUpToDate && statusDelay(key).isPositive()) {
            return Result.again(statusDelay(key));
        }
        LabelSelector selector = replicated.selector(owner);
        List<Pod> candidates = paced(key, context.pods().orphans().claimableBy(owner, selector)).stream()
                .filter(PodState::isActive)
                .toList();
        List<Pod> active = claims.settle(
                owner,
                candidates,
                pod -> LabelSelectors.matches(selector, pod.getMetadata().getLabels()));
        MinReady minReady = MinReady.of(replicated.minReadySeconds(owner), context.clock());
        int replicas = replicated.replicas(owner);
        int surge = replicas > 1 && active.stream().anyMatch(PodMoves::requestsSurge) ? 1 : 0;
        int missing = replicas + surge - active.size();
        try {
            if (isUpToDate
                    && missing != 0
                    && owner.getMetadata().getDeletionTimestamp() == null
                    && !postponeReplacement(owner, missing)) {
                scale(owner, active, missing);
                statusDueNanos.putIfAbsent(key, System.nanoTime() + STATUS_DELAY.toNanos());
                if (statusDelay(key).isPositive()) {
                    return Result.again(statusDelay(key));
                }
            }
        } catch (KubernetesClientException e) {
            if (!ApiErrors.isNamespaceTerminating(e)) {
                // Each rejection message names a different pod. Writing each message to the status would trigger the
                // next attempt without a back-off.
                ReplicaStatus.Failure failure = replicated
                        .status(owner)
                        .failure()
                        .orElse(new ReplicaStatus.Failure(
                                missing > 0 ? "FailedCreate" : "FailedDelete", ApiErrors.message(e)));
                report(owner, status(owner, active, minReady, Optional.of(failure)));
                throw e;
            }
        }
        report(owner, status(owner, active, minReady, Optional.empty()));
        return minReady.nextChange(active);
    }

    /** The time left until the status must be written. Zero or negative if no write is delayed. */
    private Duration statusDelay(ObjectKey key) {
        Long due = statusDueNanos.get(key);
        return due == null ? Duration.ZERO : Duration.ofNanos(due - System.nanoTime());
    }

    /**
     * Returns true if the owner must wait because its newest pod has failed. Each number of missing pods has its own back-off, so the pods
     * of a lost node are replaced at once.
     */
    private boolean postponeReplacement(T owner, int missing) {
        boolean hasFailed = missing > 0
                && pods.controlledBy(owner.getMetadata().getUid()).stream()
                        .filter(pod -> !PodState.isDeleting(pod))
                        .max(Comparator.comparing((Pod pod) -> pod.getMetadata().getCreationTimestamp())
                                .thenComparing(PodState::isFinished))
                        .filter(PodState::isFinished)
                        .isPresent();
        Duration wait = hasFailed ? backoff.acquire(owner, Integer.toString(missing)) : Duration.ZERO;
        if (wait.isPositive()) {
            enqueueAfter(ObjectKey.of(owner), wait);
        }
        return wait.isPositive();
    }

    private void scale(T owner, List<Pod> active, int missing) {
        if (missing > 0) {
            podControl.createAll(
                    owner,
                    Stream.generate(() -> PodTemplates.pod(owner, replicated.template(owner)))
                            .limit(Math.min(missing, BURST))
                            .toList());
        } else {
            podControl.deleteAll(
                    owner,
                    ScaleDownOrder.leastWantedFirst(active, related(owner)).subList(0, Math.min(-missing, BURST)));
        }
    }

    /**
     * Returns the pods of all ReplicaSets of the same Deployment, so that a rolling update first removes an old pod whose node already
     * has a new pod.
     */
    private List<Pod> related(T owner) {
        return Owners.controllerOf(owner)
                .map(parent -> owners.controlledBy(parent.getUid()).stream()
                        .flatMap(sibling ->
                                pods.controlledBy(sibling.getMetadata().getUid()).stream())
                        .toList())
                .orElse(List.of());
    }

    private ReplicaStatus status(
            T owner, List<Pod> active, MinReady minReady, Optional<ReplicaStatus.Failure> failure) {

        var template = replicated.template(owner);
        Map<String, String> wanted = template.getMetadata() == null
                ? Map.of()
                : OptionalFields.or(template.getMetadata().getLabels());
        return new ReplicaStatus(
                active.size(),
                (int) active.stream()
                        .filter(pod ->
                                LabelSelectors.matches(wanted, pod.getMetadata().getLabels()))
                        .count(),
                (int) active.stream().filter(PodState::isReady).count(),
                (int) active.stream().filter(minReady::isAvailable).count(),
                replicated.countsTerminating() ? terminating(owner) : 0,
                OptionalFields.or(owner.getMetadata().getGeneration(), 0L),
                failure);
    }

    private int terminating(T owner) {
        return (int) pods.controlledBy(owner.getMetadata().getUid()).stream()
                .filter(pod -> PodState.isDeleting(pod) && !PodState.isFinished(pod))
                .count();
    }

    private void report(T owner, ReplicaStatus status) {
        statusDueNanos.remove(ObjectKey.of(owner));
        if (status.equals(replicated.status(owner))) {
            return;
        }
        try {
            latest.add(context.api()
                    .updateStatus(replicated.withStatus(owner, status, OptionalFields.now(context.clock()))));
        } catch (KubernetesClientException e) {
            if (e.getCode() != 404) {
                throw e;
            }
        }
    }
}
