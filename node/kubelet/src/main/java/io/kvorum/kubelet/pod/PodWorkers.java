package io.kvorum.kubelet.pod;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.TaskNotice;
import io.kvorum.cri.runtime.ContainerStatus;
import io.kvorum.cri.runtime.PodSandboxState;
import io.kvorum.cri.runtime.PodSandboxStatus;
import io.kvorum.kubelet.config.ShutdownSettings;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.desired.PodSource;
import io.kvorum.kubelet.pod.runtime.PodLabels;
import io.kvorum.kubelet.pod.runtime.RuntimeObserver;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Threads;
import io.kvorum.network.LocalPods;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the workers of all pods on this node. They are driven by the API server ({@link #set}, {@link #delete}), by runtime events,
 * and by a full relist every 10 s. Thread-safe.
 */
public final class PodWorkers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PodWorkers.class);
    private static final Duration LAST_STATUS_LIMIT = Duration.ofSeconds(3);
    private static final Duration RECONNECT_DELAY = Duration.ofSeconds(1);
    private static final Duration CLEANUP_INTERVAL = Duration.ofMinutes(1);
    private static final List<Integer> EXIT_RECHECK_MILLIS = List.of(30, 100, 400, 1500);
    /** Allows for changing the owner of every file of a large volume on an SD card. */
    private static final Duration SYNC_DEADLINE = Duration.ofMinutes(30);

    private final PodWorkerContext context;
    private final RuntimeObserver observer;
    private final StatusPublisher publisher;
    private final NodeAllocations allocations;
    private final OrphanedPods orphanedPods;
    private final PodWorker.Owner owner;
    private final RuntimeRelist relist;
    private final Map<String, PodWorker> workers = new ConcurrentHashMap<>();
    private final BackgroundTask eventTask = BackgroundTask.named("runtime-events")
            .every(RECONNECT_DELAY)
            .expecting(CriException.class)
            .backoff(RECONNECT_DELAY, RECONNECT_DELAY)
            .build(this::followEvents);
    /** Separate from the relist, because one pod's unresponsive volume can block it. */
    private final BackgroundTask cleanupTask = BackgroundTask.named("orphan-cleanup")
            .after(Duration.ofSeconds(10))
            .every(CLEANUP_INTERVAL)
            .deadline(Duration.ofMinutes(30))
            .expecting(CriException.class, UncheckedIOException.class)
            .backoff(Duration.ofSeconds(10), CLEANUP_INTERVAL)
            .build(this::cleanUpOrphans);
    /** The UIDs of the orphans whose last cleanup failed. Used only by {@link #cleanupTask}. */
    private final Set<String> failedCleanups = new HashSet<>();

    /** Accepts the UIDs of the pods that may exist although they have no worker. */
    private volatile Predicate<String> mayBeUnknown = _ -> true;

    private volatile boolean areAllPodsKnown;
    private volatile boolean isStopping;

    /** @param isListStale true while the pods come from a server without a quorum */
    public PodWorkers(PodWorkerContext context, PodStatusSink sink, LocalPods localPods, BooleanSupplier isListStale) {
        this.context = context;
        this.observer =
                new RuntimeObserver(context.cri(), context.config().families().getFirst());
        this.publisher = new StatusPublisher(sink, localPods);
        this.allocations = new NodeAllocations(context.allocatableCpuMilli(), context.allocatableMemoryBytes());
        this.orphanedPods = new OrphanedPods(context.claimedDevices(), context.volumes(), context.cgroups());
        var pods = new PodAdmitter.NodePods(
                allocations,
                () -> workers.values().stream().map(PodWorker::pod).toList(),
                pod -> worker(pod.getMetadata().getUid()).ifPresent(PodWorker::preempt));
        this.owner = new PodWorker.Owner(observer, publisher, pods, isListStale, workers::remove);
        this.relist = new RuntimeRelist(observer::census, this::onRelist, context.meters());
    }

    /** Starts following the runtime. */
    public void start() {
        eventTask.start();
        relist.start();
    }

    /** Sets the pod's desired state. */
    public void set(Pod given) {
        Pod pod = context.config().isDrill() ? DrillIsolation.confine(given) : given;
        workers.compute(pod.getMetadata().getUid(), (_, worker) -> {
            if (worker != null) {
                worker.set(pod);
                return worker;
            }
            return isStopping ? null : started(new PodWorker(context, pod, owner));
        });
    }

    /** Signals that the pod's API object was deleted. */
    public void delete(Pod pod) {
        worker(pod.getMetadata().getUid()).ifPresent(PodWorker::delete);
    }

    /** Implements {@link io.kvorum.kubelet.eviction.PodEvictor}. */
    public boolean evict(Pod pod, Duration grace, String message) {
        return worker(pod.getMetadata().getUid())
                .map(worker -> worker.evict(grace, message))
                .orElse(false);
    }

    /** Stops all pods in priority order, starts no more, and reports their status if the API is reachable. */
    public void shutDown(ShutdownSettings settings) throws InterruptedException {
        isStopping = true;
        Map<String, PodWorker> running = new TreeMap<>(workers);
        PodShutdown.Stopper stopper = (pod, grace, failsPod) ->
                requireNonNull(running.get(pod.getMetadata().getUid())).shutDown(grace, failsPod);
        new PodShutdown(new ShutdownOrder(settings), stopper)
                .run(running.values().stream().map(PodWorker::pod).toList());
        stopRemainingSandboxes();
        publisher.flush(LAST_STATUS_LIMIT);
    }

    /**
     * Stops all sandboxes that are still ready, including those of pods that the kubelet does not know yet. systemd would wait 90 s for
     * any shim that is left.
     */
    private void stopRemainingSandboxes() {
        try {
            context.cri().listPodSandboxes(Map.of()).stream()
                    .filter(sandbox -> sandbox.getState() == PodSandboxState.SANDBOX_READY)
                    .forEach(sandbox -> context.cri().stopPodSandbox(sandbox.getId()));
        } catch (CriException failure) {
            LOG.atWarn().addKeyValue("reason", failure.getMessage()).log("failed to stop the remaining pods");
        }
    }

    /** The size of each container's writable layer, by pod UID and container name. */
    public Map<String, Map<String, Long>> layerBytes() {
        return observer.layerBytes();
    }

    /**
     * Signals that all pods of this node are known, so that other pods in the runtime are orphans and are removed. Call it once.
     *
     * @param exceptions accepts the UIDs of the pods whose absence is not proved at the time of the test
     */
    public void markAllPodsKnown(Predicate<String> exceptions) {
        mayBeUnknown = exceptions;
        areAllPodsKnown = true;
        allocations.allCounted();
        workers.values().forEach(PodWorker::endSandboxBackoff);
        publisher.retryNow();
        cleanupTask.start();
    }

    /** Returns true if each static pod, and each pod that the API server shows as ready, has been reported since the kubelet started. */
    public boolean areReadyPodsReported() {
        return workers.values().stream()
                .map(PodWorker::pod)
                .filter(pod -> PodState.isReady(pod) || PodSource.isFile(pod))
                .allMatch(pod -> publisher.isReported(pod.getMetadata().getUid()));
    }

    public boolean hasStartingPods() {
        return publisher.hasStartingPods();
    }

    /** Returns the reason of each pod that waits for a quorum, by {@code namespace/name}. */
    public SortedMap<String, String> waitingPods() {
        SortedMap<String, String> reasons = new TreeMap<>();
        for (PodWorker worker : workers.values()) {
            PodRef ref = PodRef.of(worker.pod());
            worker.reasonToWait().ifPresent(reason -> reasons.put(ref.namespace() + "/" + ref.name(), reason));
        }
        return reasons;
    }

    /** Returns the pod's latest status, whether or not it has been written. */
    public Optional<PodStatus> actualStatus(String uid) {
        return publisher.actual(uid);
    }

    private Optional<PodWorker> worker(String uid) {
        return Optional.ofNullable(workers.get(uid));
    }

    private static PodWorker started(PodWorker worker) {
        worker.start();
        return worker;
    }

    /** Returns the settings of a worker's task. The node does not need it, because one pod must not make a node not Ready. */
    static BackgroundTask.Builder taskFor(Pod pod) {
        PodRef ref = PodRef.of(pod);
        BackgroundTask.Builder builder = BackgroundTask.named("pod-worker")
                .subject(ref.namespace() + "/" + ref.name())
                .continuously()
                .deadline(SYNC_DEADLINE)
                .backoff(Duration.ofSeconds(1), Duration.ofSeconds(5))
                .uninterruptible();
        return needsPlatformThread(pod) ? builder.onPlatformThread() : builder;
    }

    /**
     * Returns true for a pod whose volumes may be on a file server. The kernel blocks callers while a file server is unresponsive,
     * and virtual threads would block the few carrier threads and stall the whole process.
     */
    static boolean needsPlatformThread(Pod pod) {
        return pod.getSpec().getVolumes().stream()
                .anyMatch(volume -> volume.getHostPath() != null
                        || volume.getNfs() != null
                        || volume.getIscsi() != null
                        || volume.getFc() != null
                        || volume.getCsi() != null
                        || PodClaims.of(pod, volume).isPresent());
    }

    private void followEvents() {
        var _ = context.cri().version(); // The subscription itself gives no sign of success.
        eventTask.progressed();
        eventTask.idle(() -> {
            context.cri().followTasks(this::onTask);
            return true;
        });
    }

    private void onTask(TaskNotice notice) {
        boolean isExit = notice.topic().equals("/tasks/exit") || notice.topic().equals("/tasks/oom");
        if (isExit && !notice.isOfExec()) {
            podOf(notice.containerId())
                    .flatMap(ref -> worker(ref.uid()))
                    .ifPresent(worker -> wakeUntilSeen(worker, notice.containerId()));
        }
    }

    /**
     * Wakes the pod worker until it has seen the exit, because containerd sends an exit event before its CRI plugin has recorded the
     * exit.
     */
    private static void wakeUntilSeen(PodWorker worker, String id) {
        worker.wake();
        Threads.start("container-exit", () -> {
            for (int millis : EXIT_RECHECK_MILLIS) {
                try {
                    Thread.sleep(millis);
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                    return;
                }
                if (worker.hasSeenExitOf(id)) {
                    return;
                }
                worker.wake();
            }
        });
    }

    private Optional<PodRef> podOf(String id) {
        CriClient cri = context.cri();
        try {
            return cri.containerStatus(id)
                    .map(ContainerStatus::getLabelsMap)
                    .or(() -> cri.podSandboxStatus(id).map(PodSandboxStatus::getLabelsMap))
                    .flatMap(PodLabels::podOf);
        } catch (CriException lost) {
            return Optional.empty();
        }
    }

    private void onRelist(Set<PodRef> all, List<PodRef> changed) {
        changed.forEach(ref -> worker(ref.uid()).ifPresent(PodWorker::wake));
        if (areAllPodsKnown) {
            all.stream().filter(this::isOrphan).forEach(this::terminateOrphan);
        }
    }

    /** A pod that may be unknown is an orphan too if a known pod has its name, because two versions of a pod must not keep running. */
    private boolean isOrphan(PodRef ref) {
        boolean isUnproved = mayBeUnknown.test(ref.uid());
        return !workers.containsKey(ref.uid())
                && (!isUnproved
                        || workers.values().stream()
                                .map(worker -> PodRef.of(worker.pod()))
                                .anyMatch(known -> known.name().equals(ref.name())
                                        && known.namespace().equals(ref.namespace())));
    }

    /** Terminates a pod that was deleted from the API while the kubelet was down. */
    private void terminateOrphan(PodRef ref) {
        LOG.atInfo().addKeyValue("pod", ref.fullName()).log("terminating a pod that is no longer in the API");
        Pod gone = new PodBuilder()
                .withNewMetadata()
                .withNamespace(ref.namespace())
                .withName(ref.name())
                .withUid(ref.uid())
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .build();
        workers.computeIfAbsent(ref.uid(), _ -> {
            var worker = new PodWorker(context, gone, owner);
            worker.delete();
            return started(worker);
        });
    }

    /** Removes the directories and cgroups of pods that neither the API server nor the runtime knows. */
    private void cleanUpOrphans() {
        Set<String> inRuntime =
                observer.census().keySet().stream().map(PodRef::uid).collect(Collectors.toSet());
        List<String> uids = Stream.concat(context.volumes().podUids().stream(), context.cgroups().podUids().stream())
                .distinct()
                .toList();
        failedCleanups.retainAll(uids);
        for (String uid : uids) {
            if (!mayBeUnknown.test(uid) && !workers.containsKey(uid) && !inRuntime.contains(uid)) {
                cleanUp(uid);
            }
        }
    }

    private void cleanUp(String uid) {
        try {
            orphanedPods.remove(uid);
        } catch (IOException | RuntimeException failure) { // One pod's failure must not affect the others.
            if (failedCleanups.add(uid)) {
                LOG.atWarn().addKeyValue("pod", uid).setCause(failure).log("failed to clean up an orphaned pod");
            }
        }
    }

    /** Stops the workers; containers keep running. */
    @Override
    public void close() {
        isStopping = true;
        eventTask.cancel();
        cleanupTask.cancel();
        relist.close();
        workers.values().forEach(PodWorker::stop);
        workers.values().forEach(PodWorker::awaitStopped);
        publisher.close();
    }
}
