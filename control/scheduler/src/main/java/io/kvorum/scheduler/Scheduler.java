package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.Binding;
import io.fabric8.kubernetes.api.model.BindingBuilder;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiErrors;
import io.kvorum.client.DisruptionTarget;
import io.kvorum.client.EventRecorder;
import io.kvorum.client.Informer;
import io.kvorum.client.Informers;
import io.kvorum.client.LoadBalancerPorts;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.PodResourceClaims;
import io.kvorum.client.PodState;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives pending pods a node: one virtual thread decides, others write the decisions down. One per leadership: built
 * before the informers start, started and closed once. Reads pods, nodes, volumes, devices and what pods belong to; writes bindings,
 * the condition PodScheduled and which devices claims have, and deletes pods that must make room.
 */
public final class Scheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);
    private static final Duration FIRST_LISTS = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofSeconds(5);
    /** Bad request, forbidden, invalid. */
    private static final List<Integer> REFUSALS = List.of(400, 403, 422);

    private final ObjectApi api;
    private final Informers informers;
    private final SchedulerConfig config;
    private final InstantSource clock;
    private final EventRecorder events;
    private final Informer<Pod> pods;
    private final DefaultSpread spread;
    private final Informer<PodDisruptionBudget> budgets;
    private final ClaimBinding claims;
    private final DevicesState devices;
    private final DeviceBinding deviceBinding;
    private final ClusterState state;
    private final SchedulingQueue queue = new SchedulingQueue();
    private final ExecutorService writers = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("bind-", 0).factory());
    private final Thread decider;
    private volatile boolean closed;

    public Scheduler(KubernetesClient client, Informers informers, SchedulerConfig config, InstantSource clock) {
        this.api = new ObjectApi(client);
        this.informers = informers;
        this.config = config;
        this.clock = clock;
        this.events = new EventRecorder(api, config.schedulerName(), config.host(), clock);
        this.devices = new DevicesState(config.selectors());
        this.deviceBinding = new DeviceBinding(api, devices);
        this.state = new ClusterState(devices);
        this.pods = informers.of(Pod.class).onChange(this::podChanged);
        this.spread = new DefaultSpread(informers);
        this.budgets = informers.of(PodDisruptionBudget.class);
        informers.of(Node.class).onChange(this::nodeChanged);
        informers.of(Namespace.class).onChange(this::namespaceChanged);
        this.claims = new ClaimBinding(api, informers);
        informers.of(PersistentVolumeClaim.class).onChange(this::claimChanged);
        informers.of(PersistentVolume.class).onChange(this::volumeChanged);
        informers.of(StorageClass.class).onChange(this::storageClassChanged);
        informers.of(CSINode.class).onChange(this::driversChanged);
        informers.of(ResourceClaim.class).onChange((before, after) -> {
            devices.changed(before, after);
            queue.wakeAll();
        });
        informers.of(ResourceSlice.class).onChange((before, after) -> {
            devices.changed(before, after);
            queue.wakeAll();
        });
        informers.of(DeviceClass.class).onChange((before, after) -> {
            devices.changed(before, after);
            queue.wakeAll();
        });
        Informer<CSIDriver> drivers = informers.of(CSIDriver.class);
        Informer<CSIStorageCapacity> reports = informers.of(CSIStorageCapacity.class);
        drivers.onChange((_, _) -> freeStorageChanged(drivers, reports));
        reports.onChange((_, _) -> freeStorageChanged(drivers, reports));
        this.decider = Thread.ofVirtual().name("scheduler").unstarted(this::decide);
    }

    /** Waits until the cluster is known, then begins to decide. */
    public void start() throws InterruptedException {
        while (!informers.start(FIRST_LISTS)) {
            LOG.atWarn()
                    .addKeyValue("waited", FIRST_LISTS)
                    .log("the cluster could not be listed yet; scheduling waits");
        }
        decider.start();
        LOG.atInfo().log("scheduler started");
    }

    @Override
    public void close() {
        closed = true;
        queue.close();
        decider.interrupt();
        writers.shutdownNow();
        events.close();
    }

    private void podChanged(@Nullable Pod before, @Nullable Pod after) {
        claims.changed();
        if (after == null) {
            if (before != null) {
                state.remove(before.getMetadata().getUid());
                queue.remove(ObjectKey.of(before));
                if (PodState.isScheduled(before)) {
                    queue.wakeAll();
                }
            }
            return;
        }
        state.put(after);
        ObjectKey key = ObjectKey.of(after);
        if (isOurs(after)) {
            boolean isNews = before == null
                    || !Objects.equals(before.getSpec(), after.getSpec())
                    || !Objects.equals(
                            before.getMetadata().getLabels(),
                            after.getMetadata().getLabels())
                    || !resourceClaimStatuses(before).equals(resourceClaimStatuses(after));
            if (isNews && state.nodeOf(after.getMetadata().getUid()).isEmpty()) {
                queue.add(key, PodView.of(after).priority());
            }
            if (before != null && isNominated(before) && !isNominated(after)) {
                queue.wakeAll(); // the room that was kept for it is free
            }
        } else {
            queue.remove(key);
            boolean isFreed = PodState.isFinished(after) && (before == null || !PodState.isFinished(before));
            boolean isPlaced = PodState.isScheduled(after) && (before == null || !PodState.isScheduled(before));
            if (isFreed
                    || isPlaced
                    || (before != null && PodState.isScheduled(after) && affectsOthers(before, after))) {
                queue.wakeAll(); // room was freed, or a pod to be near to has come
            }
        }
    }

    /** Affinity and spread depend on a pod's labels and on whether it terminates, and a resize may free resources. */
    private boolean affectsOthers(Pod before, Pod after) {
        return queue.size() > 0
                && (!Objects.equals(
                                before.getMetadata().getLabels(),
                                after.getMetadata().getLabels())
                        || PodState.isDeleting(before) != PodState.isDeleting(after)
                        || !Resources.requestedBy(before).equals(Resources.requestedBy(after)));
    }

    private static List<PodResourceClaimStatus> resourceClaimStatuses(Pod pod) {
        return pod.getStatus() == null ? List.of() : pod.getStatus().getResourceClaimStatuses();
    }

    private static boolean isNominated(Pod pod) {
        return PodView.of(pod).nominatedNode().isPresent();
    }

    private boolean isOurs(Pod pod) {
        String name = pod.getSpec().getSchedulerName();
        return !PodState.isScheduled(pod)
                && PodState.isActive(pod)
                && (name == null || name.isEmpty() || name.equals(config.schedulerName()))
                && pod.getSpec().getSchedulingGates().isEmpty();
    }

    private void nodeChanged(@Nullable Node before, @Nullable Node after) {
        if (after == null) {
            if (before != null) {
                state.removeNode(before.getMetadata().getName());
            }
            return;
        }
        state.put(after);
        boolean matters = before == null
                || !Objects.equals(before.getSpec(), after.getSpec())
                || !Objects.equals(
                        before.getMetadata().getLabels(), after.getMetadata().getLabels())
                || !LoadBalancerPorts.of(before).equals(LoadBalancerPorts.of(after))
                || !NodeView.volumesInUse(before).equals(NodeView.volumesInUse(after))
                || !NodeView.of(before, List.of())
                        .allocatable()
                        .equals(NodeView.of(after, List.of()).allocatable());
        if (matters) {
            queue.wakeAll();
        }
    }

    private void namespaceChanged(@Nullable Namespace before, @Nullable Namespace after) {
        if (after != null) {
            Map<String, String> labels = after.getMetadata().getLabels();
            state.putNamespace(after.getMetadata().getName(), labels == null ? Map.of() : Map.copyOf(labels));
        } else if (before != null) {
            state.removeNamespace(before.getMetadata().getName());
        }
    }

    private void storageClassChanged(@Nullable StorageClass before, @Nullable StorageClass after) {
        if (after != null) {
            state.put(after);
            queue.wakeAll();
        } else if (before != null) {
            state.removeStorageClass(before.getMetadata().getName());
        }
    }

    private void driversChanged(@Nullable CSINode before, @Nullable CSINode after) {
        if (after != null) {
            state.put(after);
            queue.wakeAll();
        } else if (before != null) {
            state.removeDrivers(before.getMetadata().getName());
        }
    }

    private synchronized void freeStorageChanged(Informer<CSIDriver> drivers, Informer<CSIStorageCapacity> reports) {
        state.put(new FreeStorage(drivers.all(), reports.all()));
        queue.wakeAll();
    }

    private void claimChanged(@Nullable PersistentVolumeClaim before, @Nullable PersistentVolumeClaim after) {
        claims.changed();
        if (after != null) {
            state.put(after);
            queue.wakeAll();
        } else if (before != null) {
            state.removeClaim(ObjectKey.of(before));
        }
    }

    private void volumeChanged(@Nullable PersistentVolume before, @Nullable PersistentVolume after) {
        if (after != null) {
            state.put(after);
            queue.wakeAll();
        } else if (before != null) {
            state.removeVolume(before.getMetadata().getName());
        }
    }

    private void decide() {
        while (!closed) {
            try {
                Optional<SchedulingQueue.Attempt> attempt = queue.take(POLL);
                if (attempt.isPresent()) {
                    attempt(attempt.get());
                }
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void attempt(SchedulingQueue.Attempt attempt) {
        try {
            Optional<Pod> found = pods.find(attempt.key()).filter(this::isOurs);
            if (found.isEmpty()
                    || state.nodeOf(found.get().getMetadata().getUid()).isPresent()) {
                queue.remove(attempt.key());
                return;
            }
            if (!PodResourceClaims.areNamed(found.get())) {
                queue.failed(attempt); // its status will tell when its claims are made from their templates
                return;
            }
            PodView pod = spread.applyTo(PodView.of(found.get()));
            ClusterView cluster = state.view();
            switch (Placement.choose(pod, cluster, config.random())) {
                case Placement.On on -> {
                    Map<ObjectKey, AllocationResult> allocations = on.devices();
                    devices.assume(allocations);
                    state.assume(pod, on.node());
                    queue.remove(attempt.key());
                    writers.execute(() -> bind(pod, on.node(), allocations));
                }
                case Placement.Blocked blocked -> {
                    // For a missing or unbound volume claim, upstream appends these two words.
                    String message = blocked.message()
                            + (VolumeFilters.obstacle(pod, cluster).isPresent()
                                    ? " not found"
                                    : remedies(pod, cluster));
                    writers.execute(() -> explain(pod, message, Optional.empty(), Optional.empty()));
                    queue.failed(attempt);
                }
                case Placement.Nowhere nowhere -> {
                    Optional<Preemption> preemption =
                            Preemption.choose(pod, cluster, new DisruptionBudgets(budgets.all()));
                    Optional<String> nominated = preemption
                            .map(Preemption::node)
                            .or(() -> pod.nominatedNode().filter(node -> Preemption.isMakingRoom(pod, cluster)));
                    String message = nowhere.message()
                            + (preemption.isPresent() || cluster.nodes().isEmpty() ? "" : remedies(pod, cluster));
                    writers.execute(() -> explain(pod, message, preemption, nominated));
                    if (nowhere.reasons().containsKey(ResourceClaimFilters.ELSEWHERE)) {
                        List<ObjectKey> withheld = devices.withhold(pod.pod());
                        writers.execute(() -> releaseDevices(pod, withheld));
                    }
                    queue.failed(attempt);
                }
            }
        } catch (RuntimeException e) { // the top of the work on one pod: it is tried again after its back-off
            LOG.atWarn().addKeyValue("pod", attempt.key()).setCause(e).log("scheduling a pod failed");
            queue.failed(attempt);
        }
    }

    /** The end of an unschedulable pod's message: why neither releasing devices nor preemption helps. */
    private static String remedies(PodView pod, ClusterView cluster) {
        String devices = pod.pod().getSpec().getResourceClaims().isEmpty()
                ? "no new claims to deallocate"
                : "still not schedulable";
        return " " + devices + ", preemption: " + Preemption.explain(pod, cluster);
    }

    private void releaseDevices(PodView pod, List<ObjectKey> withheld) {
        try {
            deviceBinding.release(pod.pod(), withheld);
        } catch (RuntimeException e) { // the top of this thread: the pod is tried again, and then its claims
            if (!closed) {
                LOG.atDebug()
                        .addKeyValue("pod", ObjectKey.of(pod.pod()))
                        .setCause(e)
                        .log("devices could not be taken back");
                queue.wakeAll(); // others may have waited for these claims
            }
        }
    }

    private void bind(PodView pod, String node, Map<ObjectKey, AllocationResult> allocations) {
        ObjectKey key = ObjectKey.of(pod.pod());
        try {
            deviceBinding.reserve(pod.pod(), allocations);
            claims.await(pod.pod(), node);
            Binding binding = new BindingBuilder()
                    .withNewMetadata()
                    .withNamespace(key.namespace())
                    .withName(key.name())
                    .withUid(pod.uid())
                    .endMetadata()
                    .withNewTarget()
                    .withKind("Node")
                    .withName(node)
                    .endTarget()
                    .build();
            String path = "/api/v1/namespaces/" + key.namespace() + "/pods/" + key.name() + "/binding";
            api.client().raw(path, "POST", binding);
            events.normal(pod.pod(), "Scheduled", "Successfully assigned " + key + " to " + node);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // another server leads
        } catch (ClaimBinding.Unbound e) {
            takeBack(pod, allocations);
            postpone(pod, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) { // the top of this thread: the promise is taken back and the pod tried again
            takeBack(pod, allocations);
            if (!closed) {
                LOG.atDebug()
                        .addKeyValue("pod", key)
                        .addKeyValue("node", node)
                        .setCause(e)
                        .log("binding failed");
                refusal(e).ifPresentOrElse(why -> postpone(pod, "binding rejected: " + why), () -> retry(key));
            }
        }
    }

    /** Others may have been told that there is no device left for them, and no object changes when there is one again. */
    private void takeBack(PodView pod, Map<ObjectKey, AllocationResult> allocations) {
        state.remove(pod.uid());
        if (!allocations.isEmpty()) {
            queue.wakeAll();
        }
    }

    /** What the server, or a webhook, has against the request as it is: at once it would say the same again. */
    private static Optional<String> refusal(RuntimeException failure) {
        if (!(failure instanceof KubernetesClientException answer) || !REFUSALS.contains(answer.getCode())) {
            return Optional.empty();
        }
        return Optional.of(ApiErrors.message(answer));
    }

    private void postpone(PodView pod, String why) {
        ObjectKey key = ObjectKey.of(pod.pod());
        explain(pod, why, Optional.empty(), Optional.empty());
        pods.find(key).filter(this::isOurs).ifPresent(live -> queue.postpone(key, pod.priority()));
    }

    private void retry(ObjectKey key) {
        Optional<Pod> live = pods.find(key).filter(this::isOurs);
        if (live.isPresent()) {
            queue.add(key, PodView.of(live.get()).priority());
        }
    }

    private void explain(PodView pod, String message, Optional<Preemption> preemption, Optional<String> nominated) {
        try {
            events.warning(pod.pod(), "FailedScheduling", message);
            preemption.ifPresent(choice -> preempt(pod, choice));
            markUnschedulable(pod, message, nominated);
        } catch (RuntimeException e) { // the top of this thread: the pod waits all the same
            if (!closed) {
                LOG.atDebug()
                        .addKeyValue("pod", ObjectKey.of(pod.pod()))
                        .setCause(e)
                        .log("a pod's scheduling failure could not be written down");
            }
        }
    }

    private void preempt(PodView pod, Preemption choice) {
        LOG.atInfo()
                .addKeyValue("pod", ObjectKey.of(pod.pod()))
                .addKeyValue("node", choice.node())
                .addKeyValue(
                        "victims",
                        choice.victims().stream()
                                .map(victim -> ObjectKey.of(victim.pod()).toString())
                                .collect(Collectors.joining(" ")))
                .log("less important pods make room");
        for (PodView victim : choice.victims()) {
            if (!PodState.isDeleting(victim.pod())) {
                events.normal(victim.pod(), "Preempted", "Preempted by pod " + pod.uid() + " on node " + choice.node());
                String message = config.schedulerName() + ": preempting to accommodate a higher priority pod";
                new DisruptionTarget("PreemptionByScheduler", message).mark(api, victim.pod(), clock.instant());
                api.delete(victim.pod(), ObjectApi.Dependents.BACKGROUND);
            }
        }
    }

    private void markUnschedulable(PodView pod, String message, Optional<String> nominated) {
        boolean isKnown = PodState.condition(pod.pod(), "PodScheduled")
                .filter(condition -> "False".equals(condition.getStatus()) && message.equals(condition.getMessage()))
                .filter(condition -> Objects.equals(
                        condition.getObservedGeneration(),
                        pod.pod().getMetadata().getGeneration()))
                .isPresent();
        if (isKnown && nominated.equals(pod.nominatedNode())) {
            return;
        }
        String since = PodState.condition(pod.pod(), "PodScheduled")
                .filter(condition -> "False".equals(condition.getStatus()))
                .map(condition -> condition.getLastTransitionTime())
                .orElse(clock.instant().truncatedTo(ChronoUnit.SECONDS).toString());
        api.changeStatus(
                Pod.class,
                ObjectKey.of(pod.pod()),
                live -> PodState.isScheduled(live)
                        ? live
                        : new PodBuilder(live)
                                .editOrNewStatus()
                                .withNominatedNodeName(nominated.orElse(null))
                                .removeMatchingFromConditions(condition -> "PodScheduled".equals(condition.getType()))
                                .addToConditions(new PodConditionBuilder()
                                        .withType("PodScheduled")
                                        .withStatus("False")
                                        .withObservedGeneration(
                                                pod.pod().getMetadata().getGeneration())
                                        .withReason("Unschedulable")
                                        .withMessage(message)
                                        .withLastTransitionTime(since)
                                        .build())
                                .endStatus()
                                .build());
    }
}
