package io.kvorum.kubelet.pod;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.TaskNotice;
import io.kvorum.cri.runtime.ContainerStatus;
import io.kvorum.cri.runtime.PodSandboxState;
import io.kvorum.cri.runtime.PodSandboxStatus;
import io.kvorum.kubelet.config.ShutdownSettings;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.pod.runtime.PodLabels;
import io.kvorum.kubelet.pod.runtime.RuntimeObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the workers of all pods on this node. They are driven by the API server ({@link #desire}, {@link #vanish}), by runtime events,
 * and by a full relist every 10 s. Thread-safe.
 */
public final class PodWorkers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PodWorkers.class);
    private static final Duration RELIST = Duration.ofSeconds(10);
    private static final Duration LAST_STATUS_LIMIT = Duration.ofSeconds(3);
    private static final int RELISTS_PER_CLEANING = 6;
    private static final List<Integer> ECHO_MILLIS = List.of(30, 100, 400, 1500);

    private record Worker(PodWorker life, Thread thread) {}

    private final PodWorkerContext environment;
    private final RuntimeObserver runtime;
    private final StatusPublisher publisher;
    private final NodeAllocations allocations;
    private final OrphanedPods leftovers;
    private final Map<String, Worker> workers = new ConcurrentHashMap<>();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean complete;
    private volatile boolean isShuttingDown;

    public PodWorkers(PodWorkerContext environment, PodStatusSink sink) {
        this.environment = environment;
        this.runtime = new RuntimeObserver(environment.cri());
        this.publisher = new StatusPublisher(sink);
        this.allocations = new NodeAllocations(environment.allocatableCpuMilli(), environment.allocatableMemoryBytes());
        this.leftovers = new OrphanedPods(environment.claimedDevices(), environment.volumes(), environment.cgroups());
    }

    /** Starts following the runtime's events. */
    public void start() {
        threads.add(Thread.ofVirtual().name("runtime-events").start(this::followEvents));
        threads.add(Thread.ofVirtual().name("runtime-relist").start(this::relist));
    }

    /** Sets the pod's desired state. */
    public void desire(Pod pod) {
        workers.compute(pod.getMetadata().getUid(), (uid, worker) -> {
            if (worker != null) {
                worker.life().desire(pod);
                return worker;
            }
            return isShuttingDown ? null : begin(new PodWorker(environment, pod, runtime, publisher, nodePods()), pod);
        });
    }

    /** Signals that the pod's API object was deleted. */
    public void vanish(Pod pod) {
        Optional.ofNullable(workers.get(pod.getMetadata().getUid()))
                .ifPresent(worker -> worker.life().vanish());
    }

    /** Implements {@link io.kvorum.kubelet.eviction.PodEvictor}. */
    public boolean evict(Pod pod, Duration grace, String message) {
        return Optional.ofNullable(workers.get(pod.getMetadata().getUid()))
                .map(worker -> worker.life().evict(grace, message))
                .orElse(false);
    }

    /** Stops all pods in priority order, starts no more, and reports their status if the API is reachable. */
    public void shutDown(ShutdownSettings settings) throws InterruptedException {
        isShuttingDown = true;
        Map<String, PodWorker> lives = new TreeMap<>();
        workers.forEach((uid, worker) -> lives.put(uid, worker.life()));
        PodShutdown.Stopper stopper = (pod, grace, failsPod) ->
                requireNonNull(lives.get(pod.getMetadata().getUid())).shutDown(grace, failsPod);
        new PodShutdown(new ShutdownOrder(settings), stopper)
                .run(lives.values().stream().map(PodWorker::pod).toList());
        stopRemainingSandboxes();
        publisher.flush(LAST_STATUS_LIMIT);
    }

    /**
     * Stops all sandboxes that are still ready, including those of pods that the kubelet does not know yet. systemd would wait 90 s for
     * any shim that is left.
     */
    private void stopRemainingSandboxes() {
        try {
            environment.cri().listPodSandboxes(Map.of()).stream()
                    .filter(sandbox -> sandbox.getState() == PodSandboxState.SANDBOX_READY)
                    .forEach(sandbox -> environment.cri().stopPodSandbox(sandbox.getId()));
        } catch (CriException failure) {
            LOG.atWarn().addKeyValue("why", failure.getMessage()).log("failed to stop the remaining pods");
        }
    }

    /** The size of each container's writable layer, by pod UID and container name. */
    public Map<String, Map<String, Long>> layerBytes() {
        return runtime.layerBytes();
    }

    /** Signals that all pods of this node are known, so that other pods in the runtime are orphans and are removed. */
    public void allKnown() {
        complete = true;
        allocations.allCounted();
        workers.values().forEach(worker -> worker.life().poke());
    }

    private PodAdmitter.NodePods nodePods() {
        return new PodAdmitter.NodePods(
                allocations,
                () -> workers.values().stream()
                        .map(worker -> worker.life().pod())
                        .toList(),
                pod -> Optional.ofNullable(workers.get(pod.getMetadata().getUid()))
                        .ifPresent(worker -> worker.life().preempt()));
    }

    private Worker begin(PodWorker life, Pod pod) {
        PodRef ref = PodRef.of(pod);
        Thread thread = threadFor(pod)
                .name("pod-" + ref.namespace() + "-" + ref.name())
                .start(() -> {
                    if (life.live()) {
                        workers.remove(ref.uid());
                    }
                });
        return new Worker(life, thread);
    }

    /**
     * Selects a platform thread for a pod whose volumes may be on a file server, and a virtual thread otherwise. The kernel blocks
     * callers while a file server is unresponsive, and virtual threads would block the few carrier threads and stall the whole process.
     */
    static Thread.Builder threadFor(Pod pod) {
        boolean needsMore = pod.getSpec().getVolumes().stream()
                .anyMatch(volume -> volume.getHostPath() != null
                        || volume.getNfs() != null
                        || volume.getIscsi() != null
                        || volume.getFc() != null
                        || volume.getCsi() != null
                        || PodClaims.of(pod, volume).isPresent());
        return needsMore ? Thread.ofPlatform().daemon() : Thread.ofVirtual();
    }

    private void followEvents() {
        while (closing.getCount() > 0) {
            try {
                environment.cri().followTasks(this::onTask);
            } catch (CriException broken) {
                LOG.atDebug()
                        .addKeyValue("why", broken.getMessage())
                        .log("the runtime event stream failed, reconnecting");
            }
            if (pause(Duration.ofSeconds(1))) {
                return;
            }
        }
    }

    private void onTask(TaskNotice notice) {
        boolean tells = notice.topic().equals("/tasks/exit") || notice.topic().equals("/tasks/oom");
        if (tells && !notice.isOfExec()) {
            podOf(notice.containerId())
                    .flatMap(ref -> Optional.ofNullable(workers.get(ref.uid())))
                    .ifPresent(worker -> pokeRepeatedly(worker.life()));
        }
    }

    /**
     * Wakes the pod worker now and several more times, because containerd sends an exit event before its CRI plugin has recorded the
     * exit.
     */
    private static void pokeRepeatedly(PodWorker life) {
        life.poke();
        Thread.ofVirtual().name("runtime-echo").start(() -> {
            for (int millis : ECHO_MILLIS) {
                try {
                    Thread.sleep(millis);
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                    return;
                }
                life.poke();
            }
        });
    }

    private Optional<PodRef> podOf(String id) {
        CriClient cri = environment.cri();
        try {
            return cri.containerStatus(id)
                    .map(ContainerStatus::getLabelsMap)
                    .or(() -> cri.podSandboxStatus(id).map(PodSandboxStatus::getLabelsMap))
                    .flatMap(PodLabels::podOf);
        } catch (CriException lost) {
            return Optional.empty();
        }
    }

    private void relist() {
        SortedMap<PodRef, String> before = new TreeMap<>(java.util.Comparator.comparing(PodRef::uid));
        int count = 0;
        OptionalLong previousStart = OptionalLong.empty();
        do {
            long startNanos = System.nanoTime();
            previousStart.ifPresent(environment.meters().relistIntervals()::observeSince);
            previousStart = OptionalLong.of(startNanos);
            try {
                SortedMap<PodRef, String> now = timedCensus();
                compare(before, now);
                before = now;
                if (complete && count++ % RELISTS_PER_CLEANING == 0) {
                    cleanLeftovers(now);
                }
            } catch (CriException down) {
                LOG.atDebug().addKeyValue("why", down.getMessage()).log("failed to list the runtime's pods");
            }
        } while (!pause(RELIST));
    }

    private SortedMap<PodRef, String> timedCensus() {
        long startNanos = System.nanoTime();
        try {
            return runtime.census();
        } finally {
            environment.meters().relists().observeSince(startNanos);
        }
    }

    private void compare(SortedMap<PodRef, String> before, SortedMap<PodRef, String> now) {
        Stream.concat(before.keySet().stream(), now.keySet().stream())
                .filter(ref -> !java.util.Objects.equals(before.get(ref), now.get(ref)))
                .forEach(ref -> Optional.ofNullable(workers.get(ref.uid()))
                        .ifPresent(worker -> worker.life().poke()));
        if (complete) {
            now.keySet().stream().filter(ref -> !workers.containsKey(ref.uid())).forEach(this::endOrphan);
        }
    }

    /** Terminates a pod that was deleted from the API while the kubelet was down. */
    private void endOrphan(PodRef ref) {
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
        workers.computeIfAbsent(ref.uid(), uid -> {
            PodWorker life = new PodWorker(environment, gone, runtime, publisher, nodePods());
            life.vanish();
            return begin(life, gone);
        });
    }

    /** Removes the directories and cgroups of pods that neither the API server nor the runtime knows. */
    private void cleanLeftovers(SortedMap<PodRef, String> census) {
        Stream.concat(environment.volumes().podUids().stream(), environment.cgroups().podUids().stream())
                .distinct()
                .filter(uid -> !workers.containsKey(uid)
                        && census.keySet().stream().noneMatch(ref -> ref.uid().equals(uid)))
                .forEach(this::clean);
    }

    private void clean(String uid) {
        try {
            leftovers.remove(uid);
        } catch (IOException | UncheckedIOException failure) {
            LOG.atWarn().addKeyValue("pod", uid).setCause(failure).log("failed to clean up an orphaned pod");
        }
    }

    private boolean pause(Duration time) {
        try {
            return closing.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Stops the workers; containers keep running. */
    @Override
    public void close() {
        closing.countDown();
        threads.forEach(Thread::interrupt);
        workers.values().forEach(worker -> worker.life().leave());
        workers.values().forEach(worker -> {
            try {
                worker.thread().join(Duration.ofSeconds(5));
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        });
    }
}
