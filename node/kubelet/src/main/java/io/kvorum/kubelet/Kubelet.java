package io.kvorum.kubelet;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.http.Endpoint;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.ShutdownSettings;
import io.kvorum.kubelet.devices.DeviceManager;
import io.kvorum.kubelet.eviction.PressureGauge;
import io.kvorum.kubelet.image.ImageAdvisories;
import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.kubelet.server.HealthEndpoint;
import io.kvorum.kubelet.server.KubeletEndpoint;
import io.kvorum.kubelet.server.KubeletListeners;
import io.kvorum.kubelet.volume.LocalPathDirectories;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.network.standby.Standby;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.nodestate.replaced.ReplacedDataUpkeep;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kubelet: wires {@link NodeRegistration}, {@link PodNetworking} and {@link PodRuntime}, and serves the kubelet API. One owner starts
 * and closes it. Closing leaves containers running, and the next start adopts them.
 */
public final class Kubelet implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Kubelet.class);

    private final KubeletContext context;
    private final HealthEndpoint health;
    private final NodeRegistration registration;
    private final PodNetworking network;
    private final PodRuntime podRuntime;
    private final ShutdownStack parts = new ShutdownStack();
    private final Informer<Node> nodes;
    private final List<Consumer<Node>> ownNodeListeners = new CopyOnWriteArrayList<>();
    private volatile Endpoint backups = exchange -> exchange.respond(503).close();

    /**
     * Creates the kubelet's directories and components.
     *
     * @param client authenticates as the node
     * @param proxyClient authenticates as the service proxy, which may read more than a node
     * @param runtime already started; the caller closes it after the kubelet
     * @param tasks the source of {@code /healthz} and of the Node's Ready condition
     */
    public Kubelet(
            KubeletConfig config,
            KubernetesClient client,
            KubernetesClient proxyClient,
            NodeRuntime runtime,
            TaskRegistry tasks,
            InstantSource clock) {
        createDirectories(config);
        var api = new ObjectApi(client);
        var keptData = parts.started(
                "kept data",
                new ReplacedDataUpkeep(
                        new ReplacedData(config.paths().data(), clock),
                        config.limits().eviction()::diskThreshold));
        this.context = new KubeletContext(
                config,
                runtime,
                api,
                parts.started("proxy informers", new Informers(proxyClient)),
                parts.started(
                        "event recorder",
                        new EventRecorder(api, "kubelet", config.identity().name(), clock)),
                keptData,
                new PressureGauge(
                        config.limits().eviction(), config.paths(), new HostInfo(), keptData::erasable, clock),
                parts.started(
                        "device manager",
                        new DeviceManager(
                                config.paths().devicePlugins(),
                                () -> runtime.cri().listContainers(Map.of()))),
                hostName(),
                clock);
        this.nodes = context.proxyInformers().of(Node.class);
        context.onNodeChange(node -> ownNodeListeners.forEach(listener -> listener.accept(node)));
        this.health = new HealthEndpoint(tasks);
        this.registration = parts.started("node registration", new NodeRegistration(context, tasks, this::obstacle));
        this.network = parts.started("pod network", new PodNetworking(context, proxyClient, registration));
        this.podRuntime = parts.started("pod runtime", new PodRuntime(context, registration, network));
    }

    /**
     * Waits for the runtime, and starts the components, which retry in the background until they run. After an exception, the caller
     * closes the kubelet.
     *
     * @throws io.kvorum.kubelet.containerd.ContainerdUnavailable if the host lacks a prerequisite
     * @throws io.kvorum.http.BindFailed if a port is in use
     */
    public void start() throws InterruptedException {
        network.startTrafficGate();
        context.keptData().wake();
        openListeners();
        context.runtime().awaitUp();
        PreviousPods.removeIfDrillBeginsOrEnds(context.runtime(), context.config());
        context.devices().start(); // The Node's first status lists the known device resources.
        registration.start();
        network.start();
        podRuntime.start();
    }

    /** Returns the reason why no pod could work on this node. */
    private Optional<String> obstacle() {
        return context.runtime().snapshotterFailure().or(network.checks()::missingRules);
    }

    public void addChecksTo(NodeMonitor monitor) {
        network.checks().addTo(monitor);
        registration.addChecksTo(monitor);
        podRuntime.addChecksTo(monitor);
        context.keptData().addTo(monitor);
        monitor.measure(
                NodeMonitor.Schedule.every(Duration.ofMinutes(1)),
                () -> ImageAdvisories.of(context.runtime().cri()));
    }

    /** Returns true while one of this node's pods is not stored as ready, or the node does not accept traffic yet. */
    public boolean hasStartingPods() {
        return podRuntime.workers().hasStartingPods() || network.isTrafficGateClosed();
    }

    private static void createDirectories(KubeletConfig config) {
        try {
            Files.createDirectories(config.paths().pods());
            // Other users of the host must not read pod data.
            Files.setPosixFilePermissions(config.paths().pods(), PosixFilePermissions.fromString("rwxr-x---"));
            Files.createDirectories(config.paths().plugins());
            Files.createDirectories(config.paths().pluginRegistry());
            Files.createDirectories(config.paths().podLogs());
            Files.createDirectories(config.paths().containerLogs());
        } catch (IOException failure) {
            throw new UncheckedIOException("failed to create the kubelet's directories", failure);
        }
        try {
            LocalPathDirectories.restrictIfPresent(config.paths().localVolumes());
        } catch (IOException failure) {
            // A read-only or failing data disk must not keep the pods without volumes from running.
            LOG.atError().setCause(failure).log("failed to set mode 0700 on the directory of local-path volumes");
        }
    }

    private void openListeners() {
        var endpoint = new KubeletEndpoint(
                context.runtime().cri(),
                context.config(),
                podRuntime.facts(network::answeringNodes, health),
                context.api().client(),
                context.clock());
        endpoint.serveBackups(exchange -> backups.handle(exchange));
        var listeners = parts.started(
                "listeners",
                new KubeletListeners(
                        context.config().listener(), context.config().limits()));
        listeners.openApi(endpoint);
        listeners.openHealth(health);
        listeners.openReadOnly(endpoint::serveReadOnly);
    }

    /** All nodes, from the cache; empty until the first list. */
    public List<Node> nodes() {
        return network.nodes();
    }

    public Optional<Node> findNode(String name) {
        return nodes.find(ObjectKey.ofCluster(name));
    }

    /** Passes this node's Node to the listener, now and after each change. The listener must not block. */
    public void onOwnNode(Consumer<Node> listener) {
        ownNodeListeners.add(listener);
        findNode(context.nodeName()).ifPresent(listener);
    }

    public KubeletConfig config() {
        return context.config();
    }

    public VolumeHost volumeHost() {
        return podRuntime.volumeHost();
    }

    /** Creates the endpoint for backup jobs, and serves it to the kubelet API's authorized callers. */
    public <T extends Endpoint> T serveBackups(Function<VolumeHost, T> factory) {
        T endpoint = factory.apply(podRuntime.volumeHost());
        backups = endpoint;
        return endpoint;
    }

    /** Supplies the client certificate with which this node copies images from other nodes. */
    public void copyImagesAs(List<X509Certificate> serverAuthorities, KeyManager identity) {
        podRuntime.copies().identify(() -> Trust.clientContext(serverAuthorities, identity));
    }

    public boolean isProxyServing() {
        return network.isProxyServing();
    }

    /** Waits until the kubelet runs pods. Returns false on timeout. */
    public boolean awaitRunningPods(Duration time) throws InterruptedException {
        return podRuntime.awaitRunning(time);
    }

    /** Returns the reason of each pod that waits for a quorum, by {@code namespace/name}. */
    public SortedMap<String, String> waitingPods() {
        return podRuntime.workers().waitingPods();
    }

    /** Returns the latest status of one of this node's pods as JSON, whether or not it has been written. */
    public Optional<String> actualStatus(String podUid) {
        return podRuntime
                .workers()
                .actualStatus(podUid)
                .map(context.api().client().getKubernetesSerialization()::asJson);
    }

    public ShutdownSettings shutdownSettings() {
        return context.config().limits().shutdown();
    }

    public Standby standby() {
        return network.standby();
    }

    /**
     * Starts the standby, because the process stops while the host keeps running. Returns true once it serves. {@link #close} calls it too.
     */
    public boolean handOver() {
        registration.renewLease(); // The pods then stay in their Services for a whole grace period.
        return network.standby().handOver();
    }

    /**
     * Moves traffic away and stops the pods, unless graceful node shutdown is disabled, because the host shuts down. Call it before
     * {@link #close}.
     */
    public void shutDown() throws InterruptedException {
        network.standby().cancel();
        context.runtime().stopOnClose();
        if (shutdownSettings().isEnabled()) {
            registration.reportShutdown();
            network.moveTrafficAway();
            podRuntime.shutDown(shutdownSettings());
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
        parts.started("standby", this::handOver);
        parts.close();
    }
}
