package io.kvorum.kubelet;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.cri.CriException;
import io.kvorum.kubelet.cgroup.PodCgroups;
import io.kvorum.kubelet.config.EvictionSignal;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.containerd.ImageLists;
import io.kvorum.kubelet.csi.CsiVolumeStatistics;
import io.kvorum.kubelet.eviction.ConnectionFloods;
import io.kvorum.kubelet.eviction.NodePressureEviction;
import io.kvorum.kubelet.eviction.OomKills;
import io.kvorum.kubelet.eviction.PodEvictor;
import io.kvorum.kubelet.eviction.PodReports;
import io.kvorum.kubelet.eviction.PodStops;
import io.kvorum.kubelet.eviction.PodUsageMeter;
import io.kvorum.kubelet.eviction.Pressure;
import io.kvorum.kubelet.eviction.PressureGauge;
import io.kvorum.kubelet.image.ImageGarbageCollector;
import io.kvorum.kubelet.image.RuntimeImages;
import io.kvorum.kubelet.manifest.StaticPods;
import io.kvorum.kubelet.meter.Counters;
import io.kvorum.kubelet.mirror.ImageCopies;
import io.kvorum.kubelet.plugin.PluginFailed;
import io.kvorum.kubelet.server.LogRotation;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.process.CommandFailed;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * Runs the kubelet's periodic tasks: image pulls and garbage collection, log rotation and eviction. They run from {@link #start}
 * to {@link #close}.
 */
final class Housekeeping implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    /** A fast writer takes the last 5 % of a small disk in a few seconds. */
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(2);
    /** The same interval as in upstream's kubelet. */
    private static final Duration VOLUME_CHECK_INTERVAL = Duration.ofMinutes(1);

    /** Allows for deleting many images from an SD card. */
    private static final Duration DEADLINE = Duration.ofMinutes(30);
    /** Allows for a long list of images on a slow link. Each pull has its own deadline. */
    private static final Duration IMAGE_LIST_DEADLINE = Duration.ofHours(12);

    private final KubeletConfig config;
    private final NodeRuntime runtime;
    private final PressureGauge pressure;
    private final CsiVolumeStatistics statistics;
    private final PodCgroups cgroups;
    private final PodStops stops;
    private final InstantSource clock;
    private final List<BackgroundTask> tasks = new CopyOnWriteArrayList<>();
    private final PodReports stopped = new PodReports(
            ProblemKind.POD_STOPPED,
            Duration.ofHours(1),
            "pods were stopped or evicted in the last hour, because they used too much of a resource");
    private final PodReports noisy =
            new PodReports(ProblemKind.POD_NOISY, Duration.ofMinutes(2), "pods put a heavy load on the node");
    /** Only one task writes it. */
    private volatile Pressure seen = Pressure.NONE;

    Housekeeping(KubeletContext context, CsiVolumeStatistics statistics, PodCgroups cgroups, PodStops stops) {
        this.config = context.config();
        this.runtime = context.runtime();
        this.pressure = context.pressure();
        this.statistics = statistics;
        this.cgroups = cgroups;
        this.stops = stops;
        this.clock = context.clock();
    }

    /** @param pods this node's pods from the API server, which must already have been listed */
    void start(
            Supplier<List<Pod>> pods,
            ImageCopies copies,
            PodEvictor evictor,
            EventRecorder recorder,
            Counters evictions) {
        KubeletConfig.Limits limits = config.limits();
        ImageLists lists = new ImageLists(
                config.paths().images(),
                image -> runtime.cri()
                        .pullImage(
                                image,
                                runtime.credentials().provided(image).stream().findFirst(),
                                config.images().pullDeadline()));
        LogRotation rotation = new LogRotation(
                runtime.cri(),
                limits.containerLogBytes(),
                limits.containerLogFiles(),
                clock,
                pod -> noisy.add(pod, "log"));
        RuntimeImages images = new RuntimeImages(
                runtime.cri(),
                config.paths().containerdRoot(),
                () -> kept(lists, copies.referencesOf(pods.get())),
                pods,
                copies::references);
        ImageGarbageCollector cleaner = new ImageGarbageCollector(images, limits.images(), clock);
        NodePressureEviction pressureEviction = pressureEviction(pods, evictor, recorder, cleaner, evictions);
        repeat("volume-conditions", VOLUME_CHECK_INTERVAL, DEADLINE, () -> tellTroubles(pods.get(), recorder));
        tasks.add(task("log-rotation", INTERVAL, DEADLINE)
                .every(() -> rotation.isUrgent() ? Duration.ofSeconds(1) : INTERVAL)
                .start(rotation::rotate));
        repeat("pod-limits", INTERVAL, DEADLINE, () -> {
            pods.get().forEach(this::enforceLimits);
            ConnectionFloods.among(pods.get(), cgroups).forEach(pod -> noisy.add(ObjectKey.of(pod), "connections"));
        });
        // On a separate thread, because a registry may be slow.
        repeat("image-lists", INTERVAL, IMAGE_LIST_DEADLINE, lists::pullNew);
        BackgroundTask eviction = task("node-pressure-eviction", INTERVAL, DEADLINE)
                .start(() -> {
                    if (copies.isDiskTight()) {
                        cleaner.makeRoom(copies::isDiskTight);
                        copies.imagesChanged();
                    }
                    pressureEviction.step(clock.instant());
                    cleaner.step();
                });
        tasks.add(eviction);
        repeat("pressure-watch", WATCH_INTERVAL, DEADLINE, () -> wakeAtNewShortage(eviction));
    }

    private void wakeAtNewShortage(BackgroundTask eviction) {
        Pressure before = seen;
        seen = pressure.look();
        if (seen.due().size() > before.due().size()) {
            eviction.wake();
        }
    }

    private List<NodeProblem> pressureProblems() {
        List<String> resources = seen.conditions().stream()
                .sorted()
                .map(each -> each.name().toLowerCase(Locale.ROOT))
                .toList();
        return resources.isEmpty()
                ? List.of()
                : List.of(new NodeProblem(
                        ProblemKind.NODE_PRESSURE,
                        "resource pressure (%s) keeps new pods away, until %d s after the shortage has ended"
                                .formatted(
                                        String.join(", ", resources),
                                        config.limits().eviction().transition().toSeconds())));
    }

    private void enforceLimits(Pod pod) {
        cgroups.boundMemory(pod);
        if (OomKills.hasExhaustedNode(pod, clock.instant())) {
            stopped.add(ObjectKey.of(pod), EvictionSignal.MEMORY.resource());
        }
        if (cgroups.leaksProcesses(pod)) {
            restart(pod);
        }
    }

    /** As after an OOM kill, the containers restart with a back-off. Evictions would create a failed pod each time. */
    private void restart(Pod pod) {
        stopped.add(ObjectKey.of(pod), EvictionSignal.PIDS.resource());
        stops.stop(
                pod,
                Duration.ZERO,
                "TooManyProcesses",
                "the pod has %d processes and threads, and can start no more"
                        .formatted(cgroups.usage(pod).tasks()));
    }

    private void tellTroubles(List<Pod> pods, EventRecorder recorder) {
        for (Pod pod : pods) {
            statistics
                    .troubles(pod.getMetadata().getUid())
                    .forEach((volume, trouble) -> recorder.warning(
                            pod, "VolumeConditionAbnormal", "Volume %s: %s".formatted(volume, trouble)));
        }
    }

    private NodePressureEviction pressureEviction(
            Supplier<List<Pod>> pods,
            PodEvictor evictor,
            EventRecorder recorder,
            ImageGarbageCollector cleaner,
            Counters evictions) {
        String name = config.identity().name();
        ObjectReference node = new ObjectReferenceBuilder()
                .withKind("Node")
                .withName(name)
                .withUid(name)
                .build();
        return new NodePressureEviction(
                config.limits().eviction(),
                new NodePressureEviction.Parts(
                        pressure::look,
                        cleaner::removeAllUnused,
                        () -> pods.get().stream()
                                .filter(pod -> !StaticPods.isMirror(pod))
                                .toList(),
                        new PodUsageMeter(runtime.cri(), config.paths(), cgroups),
                        evictor,
                        (reason, message) -> recorder.record(node, EventRecorder.WARNING, reason, message),
                        evictions,
                        (pod, resource) -> stopped.add(ObjectKey.of(pod), resource)));
    }

    /** The images that must stay available even if no pod currently uses them. */
    private Set<String> kept(ImageLists lists, Set<String> ofPods) {
        Set<String> kept = new HashSet<>(lists.images());
        kept.addAll(runtime.archives().images());
        kept.addAll(ofPods);
        kept.add(config.images().pauseImage());
        return kept;
    }

    private void repeat(String name, Duration interval, Duration deadline, BackgroundTask.Step step) {
        tasks.add(task(name, interval, deadline).start(step));
    }

    private static BackgroundTask.Builder task(String name, Duration interval, Duration deadline) {
        return BackgroundTask.named(name)
                .every(interval)
                .deadline(deadline)
                .expecting(CriException.class, CommandFailed.class, PluginFailed.class, UncheckedIOException.class)
                .backoff(INTERVAL, interval.compareTo(INTERVAL) < 0 ? INTERVAL : interval)
                .uninterruptible();
    }

    void addChecksTo(NodeMonitor monitor) {
        monitor.watch(stopped::problems);
        monitor.watch(noisy::problems);
        monitor.watch(this::pressureProblems);
    }

    @Override
    public void close() {
        tasks.forEach(BackgroundTask::cancel);
    }
}
