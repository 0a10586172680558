package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.PodResourceClaims;
import io.kvorum.model.TimerGrid;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.FailureLog;
import io.kvorum.model.task.Threads;
import io.kvorum.scheduler.placement.DisruptionBudgets;
import io.kvorum.scheduler.placement.NodeChooser;
import io.kvorum.scheduler.placement.Placement;
import io.kvorum.scheduler.placement.Preemption;
import io.kvorum.scheduler.placement.ResourceClaimFilters;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.PodInfo;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns pending pods to nodes. One virtual thread owns the cluster state and the queue: it applies the events from the inbox and
 * decides, while other threads write the decisions. One instance per leadership: create it before the informers start, then start
 * and close it once.
 */
public final class Scheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);
    private static final Duration FIRST_LISTS = Duration.ofSeconds(60);
    /** The longest time for which events stay in the inbox. */
    private static final Duration POLL = Duration.ofSeconds(1);
    /**
     * The number of scheduling attempts between yields. Virtual threads are not preempted, so the scheduling thread must yield its
     * carrier thread during a long series of attempts.
     */
    private static final int ATTEMPTS_PER_YIELD = 32;

    private record FailedBinding(String uid) {}

    private record FailedReport(String uid) {}

    private final Informers informers;
    private final RandomGenerator random;
    private final Map<String, SchedulerProfile> profiles;
    private final SchedulerObserver observer;
    private final PendingChanges inbox = new PendingChanges();
    private final SchedulingQueue queue = new SchedulingQueue();
    private final EventRecorder events;
    private final DevicesState devices;
    private final DeviceBinding deviceBinding;
    private final ClusterEvents changes;
    private final ClusterState state;
    private final DefaultSpread spread;
    private final LostPods lostPods;
    private final Informer<PodDisruptionBudget> budgets;
    private final NodeChooser placer;
    private final Binder binder;
    private final FailureReporter failures;
    /** At most one thread per claim that is being deallocated. */
    private final ExecutorService deallocators = Executors.newThreadPerTaskExecutor(Threads.virtual("deallocate"));

    private final BackgroundTask task =
            BackgroundTask.named("scheduler").continuously().build(this::step);
    private final AtomicLong skippedNanos = new AtomicLong();
    private final FailureLog eventFailures = new FailureLog(LOG);
    private final FailureLog attemptFailures = new FailureLog(LOG);

    private boolean isListed;
    private long attempts;
    private volatile PendingPods pending = PendingPods.NONE;

    public Scheduler(
            KubernetesClient client,
            Informers informers,
            SchedulerConfig config,
            SchedulerObserver observer,
            InstantSource clock) {
        ObjectApi api = new ObjectApi(client);
        this.informers = informers;
        this.observer = observer;
        this.random = config.random();
        this.profiles = config.profiles();
        this.events = new EventRecorder(api, SchedulerConfig.DEFAULT_NAME, config.host(), clock);
        this.devices = new DevicesState(config.selectors());
        this.deviceBinding = new DeviceBinding(api, devices);
        this.changes = new ClusterEvents(config.profiles().keySet(), inbox, queue, devices);
        this.state = changes.state();
        this.spread = new DefaultSpread(informers);
        this.lostPods = new LostPods(informers, this::queueNanos);
        this.budgets = informers.of(PodDisruptionBudget.class);
        this.placer = new NodeChooser(state, random);
        this.binder = new Binder(
                api,
                events,
                new ClaimBinding(api, informers),
                deviceBinding,
                new Binder.Callbacks(request -> observer.scheduled(request.attempt()), this::bindingFailed));
        this.failures = new FailureReporter(api, events, SchedulerConfig.DEFAULT_NAME, clock, this::reportFailed);
        changes.listen(informers, spread);
    }

    /** Waits for the informers to sync, then starts scheduling. */
    public void start() throws InterruptedException {
        observer.started(() -> pending);
        task.start();
        for (boolean isFirst = true; !informers.start(FIRST_LISTS); isFirst = false) {
            (isFirst ? LOG.atWarn() : LOG.atDebug())
                    .addKeyValue("duration", FIRST_LISTS)
                    .log("scheduler is waiting for informer caches to sync");
        }
        inbox.post(this, true, () -> isListed = true);
        LOG.atInfo().log("scheduler started");
    }

    /** Lets the back-offs of pending pods elapse as if the time had passed, for a test that advances its clock. Thread-safe. */
    public void skipTime(Duration time) {
        skippedNanos.addAndGet(time.toNanos());
        inbox.post(skippedNanos, true, () -> {}); // wakes the scheduling thread
    }

    private long queueNanos() {
        return System.nanoTime() + skippedNanos.get();
    }

    @Override
    public void close() {
        task.cancel();
        observer.stopped();
        binder.close();
        failures.close();
        deallocators.shutdownNow();
        events.close();
    }

    /**
     * Applies the waiting changes and tries to schedule one pod. Reserves a binding slot first, so that the decision uses the latest
     * state and the most important pod.
     */
    @SuppressWarnings("ThreadPriorityCheck")
    private void step() throws InterruptedException {
        boolean hasSlot = binder.reserve(POLL);
        Optional<PodInfo> pod;
        boolean isBinding = false;
        try {
            applyChanges();
            pending = queue.counts();
            if (!hasSlot) {
                return;
            }
            pod = isListed ? queue.next(queueNanos()) : Optional.empty();
            isBinding = pod.isPresent() && attempt(pod.get());
        } finally {
            if (hasSlot && !isBinding) {
                binder.release();
            }
        }
        if (pod.isEmpty()) {
            task.idle(() -> {
                inbox.await(
                        queue.nanosUntilDue(queueNanos(), TimerGrid.align(POLL).toNanos()), !queue.isEmpty());
                return true;
            });
        } else if (++attempts % ATTEMPTS_PER_YIELD == 0) {
            Thread.yield();
        }
    }

    private void applyChanges() {
        inbox.drain().forEach((key, change) -> {
            try {
                change.run();
                eventFailures.succeeded(key).addKeyValue("key", key).log("applied an event after earlier failures");
            } catch (RuntimeException e) { // top-level handler for one event: one object must not stop all scheduling
                if (!task.isClosed()) {
                    eventFailures
                            .failed(key)
                            .addKeyValue("key", key)
                            .setCause(e)
                            .log("failed to apply an event to the scheduler's state");
                }
            }
        });
    }

    /** Tries to schedule the pod; returns true if its binding has started. */
    private boolean attempt(PodInfo pod) {
        changes.beginAttempt();
        SchedulingAttempt attempt = queue.beginAttempt(pod.uid(), System.nanoTime());
        try {
            if (!pod.pod().getSpec().getResourceClaims().isEmpty() && !PodResourceClaims.areNamed(pod.pod())) {
                // its status changes when the claims are created from their templates
                queue.park(pod, true, queueNanos());
                observer.unschedulable(attempt);
                return false;
            }
            SchedulerProfile profile = Objects.requireNonNull(profiles.get(SchedulerProfile.nameOf(pod.pod())));
            pod.setReplacement(lostPods.isReplacement(pod.pod()));
            Placement placement = placer.choose(pod, spread.applyTo(pod, profile), profile.scoring());
            observer.decided(attempt);
            switch (placement) {
                case Placement.On on -> bind(pod, on, attempt);
                case Placement.Blocked blocked -> report(pod, blocked);
                case Placement.Nowhere nowhere -> report(pod, nowhere);
            }
            attemptFailures
                    .succeeded(pod.uid())
                    .addKeyValue("pod", ObjectKey.of(pod.pod()))
                    .log("scheduling a pod no longer fails");
            if (placement instanceof Placement.On) {
                return true;
            }
            observer.unschedulable(attempt);
            return false;
        } catch (RuntimeException e) { // top-level handler for one pod, which is retried after its back-off
            if (!task.isClosed()) {
                attemptFailures
                        .failed(pod.uid())
                        .addKeyValue("pod", ObjectKey.of(pod.pod()))
                        .setCause(e)
                        .log("failed to schedule a pod");
                observer.failed(attempt);
            }
            queue.park(pod, false, queueNanos());
            return false;
        }
    }

    private void bind(PodInfo pod, Placement.On on, SchedulingAttempt attempt) {
        if (!on.devices().isEmpty()) {
            devices.assume(on.devices());
        }
        queue.remove(pod.uid());
        failures.cancel(pod.uid());
        if (pod.isReplacement()) {
            lostPods.replacedBy(pod.pod());
        }
        state.assume(pod, on.node());
        binder.bind(new Binder.Request(pod.pod(), pod.claims(), on.node(), on.devices(), attempt));
    }

    private void report(PodInfo pod, Placement.Blocked blocked) {
        // Unless the obstacle is a ResourceClaim, upstream appends these two words.
        String suffix = placer.obstacle(pod).isPresent() ? " not found" : remedies(pod);
        failures.report(FailureReporter.Report.unschedulable(
                pod.pod(), blocked.message() + suffix, Optional.empty(), List.of()));
        queue.park(pod, true, queueNanos());
    }

    private void report(PodInfo pod, Placement.Nowhere nowhere) {
        Optional<Preemption> preemption =
                Preemption.choose(pod, state, () -> new DisruptionBudgets(budgets.all()), random);
        if (nowhere.nodes() > 0) {
            observer.preemptionTried(
                    preemption.map(chosen -> chosen.victims().size()).orElse(0));
        }
        Optional<String> nominated = preemption
                .map(Preemption::node)
                .or(() -> pod.nominatedNode().filter(_ -> Preemption.isMakingSpace(pod, state)));
        String message = nowhere.message() + (preemption.isPresent() || nowhere.nodes() == 0 ? "" : remedies(pod));
        List<Pod> victims = preemption.map(Preemption::victims).orElse(List.of()).stream()
                .map(PodInfo::pod)
                .toList();
        failures.report(FailureReporter.Report.unschedulable(pod.pod(), message, nominated, victims));
        if (nowhere.reasons().containsKey(ResourceClaimFilters.ELSEWHERE)) {
            deallocate(pod.pod());
        }
        queue.park(pod, false, queueNanos());
    }

    /** Returns the end of an unschedulable pod's message: why neither releasing devices nor preemption helps. */
    private String remedies(PodInfo pod) {
        String claims = pod.pod().getSpec().getResourceClaims().isEmpty()
                ? "no new claims to deallocate"
                : "still not schedulable";
        return " " + claims + ", preemption: " + Preemption.explain(pod, state);
    }

    private void deallocate(Pod pod) {
        List<ObjectKey> withheld = devices.withhold(pod);
        if (withheld.isEmpty()) {
            return;
        }
        deallocators.execute(() -> {
            try {
                deviceBinding.release(pod, withheld);
            } catch (
                    RuntimeException e) { // top-level handler of the thread: the pod is retried, which also retries the
                // deallocation
                LOG.atDebug().addKeyValue("pod", ObjectKey.of(pod)).setCause(e).log("failed to deallocate devices");
            }
            changes.devicesChanged(); // other pods may have waited for these claims
        });
    }

    private void bindingFailed(Binder.Request request, Optional<String> rejection) {
        observer.failed(request.attempt());
        String uid = request.pod().getMetadata().getUid();
        inbox.post(
                new FailedBinding(uid),
                true,
                () -> state.forget(uid)
                        .filter(changes::isPending)
                        .ifPresent(pod -> retry(PodInfo.of(pod), request.attempt(), rejection)));
        if (!request.devices().isEmpty()) {
            changes.devicesChanged(); // the devices are free again, although no object has changed
        }
    }

    private void retry(PodInfo pod, SchedulingAttempt failed, Optional<String> rejection) {
        if (rejection.isPresent()) {
            queue.postpone(pod, queueNanos());
            failures.report(FailureReporter.Report.error(pod.pod(), rejection.get()));
        } else {
            queue.put(pod);
        }
        queue.continueAfter(pod.uid(), failed);
    }

    private void reportFailed(Pod pod) {
        String uid = pod.getMetadata().getUid();
        inbox.post(new FailedReport(uid), false, () -> queue.wakePod(uid));
    }
}
