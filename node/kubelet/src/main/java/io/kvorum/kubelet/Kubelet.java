package io.kvorum.kubelet;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.InformerScope;
import io.kvorum.client.informer.Informers;
import io.kvorum.cri.CriClient;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.PlainHttpServer;
import io.kvorum.http.Tls;
import io.kvorum.kubelet.api.ApiCsiNodePublisher;
import io.kvorum.kubelet.api.ApiObjects;
import io.kvorum.kubelet.api.ApiPodEvents;
import io.kvorum.kubelet.api.ApiPodStatusSink;
import io.kvorum.kubelet.cgroup.CgroupManager;
import io.kvorum.kubelet.cgroup.NodeCapacity;
import io.kvorum.kubelet.cgroup.PodCgroups;
import io.kvorum.kubelet.cgroup.QosCgroups;
import io.kvorum.kubelet.claims.DraDrivers;
import io.kvorum.kubelet.claims.DraManager;
import io.kvorum.kubelet.config.IsolationSettings;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.ReservedResources;
import io.kvorum.kubelet.config.ShutdownSettings;
import io.kvorum.kubelet.csi.CsiDrivers;
import io.kvorum.kubelet.csi.CsiMounter;
import io.kvorum.kubelet.csi.CsiPluginHandler;
import io.kvorum.kubelet.csi.CsiVolumeStatistics;
import io.kvorum.kubelet.csi.PluginRegistry;
import io.kvorum.kubelet.csi.VolumesInUse;
import io.kvorum.kubelet.devices.DeviceManager;
import io.kvorum.kubelet.eviction.EphemeralStorageEviction;
import io.kvorum.kubelet.eviction.PressureGauge;
import io.kvorum.kubelet.fibrechannel.FibreChannelDisksInUse;
import io.kvorum.kubelet.image.ImagePulls;
import io.kvorum.kubelet.image.RuntimeImageVolumes;
import io.kvorum.kubelet.iscsi.IscsiDisksInUse;
import io.kvorum.kubelet.linux.Cgroups;
import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.kubelet.linux.LinuxMounts;
import io.kvorum.kubelet.linux.SystemdSlices;
import io.kvorum.kubelet.manifest.StaticPods;
import io.kvorum.kubelet.meter.KubeletMeters;
import io.kvorum.kubelet.meter.ProxyMeters;
import io.kvorum.kubelet.node.NodeHealthCheck;
import io.kvorum.kubelet.node.NodeStatusReporter;
import io.kvorum.kubelet.pod.PodWorkerContext;
import io.kvorum.kubelet.pod.PodWorkers;
import io.kvorum.kubelet.probe.ProbeResults;
import io.kvorum.kubelet.server.KubeletEndpoint;
import io.kvorum.kubelet.server.metrics.ComponentMetrics;
import io.kvorum.kubelet.server.metrics.ProxyMetricsListener;
import io.kvorum.kubelet.volume.LocalPathDirectories;
import io.kvorum.kubelet.volume.PodVolumes;
import io.kvorum.model.ShutdownStack;
import io.kvorum.network.BridgeNetwork;
import io.kvorum.network.PodForwarding;
import io.kvorum.network.PodForwarding.Masquerading;
import io.kvorum.network.dns.ClusterDns;
import io.kvorum.network.dns.DnsConfig;
import io.kvorum.network.overlay.NodeOverlay;
import io.kvorum.network.overlay.OverlayConfig;
import io.kvorum.network.policy.NetworkPolicies;
import io.kvorum.network.proxy.ProxyConfig;
import io.kvorum.network.proxy.ServiceProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kubelet: manages the Node object, the pod network and the pods. One owner starts and closes it. Closing leaves containers running,
 * and the next start adopts them.
 */
public final class Kubelet implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Kubelet.class);
    private static final Pattern SUBNET = Pattern.compile("\"subnet\": *\"([^\"]+)\"");
    /** The usual MTU of the pod network, which allows for the VXLAN header on links with an MTU of 1500. */
    private static final int USUAL_MTU_BYTES = 1450;

    /** Attaching a volume or starting a driver takes seconds. After this time the pod reports what it is waiting for. */
    private static final Duration VOLUME_TIMEOUT = Duration.ofSeconds(15);

    /** The CDI spec directories; the second one is cleared at reboot. */
    private static final List<Path> CDI_DIRECTORIES = List.of(Path.of("/etc/cdi"), Path.of("/var/run/cdi"));

    private static final Duration MANIFEST_LOOK = Duration.ofSeconds(2);
    private static final Duration INFORMER_DEADLINE = Duration.ofSeconds(30);

    private final KubeletConfig config;
    private final KubernetesClient client;
    private final KubernetesClient proxyClient;
    private final NodeRuntime runtime;
    private final InstantSource clock;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final CountDownLatch runningPods = new CountDownLatch(1);
    private final CountDownLatch networkUp = new CountDownLatch(1);
    private final CountDownLatch staticPodsKnown = new CountDownLatch(1);
    private final ProbeResults probeResults = new ProbeResults();
    private final CsiDrivers drivers = new CsiDrivers();
    private final DraDrivers deviceDrivers = new DraDrivers();
    private final CsiVolumeStatistics statistics;
    private final DeviceManager devices;
    private final KubeletMeters meters;
    private volatile Supplier<List<Pod>> knownPods = List::of;
    private volatile Supplier<List<Node>> knownNodes = List::of;
    private volatile Supplier<Optional<Node>> ownNode = Optional::empty;
    private volatile Supplier<SortedMap<ObjectKey, Path>> claimDirectories = Collections::emptySortedMap;
    private volatile Supplier<SortedMap<String, Boolean>> answeringNodes = Collections::emptySortedMap;
    private volatile Runnable reportShutdown = () -> {};
    private volatile Optional<PodWorkers> workers = Optional.empty();
    private final ShutdownStack parts = new ShutdownStack();

    /**
     * @param client authenticates as the node
     * @param proxyClient authenticates as the service proxy, which may read more than a node
     * @param runtime already started; the caller closes it after the kubelet
     */
    public Kubelet(
            KubeletConfig config,
            KubernetesClient client,
            KubernetesClient proxyClient,
            NodeRuntime runtime,
            InstantSource clock) {
        this.config = config;
        this.client = client;
        this.proxyClient = proxyClient;
        this.runtime = runtime;
        this.clock = clock;
        this.meters = KubeletMeters.create(runtime.callMeters());
        this.statistics = new CsiVolumeStatistics(config.paths(), drivers);
        this.devices = new DeviceManager(
                config.paths().devicePlugins(), () -> runtime.cri().listContainers(Map.of()));
    }

    /**
     * Waits for the runtime, and starts everything that needs the API server in the background.
     *
     * @throws io.kvorum.kubelet.containerd.ContainerdUnavailable if the host lacks a prerequisite
     * @throws io.kvorum.http.BindFailed if a port is in use
     */
    public void start() throws InterruptedException {
        makeDirectories();
        openListeners(runtime.cri());
        runtime.awaitUp();
        Thread.ofVirtual().name("node-agent").start(this::run);
    }

    private <T extends AutoCloseable> T started(T part) {
        return parts.started(part.getClass().getSimpleName(), part);
    }

    private void makeDirectories() {
        try {
            Files.createDirectories(config.paths().pods());
            // Other users of the host must not read pod data.
            Files.setPosixFilePermissions(config.paths().pods(), PosixFilePermissions.fromString("rwxr-x---"));
            Files.createDirectories(config.paths().plugins());
            Files.createDirectories(config.paths().pluginRegistry());
            Files.createDirectories(config.paths().podLogs());
            Files.createDirectories(config.paths().containerLogs());
        } catch (IOException failure) {
            throw new java.io.UncheckedIOException("failed to create the kubelet's directories", failure);
        }
        try {
            LocalPathDirectories.restrictIfPresent(config.paths().localVolumes());
        } catch (IOException failure) {
            // A read-only or failing data disk must not keep the pods without volumes from running.
            LOG.atError().setCause(failure).log("failed to set mode 0700 on the directory of local-path volumes");
        }
    }

    private List<String> volumesInUse() {
        return Stream.of(
                        new VolumesInUse(config.paths()).names(),
                        new IscsiDisksInUse(config.paths()).names(),
                        new FibreChannelDisksInUse(config.paths()).names())
                .flatMap(List::stream)
                .toList();
    }

    private void run() {
        String hostName = hostName();
        ObjectApi api = new ObjectApi(client);
        PressureGauge pressure = new PressureGauge(config.limits().eviction(), config.paths(), new HostInfo(), clock);
        NodeHealthCheck health =
                new NodeHealthCheck(runtime.cri(), runtime::isUp, pressure::look, this::volumesInUse, devices::counts);
        Housekeeping housekeeping = started(new Housekeeping(config, runtime, pressure, statistics, clock));
        EventRecorder events =
                started(new EventRecorder(api, "kubelet", config.identity().name(), clock));
        NodeStatusReporter presence = started(new NodeStatusReporter(
                config,
                api,
                events,
                hostName,
                new NodeStatusReporter.Sources(health::now, health::runtimeVersion, () -> ownNode.get()),
                clock));
        reportShutdown = () -> {
            health.shutDown();
            presence.reportSoon();
        };
        try {
            Informers informers = started(new Informers(client));
            Informers proxyInformers = started(new Informers(proxyClient));
            Optional<NetworkPolicies> policies = networkPolicies(proxyInformers, events);
            LocalPods local = localPods(api, events, informers.of(Service.class), policies, hostName);
            started(new PodForwarding(
                            config.network().clusterCidr(),
                            hasOwnNetwork() ? Masquerading.HERE : Masquerading.ELSEWHERE))
                    .start();
            BridgeNetwork network =
                    new BridgeNetwork(config.paths().cniConfig(), config.paths().cniPlugins(), podMtuBytes());
            takeUpLastRange(network);
            started(devices).start();
            local.workers().start();
            workers = Optional.of(local.workers());
            Thread.ofVirtual().name("static-pods").start(() -> keepStaticPods(local));
            started(plugins(api, presence)).start();
            if (presence.register() && setUpNetwork(api, network)) {
                runtime.awaitImages();
                runPods(api, informers, proxyInformers, local, housekeeping);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException failure) {
            LOG.atError().setCause(failure).log("the kubelet failed");
        }
    }

    private Optional<NetworkPolicies> networkPolicies(Informers proxyInformers, EventRecorder events) {
        if (!config.network().enforcesPolicies()) {
            NetworkPolicies.removeRules();
            return Optional.empty();
        }
        return Optional.of(started(new NetworkPolicies(
                proxyInformers, proxyClient, config.identity().name(), events)));
    }

    private PluginRegistry plugins(ObjectApi api, NodeStatusReporter presence) {
        return new PluginRegistry(
                config.paths().pluginRegistry(),
                List.of(
                        new CsiPluginHandler(
                                drivers,
                                new ApiCsiNodePublisher(api, config.identity().name())),
                        deviceDrivers),
                presence::nodeUid,
                clock);
    }

    /** The components that run pods. Static pods need no API server. */
    private record LocalPods(
            PodWorkers workers, StaticPods fixed, EventRecorder events, Optional<NetworkPolicies> policies) {}

    private LocalPods localPods(
            ObjectApi api,
            EventRecorder events,
            Informer<Service> services,
            Optional<NetworkPolicies> policies,
            String hostName) {
        ApiObjects objects = new ApiObjects(api, services, clock);
        HostInfo machine = new HostInfo();
        LinuxMounts mounts = new LinuxMounts();
        CsiMounter ofDrivers = new CsiMounter(config.paths(), objects, drivers, mounts, VOLUME_TIMEOUT);
        ImagePulls pulls = new ImagePulls(
                runtime.cri(),
                runtime.spareImages(),
                new ImagePulls.Access(
                        objects,
                        runtime.registries()::credentialsFor,
                        config.paths().imagePullRecords()),
                config.images().pullDeadline(),
                clock);
        var sources = new PodVolumes.Sources(
                ofDrivers, new RuntimeImageVolumes(runtime.cri(), pulls, mounts, VOLUME_TIMEOUT), meters.volumes());
        PodVolumes volumes = new PodVolumes(config.paths(), objects, sources, mounts, clock);
        claimDirectories = volumes.claimDirectories()::all;
        PodWorkerContext environment = new PodWorkerContext(
                config,
                runtime.cri(),
                objects,
                pulls,
                volumes,
                devices,
                new DraManager(config.paths(), objects, deviceDrivers, CDI_DIRECTORIES),
                policies,
                podCgroups(),
                new ApiPodEvents(events),
                probeResults,
                meters,
                new PodWorkerContext.Machine(
                        hostName,
                        machine.processors() * 1000L,
                        machine.memoryBytes(),
                        machine.podDiskBytes(config.paths().kubelet()),
                        machine.securityModules()),
                () -> ownNode.get(),
                clock);
        StaticPods fixed = new StaticPods(
                config.paths().staticPods(), config.identity().name(), api, new ApiPodStatusSink(api), clock);
        PodWorkers workers = started(new PodWorkers(environment, fixed));
        fixed.runBy(new StaticPods.Runner(workers::desire, workers::vanish));
        return new LocalPods(workers, fixed, events, policies);
    }

    private PodCgroups podCgroups() {
        IsolationSettings settings = config.limits().isolation();
        CgroupManager manager = new CgroupManager(
                runtime.cgroupDriver(), new Cgroups(), new SystemdSlices(), meters.cgroupOperations());
        ReservedResources reserved =
                settings.enforcesAllocatable() ? config.limits().reserved() : ReservedResources.NOTHING;
        QosCgroups classes = started(new QosCgroups(manager, reserved, NodeCapacity::read));
        classes.start();
        return new PodCgroups(manager, classes, settings, NodeCapacity.read());
    }

    /** After a reboot without a reachable server, static pods use the previous pod CIDR. */
    private void takeUpLastRange(BridgeNetwork network) {
        if (!hasOwnNetwork()) {
            networkUp.countDown();
            return;
        }
        Path configuration = config.paths().cniConfig().resolve("10-kvorum.conflist");
        try {
            Matcher range = SUBNET.matcher(Files.readString(configuration));
            if (range.find()) {
                network.setUp(range.group(1));
                networkUp.countDown();
            }
        } catch (NoSuchFileException first) {
            LOG.atDebug().log("the node has no pod CIDR yet");
        } catch (IOException | RuntimeException failure) {
            LOG.atWarn().addKeyValue("why", failure.getMessage()).log("failed to restore the previous pod network");
        }
    }

    /** Waits until this node has a pod CIDR. */
    private boolean setUpNetwork(ObjectApi api, BridgeNetwork network) throws InterruptedException {
        if (!hasOwnNetwork()) {
            return true;
        }
        do {
            try {
                Optional<String> podCidr = api.find(
                                Node.class,
                                ObjectKey.ofCluster(config.identity().name()))
                        .flatMap(node -> Optional.ofNullable(node.getSpec()))
                        .flatMap(spec -> Optional.ofNullable(spec.getPodCIDR()));
                if (podCidr.isPresent()) {
                    network.setUp(podCidr.get());
                    networkUp.countDown();
                    return true;
                }
            } catch (RuntimeException failure) {
                LOG.atWarn().addKeyValue("why", failure.getMessage()).log("failed to set up the pod network, retrying");
            }
        } while (!closing.await(200, TimeUnit.MILLISECONDS));
        return false;
    }

    private void runPods(
            ObjectApi api, Informers informers, Informers proxyInformers, LocalPods local, Housekeeping housekeeping)
            throws InterruptedException {
        PodWorkers workers = local.workers();
        ProxyMeters proxyMeters = new ProxyMeters(clock);
        ServiceProxy proxy =
                started(new ServiceProxy(proxyInformers, proxyConfig(), local.events(), proxyMeters, clock));
        ClusterDns dns = started(new ClusterDns(proxyInformers, proxyClient, dnsConfig(), clock, new SecureRandom()));
        Optional<NodeOverlay> overlay = overlayConfig().map(each -> new NodeOverlay(proxyInformers, api, each));
        overlay.ifPresent(this::started);
        Informer<Node> nodes = proxyInformers.of(Node.class);
        knownNodes = nodes::all;
        ownNode = () -> nodes.find(ObjectKey.ofCluster(config.identity().name()));
        if (!awaitFirstLists(informers) || !awaitFirstLists(proxyInformers)) {
            return;
        }
        overlay.ifPresent(NodeOverlay::start);
        dns.start();
        proxy.start();
        answeringNodes = proxy::answeringNodes;
        local.policies().ifPresent(NetworkPolicies::start);
        Informer<Pod> pods = informers.of(
                Pod.class,
                InformerScope.field("spec.nodeName", config.identity().name()));
        pods.onChange((before, after) -> {
            if (after != null && !StaticPods.isMirror(after)) {
                workers.desire(after);
            } else if (after == null && before != null) {
                workers.vanish(before);
            }
        });
        if (!awaitFirstLists(informers)) {
            return;
        }
        knownPods = pods::all;
        staticPodsKnown.await();
        workers.allKnown();
        started(new EphemeralStorageEviction(
                        config.paths(), () -> knownPods.get(), workers::layerBytes, workers::evict, meters.evictions()))
                .start();
        housekeeping.start(() -> knownPods.get(), workers::evict, local.events(), meters.evictions());
        runningPods.countDown();
        LOG.atInfo().addKeyValue("node", config.identity().name()).log("the kubelet is running pods");
        serveProxyMetrics(proxyMeters);
    }

    /** Serves the metrics of the built-in service proxy. If that proxy is disabled, leaves the port free for another proxy. */
    private void serveProxyMetrics(ProxyMeters proxyMeters) {
        Optional<InetSocketAddress> address = config.monitoring().proxyAddress();
        if (address.isPresent() && config.network().leadsServices() && closing.getCount() > 0) {
            var component = new ComponentMetrics(config.identity().productVersion(), proxyClient);
            started(new ProxyMetricsListener(address.get(), proxyMeters, component))
                    .start();
        }
    }

    /**
     * Returns true if the node uses the built-in pod network. Otherwise the administrator installs a CNI plugin, and containerd uses
     * other directories.
     */
    private boolean hasOwnNetwork() {
        return config.network().overlay().isPresent();
    }

    private Optional<OverlayConfig> overlayConfig() {
        KubeletConfig.Network network = config.network();
        return network.overlay()
                .map(backend -> new OverlayConfig(
                        config.identity().name(), config.identity().address(), network.clusterCidr(), backend));
    }

    private int podMtuBytes() {
        try {
            return overlayConfig().map(OverlayConfig::podMtuBytes).orElse(USUAL_MTU_BYTES);
        } catch (RuntimeException unknown) {
            LOG.atWarn()
                    .addKeyValue("why", unknown.getMessage())
                    .log("failed to detect the pod MTU, using the default");
            return USUAL_MTU_BYTES;
        }
    }

    private DnsConfig dnsConfig() {
        KubeletConfig.Network network = config.network();
        return DnsConfig.usual(
                network.clusterDnsAddress(),
                network.clusterDomain(),
                List.of(network.clusterCidr(), network.serviceCidr()),
                Path.of(network.dnsResolvConf()));
    }

    private ProxyConfig proxyConfig() {
        InetSocketAddress dns = dnsConfig().listen();
        return new ProxyConfig(
                config.identity().name(),
                config.identity().address(),
                config.identity().externalAddresses(),
                config.network().clusterCidr(),
                Optional.of(new ProxyConfig.ClusterDns(
                        config.network().clusterDnsAddress(), dns.getHostString(), dns.getPort())),
                config.network().leadsServices());
    }

    private void keepStaticPods(LocalPods local) {
        try {
            networkUp.await();
            runtime.awaitImages();
            do {
                try {
                    local.fixed().look();
                    staticPodsKnown.countDown();
                    if (runningPods.getCount() == 0) {
                        local.fixed().mirror(knownPods.get());
                    }
                } catch (RuntimeException failure) {
                    LOG.atWarn().addKeyValue("why", failure.getMessage()).log("failed to create mirror pods, retrying");
                }
            } while (!closing.await(MANIFEST_LOOK.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            staticPodsKnown.countDown();
        }
    }

    /** Opens the kubelet API on port 10250 and the health endpoint on loopback port 10248. */
    private void openListeners(CriClient cri) {
        KubeletConfig.Listener listener = config.listener();
        KubeletEndpoint endpoint = new KubeletEndpoint(
                cri,
                config,
                new KubeletEndpoint.NodeFacts(
                        () -> knownPods.get(),
                        probeResults,
                        () -> claimDirectories.get(),
                        statistics,
                        () -> answeringNodes.get(),
                        runtime.cgroupDriver(),
                        meters),
                client,
                clock);
        HttpsServer https = started(new HttpsServer(
                HttpConfig.listeningOn(new InetSocketAddress(listener.bindAddress(), listener.port())),
                new Tls(listener.keys(), listener.callers(), Tls.ClientCertificates.WANTED),
                endpoint));
        https.start();
        PlainHttpServer health = started(new PlainHttpServer(
                HttpConfig.listeningOn(new InetSocketAddress("127.0.0.1", listener.healthPort())),
                exchange -> exchange.respond(200, "text/plain", "ok".getBytes(StandardCharsets.UTF_8))));
        health.start();
    }

    /** Waits for the informers' initial lists; returns false if the kubelet is closed first. */
    private boolean awaitFirstLists(Informers informers) throws InterruptedException {
        while (!informers.start(INFORMER_DEADLINE)) {
            LOG.atWarn().log("failed to list services and pods, retrying");
            if (closing.getCount() == 0) {
                return false;
            }
        }
        return true;
    }

    /** All nodes, from the cache; empty until the first list. */
    public List<Node> nodes() {
        return knownNodes.get();
    }

    /** Waits until the kubelet runs pods. Returns false on timeout. */
    public boolean awaitRunningPods(Duration time) throws InterruptedException {
        return runningPods.await(time.toMillis(), TimeUnit.MILLISECONDS);
    }

    public ShutdownSettings shutdownSettings() {
        return config.limits().shutdown();
    }

    /** Reports the node as not Ready and stops its pods, because the host shuts down. Call it before {@link #close}. */
    public void shutDown() throws InterruptedException {
        reportShutdown.run();
        if (workers.isPresent()) {
            workers.get().shutDown(shutdownSettings());
        }
    }

    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException unknown) {
            return "localhost";
        }
    }

    @Override
    public void close() {
        closing.countDown();
        parts.close();
    }
}
