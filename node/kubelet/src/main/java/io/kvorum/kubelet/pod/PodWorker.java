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
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sync loop of one pod: observe, plan, act, report, wait. It runs on a dedicated thread, which alone accesses the {@link
 * ContainerRecord}s. {@link #desire}, {@link #vanish} and {@link #poke} are thread-safe and never block.
 */
final class PodWorker {
    private static final Logger LOG = LoggerFactory.getLogger(PodWorker.class);
    private static final Duration REFRESH = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration LONGEST_SETUP_RETRY = Duration.ofMinutes(2);
    private static final int MAX_ROUNDS = 20;

    /** A queued update of one container's {@link ContainerRecord}. */
    private record News(String container, UnaryOperator<ContainerRecord> change) {}

    private static final News POKE = new News(PodPlan.WHOLE_POD, UnaryOperator.identity());

    private final PodWorkerContext environment;
    private final PodRef ref;
    private final RuntimeObserver runtime;
    private final StatusPublisher publisher;
    private final DesiredStateTracker intent;
    private final PodActions acts;
    private final PodAdmitter admission;
    private final PodResize resize;
    private final ResizeActions resizeActs;
    private final PodProbes probes;
    private final PodHooks hooks;
    private final PodImages images;
    private final BackoffEvents backoffs;
    private final PodTimer timer;
    /** The queued updates. When the queue is full, senders block for at most 5 s; the periodic relist repairs dropped updates. */
    private final BlockingQueue<News> inbox = new ArrayBlockingQueue<>(256);

    private final Map<String, ContainerRecord> notes = new HashMap<>();
    private final PodShutdown.Stopping stopping =
            new PodShutdown.Stopping(new CountDownLatch(1), new CountDownLatch(1));
    private volatile Pod desired;
    private volatile boolean stopped;
    private PodObservation lastObserved = PodObservation.NOTHING;
    private Instant refreshed = Instant.EPOCH;
    private volatile boolean areVolumesOld;
    private int setupFailures;
    private boolean concluded;
    private boolean volumesLetGo;

    /** The pod's final status, set once the pod has terminated. It stays available after a deletion has removed the containers. */
    private Optional<PodStatus> finalStatus = Optional.empty();

    PodWorker(
            PodWorkerContext environment,
            Pod desired,
            RuntimeObserver runtime,
            StatusPublisher publisher,
            PodAdmitter.NodePods node) {
        this.environment = environment;
        this.desired = desired;
        this.ref = PodRef.of(desired);
        this.runtime = runtime;
        this.publisher = publisher;
        this.intent = new DesiredStateTracker(environment.events());
        this.acts = new PodActions(environment, ref);
        this.admission = new PodAdmitter(environment, node, acts, desired, this::poke);
        this.resize = new PodResize(node.allocations(), environment.events(), desired);
        this.resizeActs = new ResizeActions(environment);
        this.backoffs = new BackoffEvents(environment.events());
        this.timer = new PodTimer(environment.meters());
        Checks checks = new Checks(environment.cri());
        this.probes = new PodProbes(ref, environment, checks, this::send);
        this.images = new PodImages(environment, this::note, this::send);
        this.hooks = new PodHooks(environment, checks, this::send);
    }

    void desire(Pod pod) {
        if (!Objects.equals(
                pod.getMetadata().getAnnotations(), desired.getMetadata().getAnnotations())) {
            // Users update a pod to refresh its volumes immediately.
            areVolumesOld = true;
        }
        if (PodPhase.isOverInApi(pod)) {
            resize.release(); // Release immediately, because the next event may be for a pod that the scheduler
            // assigned to the freed resources.
        }
        desired = pod;
        poke();
    }

    /** Evicts the pod. Returns false if the pod is already terminating. */
    boolean evict(Duration grace, String message) {
        boolean isNews =
                intent.evict(desired, grace, new PodStatusGenerator.Ending(PodStatusGenerator.Ending.EVICTED, message));
        if (isNews) {
            poke();
        }
        return isNews;
    }

    /** Terminates the pod and gives its resources to a critical pod at once. */
    void preempt() {
        intent.evict(desired, PodPlan.graceOf(desired), PodStatusGenerator.Ending.PREEMPTED);
        resize.release();
        poke();
    }

    Pod pod() {
        return desired;
    }

    /** Stops the pod because the host shuts down. */
    PodShutdown.Stopping shutDown(Duration grace, boolean failsPod) {
        intent.shutDown(grace, environment.clock().instant(), failsPod);
        poke();
        return stopping;
    }

    /** Signals that the pod's API object was deleted. */
    void vanish() {
        intent.vanish();
        resize.release();
        poke();
    }

    void poke() {
        inbox.offer(POKE);
    }

    /** Stops the thread only; containers keep running. */
    void leave() {
        stopped = true;
        poke();
    }

    /** Runs until the pod is removed or {@link #leave} is called. Returns true if the pod was removed. */
    boolean live() {
        while (!stopped) {
            Optional<Instant> wakeAt = Optional.empty();
            try {
                wakeAt = timedStep();
                if (isOver()) {
                    publisher.forget(ref.uid());
                    resize.release();
                    probes.close();
                    stopping.containers().countDown();
                    stopping.sandbox().countDown();
                    return true;
                }
            } catch (CriException failure) {
                LOG.atWarn()
                        .addKeyValue("pod", ref.name())
                        .addKeyValue("why", failure.getMessage())
                        .log("failed to sync a pod");
                wakeAt = Optional.of(environment.clock().instant().plus(RETRY));
            } catch (UncheckedIOException | KubernetesClientException stuck) {
                LOG.atWarn()
                        .addKeyValue("pod", ref.name())
                        .addKeyValue("why", stuck.getMessage())
                        .log("failed to sync a pod");
                wakeAt = Optional.of(environment.clock().instant().plus(RETRY.multipliedBy(5)));
            } catch (RuntimeException failure) {
                LOG.atError().addKeyValue("pod", ref.name()).setCause(failure).log("failed to sync a pod");
                wakeAt = Optional.of(environment.clock().instant().plus(RETRY.multipliedBy(5)));
            }
            awaitNews(wakeAt);
        }
        probes.close();
        return false;
    }

    private boolean isOver() {
        return concluded && intent.hasVanished();
    }

    private void awaitNews(Optional<Instant> wakeAt) {
        Instant now = environment.clock().instant();
        Duration wait = wakeAt.map(at -> Duration.between(now, at))
                .filter(time -> time.compareTo(REFRESH) < 0)
                .orElse(REFRESH);
        try {
            applyNews(inbox.poll(Math.max(1, wait.toMillis()), TimeUnit.MILLISECONDS));
        } catch (InterruptedException interrupted) {
            stopped = true;
            Thread.currentThread().interrupt();
        }
    }

    private void applyNews(@Nullable News first) {
        for (News news = first; news != null; news = inbox.poll()) {
            note(news.container(), news.change());
        }
    }

    private Optional<Instant> timedStep() {
        Pod pod = desired;
        long startNanos = System.nanoTime();
        try {
            return step();
        } finally {
            timer.synced(pod, startNanos);
        }
    }

    /** Observes, reports, plans and acts until nothing is left to do. Returns the time of the next sync. */
    private Optional<Instant> step() {
        for (int round = 0; round < MAX_ROUNDS && !stopped; round++) {
            applyNews(inbox.poll());
            boolean isShuttingDown = intent.isShuttingDown();
            Pod pod = resize.allocate(desired);
            images.followChanges(pod);
            PodObservation observed = runtime.observe(ref.uid(), lastObserved);
            lastObserved = observed;
            adopt(pod, observed);
            PodPlan.Situation situation = situation(pod, observed);
            if (!admission.decide(situation)) {
                return Optional.empty();
            }
            if (admission.rejected().isPresent() && situation.intent() instanceof DesiredState.Run) {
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
            PodPlan plan = PodPlan.of(situation);
            if (concluded || plan.actions().isEmpty()) {
                if (isShuttingDown && observed.isStopped()) {
                    stopping.sandbox().countDown();
                }
                letGoOfVolumes(situation);
                return plan.wakeAt();
            }
            for (Action action : plan.actions()) {
                act(action, situation);
            }
        }
        return Optional.of(environment.clock().instant().plus(RETRY));
    }

    private void maintainCgroups(PodPlan.Situation situation) {
        environment.cgroups().account(situation.pod(), situation.intent() instanceof DesiredState.Run);
        situation.observed().containers().stream()
                .filter(ObservedContainer::isRunning)
                .forEach(container -> environment.cgroups().restoreOomGroup(situation.pod(), container.id()));
    }

    /** Releases the volumes and devices of a terminated pod, which keeps only its logs. */
    private void letGoOfVolumes(PodPlan.Situation situation) {
        boolean isOver =
                PodPhase.isOverInApi(situation.pod()) && situation.observed().isStopped();
        if (isOver && !concluded && !volumesLetGo) {
            acts.letGo(situation.pod());
            volumesLetGo = true;
        }
    }

    private PodPlan.Situation situation(Pod pod, PodObservation observed) {
        Instant now = environment.clock().instant();
        return new PodPlan.Situation(pod, observed, Map.copyOf(notes), resize.state(), intent.at(pod, now), now);
    }

    private void report(PodPlan.Situation situation) {
        if (!intent.hasVanished()
                && !concluded
                && !situation.pod().getSpec().getContainers().isEmpty()) {
            PodStatus status = status(situation);
            if (PodPhase.isOver(status)
                    && !situation.pod().getSpec().getResourceClaims().isEmpty()) {
                if (situation.observed().hasRunningContainers()) {
                    return; // Once the API shows the pod as terminated, other pods get its devices.
                }
                acts.releaseClaims(situation.pod());
            }
            publisher.publish(situation.pod(), status);
            timer.reported(status);
            backoffs.tell(situation.pod(), status);
        }
    }

    private PodStatus status(PodPlan.Situation situation) {
        Optional<PodStatus> settled = finalStatus.or(admission::rejected);
        if (settled.isPresent()) {
            return settled.get();
        }
        var host = new PodStatusGenerator.Host(
                environment.config().identity().address(), () -> acts.canMountReadOnlyBelow(situation.pod()));
        PodStatus status = new PodStatusGenerator(situation, host, intent.ending()).compute();
        if (PodPhase.isOver(status) && !situation.observed().hasRunningContainers()) {
            finalStatus = Optional.of(status);
        }
        return status;
    }

    private void refreshVolumes(PodPlan.Situation situation) {
        Instant now = situation.now();
        boolean due = areVolumesOld || refreshed.plus(REFRESH).isBefore(now);
        if (due
                && situation.intent() instanceof DesiredState.Run
                && !situation.observed().containers().isEmpty()) {
            refreshed = now;
            areVolumesOld = false;
            situation.observed().currentSandbox().ifPresent(sandbox -> {
                try {
                    acts.refreshVolumes(situation.pod(), acts.addressesOf(situation.pod(), sandbox));
                } catch (SetupFailed failure) {
                    acts.warn(situation.pod(), failure);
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
            ContainerRecord note = notes.getOrDefault(container.getName(), ContainerRecord.EMPTY);
            if (running.isPresent()
                    && note.probed().filter(running.get().id()::equals).isEmpty()) {
                String id = running.get().id();
                Optional<ContainerStatus> before = publishedStatus(pod, id);
                boolean started = before.map(status -> Boolean.TRUE.equals(status.getStarted()))
                        .orElse(false);
                boolean ready = before.map(status -> Boolean.TRUE.equals(status.getReady()))
                        .orElse(false);
                note(container.getName(), old -> old.launched(id, RestartBackoff.FIRST, started, ready));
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
            resizeActs.settle(resize.actuated(pod, observed));
        } catch (SetupFailed failure) {
            acts.warn(pod, failure);
        }
    }

    private static Optional<ContainerStatus> publishedStatus(Pod pod, String containerId) {
        if (pod.getStatus() == null) {
            return Optional.empty();
        }
        return java.util.stream.Stream.concat(
                        pod.getStatus().getContainerStatuses().stream(),
                        pod.getStatus().getInitContainerStatuses().stream())
                .filter(status -> ("containerd://" + containerId).equals(status.getContainerID()))
                .findFirst();
    }

    private void act(Action action, PodPlan.Situation situation) {
        switch (action) {
            case Action.CreateSandbox create -> createSandbox(situation.pod(), create.attempt());
            case Action.StopSandbox stop -> environment.cri().stopPodSandbox(stop.id());
            case Action.RemoveSandbox remove -> removeSandbox(remove.id(), situation.observed());
            case Action.StartContainer start -> startContainer(start, situation);
            case Action.StopContainer stop -> stopContainer(stop, situation);
            case Action.ReplaceContainer replace -> {
                ObservedContainer target = replace.stop().container();
                note(target.name(), old -> old.withReplaced(target.id()));
                stopContainer(replace.stop(), situation);
            }
            case Action.ResizeContainers change -> resizeContainers(change.containers(), situation);
            case Action.RemoveContainer remove -> {
                acts.removeContainer(remove.container());
                runtime.forget(remove.container().id());
            }
            case Action.TearDown _ ->
                acts.tearDown(situation.pod(), situation.observed().containers());
            case Action.Conclude _ -> {
                concluded = true;
                if (!intent.hasVanished()) {
                    publisher.conclude(situation.pod(), status(situation));
                }
            }
        }
    }

    private void removeSandbox(String id, PodObservation observed) {
        environment.cri().removePodSandbox(id);
        observed.containers().stream()
                .filter(container -> container.sandboxId().equals(id))
                .forEach(container -> runtime.forget(container.id()));
    }

    private void createSandbox(Pod pod, int attempt) {
        try {
            if (attempt > 0) {
                String message = "Pod sandbox changed, it will be killed and re-created.";
                environment.events().normal(pod, Optional.empty(), "SandboxChanged", message);
            }
            acts.createSandbox(pod, attempt);
            setupFailures = 0;
        } catch (SetupFailed failure) {
            waitAfterSetup(pod, failure);
        } catch (CriException failure) {
            waitAfterSetup(
                    pod,
                    new SetupFailed("FailedCreatePodSandBox", "Failed to create pod sandbox: " + failure.reason()));
        }
    }

    private void waitAfterSetup(Pod pod, SetupFailed failure) {
        acts.warn(pod, failure);
        Duration wait = Duration.ofMillis(500L << Math.min(setupFailures++, 10));
        Duration bounded = wait.compareTo(LONGEST_SETUP_RETRY) > 0 ? LONGEST_SETUP_RETRY : wait;
        Instant until = environment.clock().instant().plus(bounded);
        note(
                PodPlan.WHOLE_POD,
                old -> old.waitingFor(new ContainerRecord.Waiting(failure.reason(), failure.message()), until));
    }

    private void startContainer(Action.StartContainer start, PodPlan.Situation situation) {
        Pod pod = situation.pod();
        Container container = container(pod, start.name());
        Optional<ObservedSandbox> sandbox = situation.observed().currentSandbox();
        if (sandbox.isEmpty() || !images.isReady(pod, container)) {
            return;
        }
        try {
            Optional<String> processesOf = EphemeralContainers.targetId(pod, start.name(), situation.observed());
            resizeActs.settle(resize.actuated(pod, situation.observed()));
            String id = acts.startContainer(pod, container, start.attempt(), sandbox.get(), processesOf);
            note(start.name(), old -> old.launched(id, start.nextBackoff(), false, false));
            resize.given(id, container);
            begin(pod, container, id, situation.observed());
        } catch (SetupFailed failure) {
            failedToStart(pod, start, failure.reason(), failure.message());
        } catch (CriException failure) {
            failedToStart(pod, start, "RunContainerError", failure.reason());
        }
    }

    private void resizeContainers(List<ObservedContainer> containers, PodPlan.Situation situation) {
        Pod pod = situation.pod();
        resizeActs.widen(resize.actuated(pod, situation.observed()), pod);
        for (ObservedContainer running : containers) {
            Container container = container(pod, running.name());
            Optional<String> trouble = resizeActs.update(pod, container, running);
            if (trouble.isPresent()) {
                environment
                        .events()
                        .warning(pod, Optional.empty(), "ResizeError", ResizeMessage.of("error", pod, trouble.get()));
                resize.failed(trouble.get(), environment.clock().instant().plus(REFRESH));
                return;
            }
            resize.given(running.id(), container);
        }
        resize.succeeded();
        resizeActs.settle(resize.actuated(pod, situation.observed()));
        environment.events().normal(pod, Optional.empty(), "ResizeCompleted", ResizeMessage.of("completed", pod, ""));
    }

    private void failedToStart(Pod pod, Action.StartContainer start, String reason, String message) {
        environment.events().warning(pod, Optional.of(start.name()), "Failed", "Error: " + message);
        Instant until = environment.clock().instant().plus(RestartBackoff.FIRST);
        note(start.name(), old -> old.waitingFor(new ContainerRecord.Waiting(reason, message), until));
    }

    private static Container container(Pod pod, String name) {
        return PodPhase.allContainers(pod).stream()
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("plan names container " + name + " that the pod lacks"));
    }

    /** Runs the postStart hook, then starts the probes. */
    private void begin(Pod pod, Container container, String id, PodObservation observed) {
        Checks.Subject subject = subject(pod, container, id, observed);
        boolean goesOn = hooks.postStart(pod, subject, () -> probes.begin(pod, subject, false));
        note(container.getName(), old -> old.withBeginning(goesOn));
    }

    private Checks.Subject subject(Pod pod, Container container, String id, PodObservation observed) {
        String address = observed.currentSandbox()
                .map(sandbox -> acts.addressesOf(pod, sandbox))
                .filter(addresses -> !addresses.isEmpty())
                .map(List::getFirst)
                .orElse("127.0.0.1");
        return new Checks.Subject(container, id, address);
    }

    private void stopContainer(Action.StopContainer stop, PodPlan.Situation situation) {
        ObservedContainer target = stop.container();
        Pod pod = situation.pod();
        Instant until = situation.now().plus(stop.grace());
        note(target.name(), old -> old.withStopping(Optional.of(new ContainerRecord.Stopping(target.id(), until))));
        if (situation.isEnding()) {
            beginSidecarHooks(situation, stop.grace());
        } else {
            probes.end(target.id());
        }
        environment.events().normal(pod, Optional.of(target.name()), "Killing", stop.why());
        Optional<Checks.Subject> subject = PodPhase.allContainers(pod).stream()
                .filter(each -> each.getName().equals(target.name()))
                .findFirst()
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
    private void note(String container, UnaryOperator<ContainerRecord> change) {
        notes.put(container, change.apply(notes.getOrDefault(container, ContainerRecord.EMPTY)));
    }

    /** Queues a change to a container's record. Called from other threads; the worker's thread applies the change. */
    private void send(String container, UnaryOperator<ContainerRecord> change) {
        try {
            if (!inbox.offer(new News(container, change), 5, TimeUnit.SECONDS)) {
                LOG.atWarn().addKeyValue("pod", ref.name()).log("the pod worker's queue is full, dropping an update");
            }
        } catch (InterruptedException interrupted) {
            // Results of closing probes may be dropped; all other updates must still be delivered.
            inbox.offer(new News(container, change));
            Thread.currentThread().interrupt();
        }
    }
}
