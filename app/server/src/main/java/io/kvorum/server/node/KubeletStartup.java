package io.kvorum.server.node;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.controlplane.ClusterNetwork;
import io.kvorum.files.DataMount;
import io.kvorum.kubelet.Kubelet;
import io.kvorum.kubelet.NodeRuntime;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.KubeletFiles;
import io.kvorum.kubelet.config.KubeletOptions;
import io.kvorum.kubelet.config.KubeletSettings;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.config.RootDirectory;
import io.kvorum.kubelet.containerd.ContainerdUnavailable;
import io.kvorum.kubelet.containerd.NodePrograms;
import io.kvorum.kubelet.containerd.PodNetwork;
import io.kvorum.kubelet.containerd.RuntimeNetwork;
import io.kvorum.kubelet.linux.KernelDefaults;
import io.kvorum.kubelet.registry.RegistryHosts;
import io.kvorum.kubelet.volume.VolumeDisks;
import io.kvorum.model.OperatorError;
import io.kvorum.model.Version;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.linux.DiskThresholds;
import io.kvorum.model.linux.HostResources;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.network.overlay.FlannelSettings;
import io.kvorum.network.overlay.OverlayConfig;
import io.kvorum.network.proxy.ControlPlaneAccess;
import io.kvorum.network.proxy.ProxyArguments;
import io.kvorum.network.proxy.ProxyOptions;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import io.kvorum.server.config.KubeletServingCertificate;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfig.NodeSettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;

/** Starts the container runtime and the kubelet, on a server or an agent. */
public final class KubeletStartup {
    public static final int KUBELET_PORT = 10250;
    private static final int HEALTH_PORT = 10248;
    /** Allows for a large image on a slow link. containerd cancels a pull that receives no data for five minutes. */
    private static final Duration PULL_LIMIT = Duration.ofHours(12);

    /** API clients of the kubelet and the service proxy. */
    public record Clients(KubernetesClient node, KubernetesClient proxy) {}

    private KubeletStartup() {}

    /**
     * Starts the container runtime in the background.
     *
     * @param network the cluster's {@link RuntimeStartup#network}
     * @throws OperatorError if the runtime is not available on this host
     */
    public static NodeRuntime startRuntime(Path dataDir, NodeSettings node, RuntimeNetwork network) {
        rejectUnmountedRoot(dataDir, node);
        NodePaths paths = paths(dataDir, node);
        if (!kubeletSettings(node, paths).get(KubeletOptions.PROTECT_KERNEL_DEFAULTS)) {
            new KernelDefaults(Path.of("/proc/sys")).apply();
        }
        NodePrograms programs = programs(node);
        new Prerequisites(Path.of("/"), programs).logProblems(node.containers().hasSeLinux());
        try {
            return NodeRuntime.start(new NodeRuntime.Plan(
                    paths,
                    programs,
                    kubeletSettings(node, paths).get(KubeletOptions.CGROUP_DRIVER),
                    network,
                    node.pauseImage(),
                    node.containers(),
                    registries(node),
                    RuntimeStartup.credentialProviders(node.runtime()),
                    distribution().resolve("images"),
                    RuntimeStartup.endpoints(node.runtime())));
        } catch (ContainerdUnavailable e) {
            throw unavailable(e);
        }
    }

    /** The standard root directory has the sockets of device plugins, even if another one is configured. */
    private static void rejectUnmountedRoot(Path dataDir, NodeSettings node) {
        NodePaths standard = NodePaths.under(dataDir);
        try {
            DataMount.OF_HOST.require(standard.kubelet());
            DataMount.OF_HOST.require(
                    standard.kubelet().resolve(kubeletSettings(node, standard).get(KubeletOptions.ROOT_DIR)));
        } catch (DataMount.NotMounted e) {
            throw new OperatorError("the kubelet's root directory " + e.getMessage(), e);
        }
    }

    static NodePrograms programs(NodeSettings node) {
        // The bundled containerd lacks these snapshotters.
        boolean needsHostRuntime =
                List.of("zfs", "aufs").contains(node.containers().snapshotter());
        return needsHostRuntime && !node.prefersBundledPrograms()
                ? new NodePrograms(bundledPrograms(), NodePrograms.Bundled.AS_FALLBACK)
                : programs(node.prefersBundledPrograms());
    }

    static NodePrograms programs(boolean prefersBundled) {
        return new NodePrograms(
                bundledPrograms(), prefersBundled ? NodePrograms.Bundled.ALL : NodePrograms.Bundled.RUNTIME);
    }

    public static Path bundledPrograms() {
        return distribution().resolve("programs");
    }

    /**
     * Validates the kubelet's settings without changing the host.
     *
     * @throws OperatorError if they would keep the node from starting
     */
    public static void validate(Path dataDir, NodeSettings node) {
        KubeletConfig.Limits.of(kubeletSettings(node, NodePaths.under(dataDir)));
    }

    /** Returns the thresholds of the node's kubelet, which need not run yet. */
    public static DiskThresholds diskThresholds(Path dataDir, NodeSettings node) {
        return KubeletConfig.Limits.of(kubeletSettings(node, NodePaths.under(dataDir)))
                .diskThresholds();
    }

    static NodePaths paths(Path dataDir, NodeSettings node) {
        NodePaths standard = NodePaths.under(dataDir);
        return standard.withRoot(
                RootDirectory.OF_HOST.select(kubeletSettings(node, standard).get(KubeletOptions.ROOT_DIR)));
    }

    private static KubeletSettings kubeletSettings(NodeSettings node, NodePaths paths) {
        return KubeletFiles.with(node.kubeletArguments(), paths.kubeletConfigs());
    }

    private static RegistryHosts registries(NodeSettings node) {
        RegistryHosts registries = RegistryHosts.of(node.registriesFile());
        return node.usesMirrorsAlone() ? registries.withMirrorsAlone() : registries;
    }

    private static OperatorError unavailable(ContainerdUnavailable e) {
        return new OperatorError(e.getMessage() == null ? "cannot start containerd" : e.getMessage(), e);
    }

    /**
     * Settings of a node. A server takes them from its configuration; an agent receives the cluster-wide ones from a server.
     *
     * @param hasCloudController true if the built-in cloud controller is enabled, which sets the provider ID
     * @param virtualIps those of the API, for the probe of the pod network
     */
    public record NodeSetup(
            boolean isServer,
            Path dataDir,
            NodeSettings node,
            KubeletConfig.Network network,
            boolean hasCloudController,
            KubeletConfig.Listener listener,
            Keys keys,
            List<InetSocketAddress> virtualIps,
            boolean isDrill) {}

    /** The kubelet's client and serving identities. */
    public record Keys(ReloadableKeyManager client, ReloadableKeyManager serving) {}

    /** Starts a server's kubelet. */
    public static Kubelet start(
            ServerConfig config,
            ServerCertificates certificates,
            ReloadableKeyManager identity,
            Clients clients,
            NodeRuntime runtime,
            TaskRegistry tasks,
            InstantSource clock)
            throws InterruptedException {
        ClusterNetwork network = config.network();
        var keys = new Keys(identity, servingKeys(config, certificates));
        return start(
                new NodeSetup(
                        true,
                        config.dataDir(),
                        config.node(),
                        network(
                                        ResolvConfFiles.of(config.node().resolvConf(), config.agentDirectory()),
                                        network.clusterDns(),
                                        network.clusterDomain(),
                                        network.clusterCidrs(),
                                        network.serviceCidrs(),
                                        flannel(
                                                config.cluster().flannelBackend(),
                                                config.cluster().masqueradesIpv6(),
                                                config.cluster().usesExternalAddresses()))
                                .with(
                                        config.cluster().enforcesPolicies(),
                                        config.cluster().leadsServices(),
                                        ControlPlaneAddresses.of(config))
                                .withBuiltInDns(config.hasBuiltInDns()),
                        config.cluster().hasCloudController(),
                        listener(config.node(), keys.serving(), Trust.in(certificates.clientAuthorities())),
                        keys,
                        config.listener().virtualAddresses().stream()
                                .map(address -> new InetSocketAddress(
                                        address, config.listener().port()))
                                .toList(),
                        config.backups().isDrill()),
                clients,
                runtime,
                tasks,
                clock);
    }

    /** @throws OperatorError if this host does not meet a node's requirements */
    public static Kubelet start(
            NodeSetup setup, Clients clients, NodeRuntime runtime, TaskRegistry tasks, InstantSource clock)
            throws InterruptedException {
        var kubelet = new Kubelet(
                agentConfig(setup, paths(setup.dataDir(), setup.node())),
                clients.node(),
                clients.proxy(),
                runtime,
                tasks,
                clock);
        try {
            kubelet.start();
            return kubelet;
        } catch (ContainerdUnavailable e) {
            kubelet.close();
            throw unavailable(e);
        } catch (RuntimeException | InterruptedException e) {
            kubelet.close();
            throw e;
        }
    }

    /** Adds the checks of a node that runs pods. */
    public static void addChecks(NodeMonitor monitor, Kubelet kubelet, Path dataDir, NodeSettings node) {
        kubelet.addChecksTo(monitor);
        monitor.measure(
                NodeMonitor.Schedule.every(Duration.ofMinutes(1)),
                new VolumeDisks(
                        kubelet.config().paths(),
                        kubelet.volumeHost().roots(),
                        kubelet.config().isDrill()));
        var host = new Prerequisites(Path.of("/"), programs(node));
        monitor.measure(NodeMonitor.Schedule.every(Duration.ofHours(6)), host::problems);
        if (RuntimeStartup.endpoints(node.runtime()).runtime().isEmpty()) {
            monitor.measure(NodeMonitor.Schedule.every(Duration.ofHours(6)), host::outdatedRuntime);
        }
    }

    static Path distribution() {
        return Path.of(System.getenv().getOrDefault("KVORUM_HOME", "/usr/local/lib/kvorum"));
    }

    private static KubeletConfig agentConfig(NodeSetup setup, NodePaths paths) {
        NodeSettings node = setup.node();
        KubeletSettings arguments = kubeletSettings(node, paths);
        ReloadableKeyManager serving = KubeletServingCertificate.select(
                arguments, node.name(), paths, setup.keys().serving());
        var limits =
                KubeletConfig.Limits.of(arguments).reservingMemory(setup.isServer(), HostResources.LOCAL.memoryBytes());
        EffectiveArguments.logKubelet(limits, setup.dataDir().resolve("agent"));
        return new KubeletConfig(
                new KubeletConfig.Identity(
                        node.name(),
                        node.addresses(),
                        node.externalAddresses(),
                        Version.CURRENT.kubernetes(),
                        providerId(setup, arguments),
                        !setup.hasCloudController()
                                && arguments.get(KubeletOptions.CLOUD_PROVIDER).equals("external"),
                        labels(node.labels(), arguments.get(KubeletOptions.NODE_LABELS)),
                        node.startAnnotations(),
                        taints(node.taints(), arguments.get(KubeletOptions.REGISTER_WITH_TAINTS)),
                        List.of(),
                        node.dnsNames()),
                paths,
                setup.network().withProxy(ProxyArguments.read(node.proxyArguments(), node.addresses())),
                new KubeletConfig.Images(node.pauseImage(), PULL_LIMIT),
                limits,
                listener(node, serving, setup.listener().callers()),
                new KubeletConfig.Monitoring(
                        ProxyMetricsAddress.of(node.proxyArguments()),
                        () -> state(setup.keys().client()),
                        () -> state(serving),
                        setup.virtualIps()),
                setup.isDrill());
    }

    private static KubeletConfig.CertificateState state(ReloadableKeyManager keys) {
        return new KubeletConfig.CertificateState(
                keys.identity().certificate().getNotAfter().toInstant(), keys.renewalFailures());
    }

    private static String providerId(NodeSetup setup, KubeletSettings arguments) {
        return setup.hasCloudController() && !arguments.isSet(KubeletOptions.PROVIDER_ID)
                ? "k3s://" + setup.node().name()
                : arguments.get(KubeletOptions.PROVIDER_ID);
    }

    public static KubeletConfig.Network network(
            ResolvConfFiles nameServers,
            List<String> clusterDns,
            String clusterDomain,
            List<String> clusterCidrs,
            List<String> serviceCidrs,
            Optional<FlannelSettings> flannel) {
        return new KubeletConfig.Network(
                clusterDns,
                clusterDomain,
                clusterCidrs,
                serviceCidrs,
                nameServers::pods,
                nameServers::clusterDns,
                flannel,
                true,
                true,
                ControlPlaneAccess.NONE,
                true,
                ProxyOptions.NONE);
    }

    public static Optional<FlannelSettings> flannel(
            String backend, boolean masqueradesIpv6, boolean usesExternalAddresses) {
        return overlay(backend).map(each -> new FlannelSettings(each, masqueradesIpv6, usesExternalAddresses));
    }

    private static Optional<OverlayConfig.Backend> overlay(String flannelBackend) {
        return switch (flannelBackend) {
            case "vxlan" -> Optional.of(OverlayConfig.Backend.VXLAN);
            case "host-gw" -> Optional.of(OverlayConfig.Backend.HOST_GATEWAY);
            case "wireguard-native" -> Optional.of(OverlayConfig.Backend.WIREGUARD);
            case "none" -> Optional.empty();
            default ->
                throw new OperatorError("--flannel-backend must be vxlan, host-gw, wireguard-native or none, not \"%s\""
                        .formatted(flannelBackend));
        };
    }

    public static PodNetwork podNetwork(String flannelBackend) {
        return overlay(flannelBackend).isPresent() ? PodNetwork.BUILT_IN : PodNetwork.INSTALLED;
    }

    /** Returns the kubelet's listener settings, with a certificate that a server signed. */
    public static KubeletConfig.Listener listener(
            NodeSettings node, X509ExtendedKeyManager keys, X509TrustManager callers) {
        return new KubeletConfig.Listener(node.address(), node.bindAddress(), KUBELET_PORT, HEALTH_PORT, keys, callers);
    }

    /** Returns the address that this node's kubelet listens on. */
    public static InetSocketAddress kubelet(NodeSettings node) {
        return new InetSocketAddress(node.address(), KUBELET_PORT);
    }

    public static KubeletConfig.Listener listener(ServerConfig config, ServerCertificates certificates) {
        return listener(config.node(), servingKeys(config, certificates), Trust.in(certificates.clientAuthorities()));
    }

    private static ReloadableKeyManager servingKeys(ServerConfig config, ServerCertificates certificates) {
        NodeSettings node = config.node();
        return certificates.live(certificates.kubeletServing(node.name(), node.addresses(), config.agentDirectory()));
    }

    private static SortedMap<String, String> labels(List<String> flags, List<String> arguments) {
        SortedMap<String, String> labels = new TreeMap<>();
        for (String label : Stream.concat(flags.stream(), arguments.stream()).toList()) {
            int equals = label.indexOf('=');
            labels.put(label.substring(0, equals), label.substring(equals + 1));
        }
        return labels;
    }

    /** Merges the taints. A Node may have only one for each key and effect. */
    private static List<KubeletConfig.Taint> taints(List<String> flags, List<String> arguments) {
        Map<String, KubeletConfig.Taint> taints = new LinkedHashMap<>();
        Stream.concat(flags.stream(), arguments.stream())
                .map(KubeletStartup::taint)
                .forEach(taint -> taints.put(taint.key() + ":" + taint.effect(), taint));
        return List.copyOf(taints.values());
    }

    private static KubeletConfig.Taint taint(String text) {
        int colon = text.lastIndexOf(':');
        String[] pair = text.substring(0, colon).split("=", 2);
        return new KubeletConfig.Taint(pair[0], pair.length == 2 ? pair[1] : "", text.substring(colon + 1));
    }
}
