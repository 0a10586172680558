package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.cri.CriException;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.pod.runtime.RuntimeObserver;
import io.kvorum.kubelet.pod.state.Action;
import io.kvorum.kubelet.pod.state.ContainerRecord;
import io.kvorum.kubelet.pod.state.DesiredState;
import io.kvorum.kubelet.pod.state.DesiredStateTracker;
import io.kvorum.kubelet.pod.state.EphemeralContainers;
import io.kvorum.kubelet.pod.state.ObservedContainer;
import io.kvorum.kubelet.pod.state.ObservedSandbox;
import io.kvorum.kubelet.pod.state.PodObservation;
import io.kvorum.kubelet.pod.state.PodPhase;
import io.kvorum.kubelet.pod.state.PodPlan;
import io.kvorum.kubelet.pod.state.PodStatusGenerator;
import io.kvorum.kubelet.pod.state.RestartBackoff;
import io.kvorum.kubelet.probe.Checks;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.task.BackgroundTask;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sync loop of one pod: observe, plan, act, report, wait. Its task alone accesses the {@link ContainerRecord}s and the {@link
 * PodWorkerState}, which lists the transitions. {@link #set}, {@link #delete} and {@link #wake} are thread-safe and never block.
 */
final class PodWorker {
    private static final Logger LOG = LoggerFactory.getLogger(PodWorker.class);
    private static final Duration REFRESH = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final int MAX_ROUNDS = 20;

    /** A queued update of one container's {@link ContainerRecord}. */
    private record Update(String container, UnaryOperator<ContainerRecord> change) {}

    private static final Update WAKE = new Update(PodPlan.WHOLE_POD, UnaryOperator.identity());

    private final PodWorkerContext context;
    private final PodRef ref;
    private final RuntimeObserver observer;
    private final ObservationCache observation;
    private final StatusPublisher publisher;
    private final DesiredStateTracker tracker;
    private final PodActions actions;
    private final PodAdmitter admitter;
    private final PodResize resize;
    private final ResizeActions resizeActions;
    private final PodProbes probes;
    private final PodHooks hooks;
    private final PodImages images;
    private final BackoffEvents backoffEvents;
    private final PodTimer timer;
    private final StalePodGuard staleGuard;
    private final SandboxRetry sandboxRetry = new SandboxRetry();
    private final PodFailureLog failureLog;
    private final Runnable onRemoved;
    private final BackgroundTask task;
    /** The queued updates. When the queue is full, senders block for at most 5 s; the periodic relist repairs dropped updates. */
    private final BlockingQueue<Update> inbox = new ArrayBlockingQueue<>(256);

    private final Map<String, ContainerRecord> records = new HashMap<>();
    private final PodShutdown.Stopping stopping =
            new PodShutdown.Stopping(new CountDownLatch(1), new CountDownLatch(1));
    private volatile Pod desired;
    private PodWorkerState state = new PodWorkerState.Active();
    private Duration untilNextSync = Duration.ZERO;
    private Instant refreshed = Instant.EPOCH;
    private volatile boolean areVolumesStale;

    /** The parts of {@link PodWorkers} that each worker uses. {@code onRemoved} receives the UID of a pod whose worker has ended. */
    record Owner(
            RuntimeObserver observer,
            StatusPublisher publisher,
            PodAdmitter.NodePods pods,
            BooleanSupplier isListStale,
            Consumer<String> onRemoved) {}

    PodWorker(PodWorkerContext context, Pod desired, Owner owner) {
        this.context = context;
        this.desired = desired;
        this.ref = PodRef.of(desired);
        this.observer = owner.observer();
        var oomKills = new OomKillDetector(context.cgroups());
        this.observation =
                new ObservationCache(previous -> oomKills.correct(pod(), observer.observe(ref.uid(), previous)));
        this.publisher = owner.publisher();
        this.tracker = new DesiredStateTracker(context.events());
        this.actions = new PodActions(context, ref);
        this.admitter = new PodAdmitter(context, owner.pods(), actions, desired, this::wake);
        this.resize = new PodResize(owner.pods().allocations(), context.events(), desired);
        this.resizeActions = new ResizeActions(context);
        this.backoffEvents = new BackoffEvents(context.events());
        this.timer = new PodTimer(context.meters());
        this.staleGuard = new StalePodGuard(context, owner.isListStale());
        Checks checks = new Checks(context.cri());
        this.probes = new PodProbes(ref, context, checks, this::send);
        this.images = new PodImages(context, this::updateRecord, this::send);
        this.hooks = new PodHooks(context, checks, this::send);
        this.failureLog = new PodFailureLog(ref, "failed to sync a pod", "synced a pod after a failure");
        this.onRemoved = () -> owner.onRemoved().accept(ref.uid());
        this.task = PodWorkers.taskFor(desired).build(this::run);
    }

    void start() {
        task.start();
    }

    void set(Pod pod) {
        if (!Objects.equals(
                pod.getMetadata().getAnnotations(), desired.getMetadata().getAnnotations())) {
            // Users update a pod to refresh its volumes immediately.
            areVolumesStale = true;
        }
        if (PodPhase.isOverInApi(pod)) {
            // The next event may be for a pod that the scheduler assigned to the freed resources.
            resize.release();
        }
        desired = pod;
        inbox.offer(WAKE);
    }

    /** Evicts the pod. Returns false if the pod is already terminating. */
    boolean evict(Duration grace, String message) {
        boolean isEvicted = tracker.evict(
                desired, grace, new PodStatusGenerator.Ending(PodStatusGenerator.Ending.EVICTED, message));
        if (isEvicted) {
            wake();
        }
        return isEvicted;
    }

    /** Terminates the pod and gives its resources to a critical pod at once. */
    void preempt() {
        tracker.evict(desired, PodPlan.graceOf(desired), PodStatusGenerator.Ending.PREEMPTED);
        resize.release();
        wake();
    }

    Pod pod() {
        return desired;
    }

    /** Stops the pod because the host shuts down. */
    PodShutdown.Stopping shutDown(Duration grace, boolean failsPod) {
        tracker.shutDown(grace, context.clock().instant(), failsPod);
        wake();
        return stopping;
    }

    /** Signals that the pod's API object was deleted. */
    void delete() {
        tracker.delete();
        resize.release();
        wake();
    }

    void wake() {
        observation.invalidate();
        inbox.offer(WAKE);
    }

    boolean hasSeenExitOf(String id) {
        return task.isClosed() || observation.showsExitOf(id);
    }

    Optional<String> reasonToWait() {
        return staleGuard.reasonToWait();
    }

    void endSandboxBackoff() {
        inbox.offer(new Update(PodPlan.WHOLE_POD, _ -> ContainerRecord.EMPTY));
    }

    /** Stops the worker without waiting for it; containers keep running. */
    void stop() {
        task.cancel();
        wake();
    }

    /** Waits a few seconds for a stopped worker, and stops its probes. */
    void awaitStopped() {
        task.close();
        probes.close();
    }

    /** Waits for an update or the next sync, and syncs the pod once. */
    private void run() throws InterruptedException {
        long waitMillis = sandboxRetry.limit(untilNextSync).toMillis();
        untilNextSync = Duration.ZERO; // After an exception, the task's backoff is the only delay.
        Update first = task.idle(() -> inbox.poll(waitMillis, TimeUnit.MILLISECONDS));
        if (first == null) {
            observation.invalidate();
        }
        applyUpdates(first);
        Pod pod = desired;
        long startNanos = System.nanoTime();
        if (sandboxRetry.isDirectoryRestored(startNanos)) {
            endSandboxBackoff();
        }
        try {
            untilNextSync = sync().map(this::timeUntil).orElse(REFRESH);
            failureLog.succeeded();
            if (state instanceof PodWorkerState.Removed && tracker.isDeleted()) {
                finish();
            }
        } catch (EnvironmentFailed | KubernetesClientException | UncheckedIOException failure) {
            failureLog.failed(failure);
            untilNextSync = failure instanceof CriException ? RETRY : RETRY.multipliedBy(5);
        } finally {
            timer.synced(pod, startNanos);
            if (task.isClosed()) {
                probes.close();
            }
        }
    }

    private Duration timeUntil(Instant time) {
        return Duration.ofMillis(
                Math.clamp(Duration.between(context.clock().instant(), time).toMillis(), 1, REFRESH.toMillis()));
    }

    private void finish() {
        publisher.forget(ref.uid());
        resize.release();
        stopping.containers().countDown();
        stopping.sandbox().countDown();
        onRemoved.run();
        task.cancel();
    }

    private void applyUpdates(@Nullable Update first) {
        for (Update update = first; update != null; update = inbox.poll()) {
            updateRecord(update.container(), update.change());
            if (!update.equals(WAKE)) {
                observation.invalidate();
            }
        }
    }

    /** Observes, reports, plans and acts until nothing is left to do. Returns the time of the next sync. */
    private Optional<Instant> sync() {
        for (int round = 0; round < MAX_ROUNDS && !task.isClosed(); round++) {
            applyUpdates(inbox.poll());
            boolean isShuttingDown = tracker.isShuttingDown();
            staleGuard.beginRound();
            Pod pod = resize.allocate(desired);
            images.followChanges(pod);
            PodObservation observed = observation.current();
            adopt(pod, observed);
            PodPlan.Situation situation = situation(pod, observed);
            staleGuard.check(situation);
            if (!admitter.decide(situation)) {
                return Optional.empty();
            }
            if (admitter.rejected().isPresent() && situation.intent() instanceof DesiredState.Run) {
                report(situation);
                return Optional.empty();
            }
            if (situation.isEnding()) {
                probes.keepOnlyReadiness();
            }
            report(situation);
            maintainCgroups(situation);
            refreshVolumes(situation);
            if (isShuttingDown && !observed.hasRunningContainers()) {
                stopping.containers().countDown();
            }
            PodPlan plan = staleGuard.limit(PodPlan.of(situation));
            if (state instanceof PodWorkerState.Removed || plan.actions().isEmpty()) {
                if (isShuttingDown && observed.isStopped()) {
                    stopping.sandbox().countDown();
                }
                releaseVolumes(situation);
                return plan.wakeAt();
            }
            observation.invalidate();
            for (Action action : plan.actions()) {
                if (!plan.isStopBeforeRemoval(action) || !context.cri().isContainerd()) {
                    execute(action, situation);
                }
            }
        }
        return Optional.of(context.clock().instant().plus(RETRY));
    }

    private void maintainCgroups(PodPlan.Situation situation) {
        context.cgroups().account(situation.pod(), situation.intent() instanceof DesiredState.Run);
        situation.observed().containers().stream()
                .filter(ObservedContainer::isRunning)
                .forEach(container -> context.cgroups().restoreOomGroup(situation.pod(), container.id()));
    }

    /** Releases the volumes and devices of a terminated pod, which keeps only its logs. */
    private void releaseVolumes(PodPlan.Situation situation) {
        boolean isOver =
                PodPhase.isOverInApi(situation.pod()) && situation.observed().isStopped();
        if (isOver && state.holdsVolumes()) {
            actions.letGo(situation.pod());
            state = state.released();
        }
    }

    private PodPlan.Situation situation(Pod pod, PodObservation observed) {
        Instant now = context.clock().instant();
        return new PodPlan.Situation(pod, observed, Map.copyOf(records), resize.state(), tracker.at(pod, now), now);
    }

    private void report(PodPlan.Situation situation) {
        if (!tracker.isDeleted()
                && !(state instanceof PodWorkerState.Removed)
                && !situation.pod().getSpec().getContainers().isEmpty()) {
            PodStatus status = status(situation);
            if (PodPhase.isOver(status)
                    && !situation.pod().getSpec().getResourceClaims().isEmpty()) {
                if (situation.observed().hasRunningContainers()) {
                    return; // Once the API shows the pod as terminated, other pods get its devices.
                }
                actions.releaseClaims(situation.pod());
            }
            publisher.publish(situation.pod(), status);
            timer.reported(status);
            backoffEvents.tell(situation.pod(), status);
        }
    }

    private PodStatus status(PodPlan.Situation situation) {
        Optional<PodStatus> settled = state.finalStatus().or(admitter::rejected);
        if (settled.isPresent()) {
            return settled.get();
        }
        var host = new PodStatusGenerator.Host(
                context.config().identity().addresses(), () -> actions.canMountReadOnlyBelow(situation.pod()));
        PodStatus status = new PodStatusGenerator(situation, host, tracker.ending()).compute();
        if (PodPhase.isOver(status) && !situation.observed().hasRunningContainers()) {
            state = state.terminated(status);
        }
        return status;
    }

    private void refreshVolumes(PodPlan.Situation situation) {
        Instant now = situation.now();
        boolean due = areVolumesStale || refreshed.plus(REFRESH).isBefore(now);
        if (due
                && situation.intent() instanceof DesiredState.Run
                && !situation.observed().containers().isEmpty()) {
            refreshed = now;
            areVolumesStale = false;
            situation.observed().currentSandbox().ifPresent(sandbox -> {
                try {
                    actions.refreshVolumes(situation.pod(), actions.addressesOf(situation.pod(), sandbox));
                } catch (SetupFailed failure) {
                    actions.warn(situation.pod(), failure);
                }
            });
        }
    }

    /** Resumes the probes of containers that were started before the kubelet restarted. */
    private void adopt(Pod pod, PodObservation observed) {
        probes.endAllBut(observed);
        hooks.forgetAllBut(observed);
        resize.forgetAllBut(observed);
        boolean hasAdopted = false;
        for (Container container : PodPhase.allContainers(pod)) {
            Optional<ObservedContainer> running =
                    observed.latest(container.getName()).filter(ObservedContainer::isRunning);
            ContainerRecord record = records.getOrDefault(container.getName(), ContainerRecord.EMPTY);
            if (running.isPresent()
                    && record.probed().filter(running.get().id()::equals).isEmpty()) {
                String id = running.get().id();
                Optional<ContainerStatus> before = PodContainers.publishedStatus(pod, id);
                boolean started = before.map(status -> Boolean.TRUE.equals(status.getStarted()))
                        .orElse(false);
                boolean ready = before.map(status -> Boolean.TRUE.equals(status.getReady()))
                        .orElse(false);
                updateRecord(container.getName(), old -> old.launched(id, RestartBackoff.FIRST, started, ready));
                resize.adopt(id, container, before.map(ContainerStatus::getResources));
                probes.begin(pod, subject(pod, container, id, observed), started);
                hasAdopted = true;
            }
        }
        if (hasAdopted) {
            updateCgroup(pod, observed);
        }
    }

    /** Gives a running pod the limits of the current settings, such as pod-max-pids. */
    private void updateCgroup(Pod pod, PodObservation observed) {
        try {
            resizeActions.settle(resize.actuated(pod, observed));
        } catch (SetupFailed failure) {
            actions.warn(pod, failure);
        }
    }

    private void execute(Action action, PodPlan.Situation situation) {
        switch (action) {
            case Action.CreateSandbox create -> createSandbox(situation.pod(), create.attempt());
            case Action.StopSandbox stop -> context.cri().stopPodSandbox(stop.id());
            case Action.RemoveSandbox remove -> removeSandbox(remove.id(), situation.observed());
            case Action.StartContainer start -> startContainer(start, situation);
            case Action.StopContainer stop -> stopContainer(stop, situation);
            case Action.ReplaceContainer replace -> {
                ObservedContainer target = replace.stop().container();
                updateRecord(target.name(), old -> old.withReplaced(target.id()));
                stopContainer(replace.stop(), situation);
            }
            case Action.ResizeContainers change -> resizeContainers(change.containers(), situation);
            case Action.RemoveContainer remove -> {
                actions.removeContainer(remove.container());
                observer.forget(remove.container().id());
            }
            case Action.TearDown _ ->
                actions.tearDown(situation.pod(), situation.observed().containers());
            case Action.Conclude _ -> {
                if (!tracker.isDeleted()) {
                    publisher.conclude(situation.pod(), status(situation));
                }
                state = new PodWorkerState.Removed();
            }
        }
    }

    private void removeSandbox(String id, PodObservation observed) {
        context.cri().removePodSandbox(id);
        observed.containers().stream()
                .filter(container -> container.sandboxId().equals(id))
                .forEach(container -> observer.forget(container.id()));
    }

    private void createSandbox(Pod pod, int attempt) {
        try {
            if (attempt > 0) {
                String message = "Pod sandbox changed, it will be killed and re-created.";
                context.events().normal(pod, Optional.empty(), "SandboxChanged", message);
            }
            actions.createSandbox(pod, attempt);
            sandboxRetry.succeeded();
        } catch (SetupFailed failure) {
            waitAfterSetup(pod, failure);
        } catch (CriException failure) {
            waitAfterSetup(
                    pod,
                    new SetupFailed("FailedCreatePodSandBox", "Failed to create pod sandbox: " + failure.reason()));
        }
    }

    private void waitAfterSetup(Pod pod, SetupFailed failure) {
        actions.warn(pod, failure);
        Instant until = context.clock().instant().plus(sandboxRetry.failed(failure));
        updateRecord(
                PodPlan.WHOLE_POD,
                old -> old.waitingFor(new ContainerRecord.Waiting(failure.reason(), failure.message()), until));
    }

    private void startContainer(Action.StartContainer start, PodPlan.Situation situation) {
        Pod pod = situation.pod();
        Container container = PodContainers.named(pod, start.name());
        Optional<ObservedSandbox> sandbox = situation.observed().currentSandbox();
        Optional<String> image = sandbox.flatMap(_ -> images.require(pod, container));
        if (image.isEmpty()) {
            return;
        }
        try {
            Optional<String> processesOf = EphemeralContainers.targetId(pod, start.name(), situation.observed());
            resizeActions.settle(resize.actuated(pod, situation.observed()));
            String id = actions.startContainer(
                    pod, container, image.get(), start.attempt(), sandbox.orElseThrow(), processesOf);
            updateRecord(start.name(), old -> old.launched(id, start.nextBackoff(), false, false));
            resize.given(id, container);
            refreshed = situation.now(); // The start has refreshed the volumes.
            begin(pod, container, id, situation.observed());
        } catch (SetupFailed failure) {
            failedToStart(pod, start, failure.reason(), failure.message());
        } catch (CriException failure) {
            failedToStart(pod, start, "RunContainerError", failure.reason());
        }
    }

    private void resizeContainers(List<ObservedContainer> containers, PodPlan.Situation situation) {
        Pod pod = situation.pod();
        resizeActions.widen(resize.actuated(pod, situation.observed()), pod);
        for (ObservedContainer running : containers) {
            Container container = PodContainers.named(pod, running.name());
            Optional<String> failure = resizeActions.update(pod, container, running);
            if (failure.isPresent()) {
                context.events()
                        .warning(pod, Optional.empty(), "ResizeError", ResizeMessage.of("error", pod, failure.get()));
                resize.failed(failure.get(), context.clock().instant().plus(REFRESH));
                return;
            }
            resize.given(running.id(), container);
        }
        resize.succeeded();
        resizeActions.settle(resize.actuated(pod, situation.observed()));
        context.events().normal(pod, Optional.empty(), "ResizeCompleted", ResizeMessage.of("completed", pod, ""));
    }

    private void failedToStart(Pod pod, Action.StartContainer start, String reason, String message) {
        context.events().warning(pod, Optional.of(start.name()), "Failed", "Error: " + message);
        Instant until = context.clock().instant().plus(RestartBackoff.FIRST);
        updateRecord(start.name(), old -> old.waitingFor(new ContainerRecord.Waiting(reason, message), until));
    }

    /** Runs the postStart hook, then starts the probes. */
    private void begin(Pod pod, Container container, String id, PodObservation observed) {
        Checks.Subject subject = subject(pod, container, id, observed);
        boolean isHookRunning = hooks.postStart(pod, subject, () -> probes.begin(pod, subject, false));
        updateRecord(container.getName(), old -> old.withBeginning(isHookRunning));
    }

    private Checks.Subject subject(Pod pod, Container container, String id, PodObservation observed) {
        String address = observed.currentSandbox()
                .map(sandbox -> actions.addressesOf(pod, sandbox))
                .filter(addresses -> !addresses.isEmpty())
                .map(List::getFirst)
                .orElse("127.0.0.1");
        return new Checks.Subject(container, id, address);
    }

    private void stopContainer(Action.StopContainer stop, PodPlan.Situation situation) {
        ObservedContainer target = stop.container();
        Pod pod = situation.pod();
        Instant until = situation.now().plus(stop.grace());
        updateRecord(
                target.name(), old -> old.withStopping(Optional.of(new ContainerRecord.Stopping(target.id(), until))));
        if (situation.isEnding()) {
            beginSidecarHooks(situation, stop.grace());
        } else {
            probes.end(target.id());
        }
        context.events().normal(pod, Optional.of(target.name()), "Killing", stop.why());
        Optional<Checks.Subject> subject = PodContainers.find(pod, target.name())
                .map(each -> subject(pod, each, target.id(), situation.observed()));
        hooks.stop(pod, stop, subject);
    }

    /**
     * Starts the preStop hooks of running sidecars. Sidecars get their stop signal last, but their hooks start together with those of
     * the main containers.
     */
    private void beginSidecarHooks(PodPlan.Situation situation, Duration grace) {
        Pod pod = situation.pod();
        pod.getSpec().getInitContainers().stream()
                .filter(PodPhase::isSidecar)
                .forEach(sidecar -> situation
                        .observed()
                        .latest(sidecar.getName())
                        .filter(ObservedContainer::isRunning)
                        .ifPresent(running -> hooks.beginPreStop(
                                pod, subject(pod, sidecar, running.id(), situation.observed()), grace)));
    }

    /** Applies a change to a container's record. Used only by the pod worker's thread. */
    private void updateRecord(String container, UnaryOperator<ContainerRecord> change) {
        records.put(container, change.apply(records.getOrDefault(container, ContainerRecord.EMPTY)));
    }

    /** Queues a change to a container's record. Called from other threads; the worker's thread applies the change. */
    private void send(String container, UnaryOperator<ContainerRecord> change) {
        try {
            if (!inbox.offer(new Update(container, change), 5, TimeUnit.SECONDS)) {
                LOG.atWarn().addKeyValue("pod", ref.name()).log("the pod worker's queue is full, dropping an update");
            }
        } catch (InterruptedException interrupted) {
            // Results of closing probes may be dropped; all other updates must still be delivered.
            inbox.offer(new Update(container, change));
            Thread.currentThread().interrupt();
        }
    }
}
