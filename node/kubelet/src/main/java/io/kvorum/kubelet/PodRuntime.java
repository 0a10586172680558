package io.kvorum.kubelet;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.InformerScope;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.volume.LocalPathConfig;
import io.kvorum.kubelet.api.ApiCsiNodePublisher;
import io.kvorum.kubelet.api.ApiObjects;
import io.kvorum.kubelet.api.ApiPodEvents;
import io.kvorum.kubelet.api.ApiPodStatusSink;
import io.kvorum.kubelet.cgroup.CgroupManager;
import io.kvorum.kubelet.cgroup.CpuManager;
import io.kvorum.kubelet.cgroup.NodeCapacity;
import io.kvorum.kubelet.cgroup.PodCgroups;
import io.kvorum.kubelet.cgroup.QosCgroups;
import io.kvorum.kubelet.cgroup.StaticCpuManager;
import io.kvorum.kubelet.claims.DraDrivers;
import io.kvorum.kubelet.claims.DraManager;
import io.kvorum.kubelet.config.CpuSettings;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.ReservedResources;
import io.kvorum.kubelet.config.ShutdownSettings;
import io.kvorum.kubelet.csi.CsiDrivers;
import io.kvorum.kubelet.csi.CsiMounter;
import io.kvorum.kubelet.csi.CsiPluginHandler;
import io.kvorum.kubelet.csi.CsiVolumeStatistics;
import io.kvorum.kubelet.csi.PluginRegistry;
import io.kvorum.kubelet.desired.PodSource;
import io.kvorum.kubelet.eviction.EphemeralStorageEviction;
import io.kvorum.kubelet.eviction.FillingVolumes;
import io.kvorum.kubelet.eviction.PodStops;
import io.kvorum.kubelet.image.ImagePulls;
import io.kvorum.kubelet.image.RuntimeImageVolumes;
import io.kvorum.kubelet.linux.Cgroups;
import io.kvorum.kubelet.linux.CpuTopology;
import io.kvorum.kubelet.linux.DirectoryChanges;
import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.kubelet.linux.LinuxMounts;
import io.kvorum.kubelet.linux.SystemdSlices;
import io.kvorum.kubelet.manifest.StaticPods;
import io.kvorum.kubelet.meter.KubeletMeters;
import io.kvorum.kubelet.mirror.ImageCopies;
import io.kvorum.kubelet.pod.PodWorkerContext;
import io.kvorum.kubelet.pod.PodWorkers;
import io.kvorum.kubelet.probe.ProbeResults;
import io.kvorum.kubelet.server.HealthEndpoint;
import io.kvorum.kubelet.server.KubeletEndpoint;
import io.kvorum.kubelet.volume.LocalPathRoots;
import io.kvorum.kubelet.volume.PodVolumes;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.task.BackgroundTask;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kubelet's component that runs pods, with their volumes, devices, cgroups and eviction. Static pods need no API server. Nothing is
 * cleaned up before both the static pods and a current list of the API server's pods are known. One owner starts and closes it; any thread
 * may read it or wait for it.
 */
final class PodRuntime implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PodRuntime.class);
    /** Attaching a volume or starting a driver takes seconds. After this time the pod reports what it is waiting for. */
    private static final Duration VOLUME_TIMEOUT = Duration.ofSeconds(15);

    /** The CDI spec directories; the second one is cleared at reboot. */
    private static final List<Path> CDI_DIRECTORIES = List.of(Path.of("/etc/cdi"), Path.of("/var/run/cdi"));

    private static final Duration MANIFEST_SCAN_INTERVAL = Duration.ofSeconds(2);

    private final KubeletContext context;
    private final KubeletConfig config;
    private final NodeRuntime runtime;
    private final ProbeResults probeResults = new ProbeResults();
    private final CsiDrivers csiDrivers = new CsiDrivers();
    private final DraDrivers draDrivers = new DraDrivers();
    private final CountDownLatch staticPodsKnown = new CountDownLatch(1);
    private final CountDownLatch podsCurrent = new CountDownLatch(1);
    private final CountDownLatch running = new CountDownLatch(1);
    private final ShutdownStack parts = new ShutdownStack();
    private final DirectoryChanges manifestChanges =
            parts.started("manifest watch", new DirectoryChanges(System::nanoTime));
    private final BackgroundTask staticPodsTask = BackgroundTask.named("static-pods")
            .every(MANIFEST_SCAN_INTERVAL)
            .expecting(KubernetesClientException.class, UncheckedIOException.class)
            .backoff(MANIFEST_SCAN_INTERVAL, MANIFEST_SCAN_INTERVAL)
            .neededForPods()
            .build(this::syncStaticPods);
    private final KubeletMeters meters;
    private final CsiVolumeStatistics volumeStatistics;
    private final Informer<Pod> podInformer;
    private final ImageCopies copies;
    private final PodVolumes volumes;
    private final StaticPods staticPods;
    private final PodWorkers workers;
    private final Housekeeping housekeeping;
    private final FillingVolumes fillingVolumes;
    private final StartupSequence startup;

    PodRuntime(KubeletContext context, NodeRegistration registration, PodNetworking network) {
        this.context = context;
        this.config = context.config();
        this.runtime = context.runtime();
        this.meters = KubeletMeters.create(runtime.callMeters());
        this.volumeStatistics = new CsiVolumeStatistics(config.paths(), csiDrivers);
        Informers podInformers = new Informers(context.api().client());
        this.podInformer = podInformers.of(Pod.class, InformerScope.field("spec.nodeName", context.nodeName()));
        var objects = new ApiObjects(context.api(), context.proxyInformers().of(Service.class), context.clock());
        ImageCopies.Parts imageParts = runtime.imageParts();
        this.copies = parts.started(
                "image copies",
                new ImageCopies(
                        config,
                        imageParts,
                        context.api(),
                        context.proxyInformers().of(Node.class)));
        ImagePulls pulls = imagePulls(imageParts, objects);
        this.volumes = podVolumes(objects, pulls);
        var cgroupManager = new CgroupManager(
                runtime.cgroupDriver(), new Cgroups(), new SystemdSlices(), meters.cgroupOperations());
        QosCgroups qosCgroups = parts.started("QoS cgroups", qosCgroups(cgroupManager));
        CpuManager cpus = parts.started("CPU manager", cpuManager());
        var podCgroups =
                new PodCgroups(cgroupManager, qosCgroups, cpus, config.limits().isolation(), NodeCapacity.read());
        PodWorkerContext workerContext = workerContext(objects, pulls, podCgroups, network);
        this.staticPods = new StaticPods(
                config.staticPodPaths(),
                context.nodeName(),
                context.api(),
                new ApiPodStatusSink(context.api()),
                new StaticPods.Runner(this::setPod, this::deletePod),
                context.clock());
        this.workers = parts.started(
                "pod workers", new PodWorkers(workerContext, staticPods, network.localPods(), podInformer::isStale));
        parts.started("pod informer", podInformers);
        parts.started("static pods", staticPodsTask);
        podInformer.onChange(this::onPodChange).onCurrent(podsCurrent::countDown);
        PluginRegistry plugins = parts.started("plugin registry", pluginRegistry(registration));
        var storageEviction = parts.started(
                "ephemeral storage eviction",
                new EphemeralStorageEviction(
                        config.paths(), this::pods, workers::layerBytes, workers::evict, meters.evictions()));
        var stops = new PodStops(runtime.cri(), context.events());
        this.fillingVolumes = parts.started("filling volumes", fillingVolumes(stops));
        this.housekeeping =
                parts.started("housekeeping", new Housekeeping(context, volumeStatistics, podCgroups, stops));
        this.startup = new StartupSequence("pod-runtime-startup")
                .then(qosCgroups::start)
                .then(cpus::start)
                .then(workers::start)
                .then(fillingVolumes::start)
                .then(plugins::start)
                .await(network::awaitConfigured)
                .await(runtime::awaitImages)
                .then(() -> copies.start(pulls::isBusy))
                .then(staticPodsTask::start)
                // This includes the list of Services, which are part of a container's environment.
                .await(network::awaitRunning)
                .list(podInformers)
                .await(staticPodsKnown::await)
                .then(storageEviction::start)
                .then(() ->
                        housekeeping.start(this::pods, copies, workers::evict, context.events(), meters.evictions()))
                .then(this::markRunning)
                .await(podsCurrent::await)
                .then(() -> workers.markAllPodsKnown(staticPods::mayBeUnread))
                .until(workers::areReadyPodsReported)
                .then(network.localPods()::markReported);
    }

    void start() {
        startup.start();
    }

    /** Returns false on timeout. */
    boolean awaitRunning(Duration timeout) throws InterruptedException {
        return running.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Stops all pods, because the host shuts down. */
    void shutDown(ShutdownSettings settings) throws InterruptedException {
        workers.shutDown(settings);
    }

    VolumeHost volumeHost() {
        var roots = new LocalPathRoots(
                config.paths().localVolumes(), () -> context.api().find(ConfigMap.class, LocalPathConfig.KEY));
        return new VolumeHost(
                config.paths(),
                roots,
                () -> running.getCount() == 0 ? Optional.of(pods()) : Optional.empty(),
                runtime.cri(),
                runtime.cgroupDriver(),
                probeResults.pauses(),
                config.limits().diskThresholds());
    }

    void addChecksTo(NodeMonitor monitor) {
        monitor.watch(fillingVolumes::problems);
        housekeeping.addChecksTo(monitor);
    }

    ImageCopies copies() {
        return copies;
    }

    PodWorkers workers() {
        return workers;
    }

    /** Returns the state that the kubelet API serves. */
    KubeletEndpoint.NodeFacts facts(Supplier<SortedMap<String, Boolean>> answeringNodes, HealthEndpoint health) {
        return new KubeletEndpoint.NodeFacts(
                this::pods,
                probeResults,
                volumes.claimDirectories()::all,
                volumeStatistics,
                answeringNodes,
                runtime.cgroupDriver(),
                meters,
                health,
                context.keptData(),
                copies);
    }

    /** This node's pods from the API server; empty until the first list is complete. */
    private List<Pod> pods() {
        return podInformer.isListed() ? podInformer.all() : List.of();
    }

    private void onPodChange(@Nullable Pod before, @Nullable Pod after) {
        if (after != null && !StaticPods.isMirror(after)) {
            setPod(PodSource.fromApi(after));
        } else if (after == null && before != null) {
            deletePod(before);
        }
    }

    private void setPod(Pod pod) {
        workers.set(pod);
    }

    private void deletePod(Pod pod) {
        workers.delete(pod);
    }

    private void syncStaticPods() {
        manifestChanges.scanIfDue(() -> {
            config.staticPodPaths().forEach(manifestChanges::watch);
            return staticPods.scan();
        });
        staticPodsKnown.countDown();
        if (podsCurrent.getCount() == 0) {
            staticPods.mirror(pods());
        }
    }

    private void markRunning() {
        running.countDown();
        if (podInformer.isStale()) {
            LOG.atWarn().log("starting pods from the replica of a server without a quorum");
        }
        LOG.atInfo().addKeyValue("node", context.nodeName()).log("the kubelet is running pods");
    }

    private FillingVolumes fillingVolumes(PodStops stops) {
        var disks = new FillingVolumes.Disks(
                List.of(
                        config.paths().agent(),
                        config.paths().kubelet(),
                        config.paths().containerdRoot()),
                config.limits().eviction(),
                context.keptData()::erasable);
        return new FillingVolumes(disks, volumes.claimDirectories()::local, volumes.holds(), stops);
    }

    private QosCgroups qosCgroups(CgroupManager cgroups) {
        ReservedResources reserved = config.limits().isolation().enforcesAllocatable()
                ? config.limits().reserved()
                : ReservedResources.NOTHING;
        return new QosCgroups(cgroups, reserved, NodeCapacity::read);
    }

    private CpuManager cpuManager() {
        CpuSettings settings = CpuSettings.of(config.limits());
        return settings.isStatic()
                ? new StaticCpuManager(
                        settings, CpuTopology.ofHost(), runtime.cri(), new ApiPodEvents(context.events()))
                : new CpuManager.None(settings.enforcesLimits());
    }

    private ImagePulls imagePulls(ImageCopies.Parts imageParts, ApiObjects objects) {
        var sources = new ImagePulls.Sources(
                imageParts.registry(), runtime.registryProbe(), imageParts.spare(), copies.forPods());
        var limits = new ImagePulls.Limits(
                config.images().pullDeadline(), config.limits().parallelImagePulls());
        return new ImagePulls(sources, objects, limits, context.clock());
    }

    private PodVolumes podVolumes(ApiObjects objects, ImagePulls pulls) {
        var mounts = new LinuxMounts();
        var sources = new PodVolumes.Sources(
                new CsiMounter(config.paths(), objects, csiDrivers, mounts, VOLUME_TIMEOUT),
                new RuntimeImageVolumes(runtime.cri(), pulls, runtime.unpacker(), mounts, VOLUME_TIMEOUT),
                meters.volumes());
        return new PodVolumes(config.paths(), objects, sources, mounts, context.clock());
    }

    private PodWorkerContext workerContext(
            ApiObjects objects, ImagePulls pulls, PodCgroups cgroups, PodNetworking network) {
        var host = new HostInfo();
        return new PodWorkerContext(
                config,
                runtime.cri(),
                objects,
                pulls,
                volumes,
                context.devices(),
                new DraManager(config.paths(), objects, draDrivers, CDI_DIRECTORIES),
                network.policies(),
                network.addressRequests(),
                network::hasBuiltInDns,
                network::hasTrafficToMove,
                cgroups,
                new ApiPodEvents(context.events()),
                probeResults,
                meters,
                new PodWorkerContext.Machine(
                        context.hostName(),
                        host.processors() * 1000L,
                        host.memoryBytes(),
                        host.podDiskBytes(config.paths().kubelet()),
                        host.securityModules(runtime.hasSeLinux())),
                context.cachedNode(),
                context.clock());
    }

    private PluginRegistry pluginRegistry(NodeRegistration registration) {
        var csiHandler = new CsiPluginHandler(csiDrivers, new ApiCsiNodePublisher(context.api(), context.nodeName()));
        return new PluginRegistry(
                config.paths().pluginRegistry(),
                List.of(csiHandler, draDrivers),
                registration::nodeUid,
                context.clock());
    }

    @Override
    public void close() {
        startup.close();
        parts.close();
    }
}
