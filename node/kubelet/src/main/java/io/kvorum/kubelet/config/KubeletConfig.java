package io.kvorum.kubelet.config;

import io.fabric8.kubernetes.api.model.NodeAddress;
import io.kvorum.kubelet.image.ImageGcPolicy;
import io.kvorum.model.IpFamily;
import io.kvorum.model.linux.DiskThresholds;
import io.kvorum.network.dns.DnsConfig;
import io.kvorum.network.overlay.FlannelSettings;
import io.kvorum.network.proxy.ControlPlaneAccess;
import io.kvorum.network.proxy.ProxyOptions;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;

/**
 * The kubelet's parsed configuration. Immutable.
 *
 * @param isDrill true if the cluster is a restore drill, whose pods must have no effect outside it
 */
public record KubeletConfig(
        Identity identity,
        NodePaths paths,
        Network network,
        Images images,
        Limits limits,
        Listener listener,
        Monitoring monitoring,
        boolean isDrill) {

    /** Returns the IP families of this node's pods: the cluster's primary one, and the other one if the node has such an address. */
    public List<IpFamily> families() {
        List<IpFamily> all = IpFamily.allOf(network.clusterCidrs());
        return all.stream()
                .filter(family -> family == all.getFirst()
                        || family.first(identity.addresses()).isPresent())
                .toList();
    }

    public PodDns podDns() {
        return podDns(network.hasBuiltInDns());
    }

    /** @param hasBuiltInDns also true while the built-in server is the fallback of a cluster that disables it */
    public PodDns podDns(boolean hasBuiltInDns) {
        List<String> servers = limits.get(KubeletOptions.CLUSTER_DNS);
        if (servers.isEmpty()) {
            servers = network.withBuiltInDns(hasBuiltInDns).podDnsAddresses();
        }
        return new PodDns(
                servers,
                clusterDomain(),
                limits.find(KubeletOptions.RESOLV_CONF)
                        .orElseGet(() -> network.resolvConf().get().toString()));
    }

    public String clusterDomain() {
        String domain = limits.get(KubeletOptions.CLUSTER_DOMAIN);
        return domain.isEmpty() ? network.clusterDomain() : domain;
    }

    /** Returns the file for cluster DNS, which unlike pods needs name servers even if {@code resolv-conf} is empty. */
    public Path dnsResolvConf() {
        return limits.find(KubeletOptions.RESOLV_CONF)
                .filter(file -> !file.isEmpty())
                .map(Path::of)
                .orElseGet(network.dnsResolvConf());
    }

    /** Returns the files and directories of static pods. A configured path adds to the default directory, whose pods keep running. */
    public List<Path> staticPodPaths() {
        return limits.find(KubeletOptions.POD_MANIFEST_PATH)
                .map(path -> path.isEmpty() ? List.<Path>of() : List.of(paths.staticPods(), Path.of(path)))
                .orElse(List.of(paths.staticPods()));
    }

    /**
     * The DNS settings of this node's pods.
     *
     * @param resolvConf the file with the node's name servers and search domains; empty for none
     */
    public record PodDns(List<String> servers, String domain, String resolvConf) {}

    /**
     * Identity of this node.
     *
     * @param addresses at most one for each IP family, the primary one first
     * @param externalAddresses the addresses at which clients outside the cluster reach it
     * @param providerId the cloud provider's ID of the host; empty if another component sets it
     * @param awaitsCloud true if an external cloud controller manager must initialize the node before it runs pods
     * @param annotations additional Node annotations
     * @param roles become {@code node-role.kubernetes.io/...} labels
     */
    public record Identity(
            String name,
            List<String> addresses,
            List<String> externalAddresses,
            String productVersion,
            String providerId,
            boolean awaitsCloud,
            SortedMap<String, String> labels,
            SortedMap<String, String> annotations,
            List<Taint> taints,
            List<String> roles,
            List<NodeAddress> dnsNames) {
        public Identity {
            labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
            annotations = Collections.unmodifiableSortedMap(new TreeMap<>(annotations));
            externalAddresses = List.copyOf(externalAddresses);
            taints = List.copyOf(taints);
            roles = List.copyOf(roles);
            dnsNames = List.copyOf(dnsNames);
            addresses = List.copyOf(addresses);
        }

        public String address() {
            return addresses.getFirst();
        }
    }

    /** A taint put on the Node when it registers. */
    public record Taint(String key, String value, String effect) {}

    /**
     * DNS and network settings of the cluster.
     *
     * @param resolvConf the file for pods that use the node's name servers
     * @param dnsResolvConf the file for cluster DNS, which runs on the node and can reach name servers on loopback
     * @param overlay the backend for pod traffic between nodes; empty if another CNI plugin provides it
     * @param enforcesPolicies true if NetworkPolicies are enforced
     * @param leadsServices true if this node runs the service proxy
     */
    public record Network(
            List<String> clusterDnsAddresses,
            String clusterDomain,
            List<String> clusterCidrs,
            List<String> serviceCidrs,
            Supplier<Path> resolvConf,
            Supplier<Path> dnsResolvConf,
            Optional<FlannelSettings> overlay,
            boolean enforcesPolicies,
            boolean leadsServices,
            ControlPlaneAccess controlPlane,
            boolean hasBuiltInDns,
            ProxyOptions proxy) {
        /**
         * Returns the name server address for pods. Without the built-in service proxy, it is the node's local DNS address, because a
         * replacement proxy finds no pods behind the DNS Service.
         */
        public List<String> podDnsAddresses() {
            return leadsServices || !hasBuiltInDns
                    ? clusterDnsAddresses
                    : List.of(DnsConfig.localAddress(IpFamily.of(clusterCidrs.getFirst())));
        }

        public Network with(boolean policies, boolean services, ControlPlaneAccess access) {
            return new Network(
                    clusterDnsAddresses,
                    clusterDomain,
                    clusterCidrs,
                    serviceCidrs,
                    resolvConf,
                    dnsResolvConf,
                    overlay,
                    policies,
                    services,
                    access,
                    hasBuiltInDns,
                    proxy);
        }

        public Network withBuiltInDns(boolean isBuiltIn) {
            return new Network(
                    clusterDnsAddresses,
                    clusterDomain,
                    clusterCidrs,
                    serviceCidrs,
                    resolvConf,
                    dnsResolvConf,
                    overlay,
                    enforcesPolicies,
                    leadsServices,
                    controlPlane,
                    isBuiltIn,
                    proxy);
        }

        public Network withProxy(ProxyOptions options) {
            return new Network(
                    clusterDnsAddresses,
                    clusterDomain,
                    clusterCidrs,
                    serviceCidrs,
                    resolvConf,
                    dnsResolvConf,
                    overlay,
                    enforcesPolicies,
                    leadsServices,
                    controlPlane,
                    hasBuiltInDns,
                    options);
        }
    }

    /** Image settings. The pause image is imported from the images directory, like all bundled images. */
    public record Images(String pauseImage, Duration pullDeadline) {}

    /**
     * The validated values of all {@link KubeletOptions}, and the settings that combine several of them.
     *
     * @param values the parsed value of each option
     * @param setNames the names of the options that the administrator set
     * @param leaseRenewal the interval at which the node renews its Lease
     */
    public record Limits(
            Map<KubeletOption<?>, Object> values,
            Set<String> setNames,
            ReservedResources reserved,
            EvictionSettings eviction,
            ImageGcPolicy images,
            PodSecurity security,
            IsolationSettings isolation,
            ShutdownSettings shutdown,
            Duration leaseRenewal) {
        public Limits {
            values = Map.copyOf(values);
            setNames = Set.copyOf(setNames);
        }

        /** Returns the defaults. */
        public static Limits usual() {
            return of(KubeletSettings.DEFAULTS);
        }

        /** @throws io.kvorum.model.OperatorError if a setting is invalid */
        public static Limits of(KubeletSettings settings) {
            Map<KubeletOption<?>, Object> values = new HashMap<>();
            KubeletOptions.all().forEach(option -> values.put(option, settings.get(option)));
            return new Limits(
                    values,
                    settings.values().keySet(),
                    settings.get(KubeletOptions.SYSTEM_RESERVED)
                            .plus(settings.get(KubeletOptions.KUBE_RESERVED))
                            .withCpus(settings.get(KubeletOptions.RESERVED_CPUS)),
                    EvictionSettings.of(settings),
                    imageRules(settings),
                    PodSecurity.of(settings),
                    IsolationSettings.of(settings),
                    ShutdownSettings.of(settings),
                    Duration.ofSeconds(10));
        }

        /** Reserves the memory that Kvorum and containerd use, unless the administrator has set an amount. */
        public Limits reservingMemory(boolean isServer, long capacityBytes) {
            long mebibytes = Math.min(isServer ? 448 : 256, (capacityBytes >> 20) / 4);
            return new Limits(
                    values,
                    setNames,
                    reserved.orMemory(mebibytes << 20),
                    eviction,
                    images,
                    security,
                    isolation,
                    shutdown,
                    leaseRenewal);
        }

        private static ImageGcPolicy imageRules(KubeletSettings settings) {
            int high = settings.get(KubeletOptions.IMAGE_GC_HIGH_THRESHOLD);
            int low = settings.get(KubeletOptions.IMAGE_GC_LOW_THRESHOLD);
            if (high > 100) {
                throw settings.invalid(KubeletOptions.IMAGE_GC_HIGH_THRESHOLD, "at most 100");
            }
            if (low > high && settings.isSet(KubeletOptions.IMAGE_GC_LOW_THRESHOLD)) {
                throw settings.invalid(
                        KubeletOptions.IMAGE_GC_LOW_THRESHOLD, "at most image-gc-high-threshold, which is " + high);
            }
            return new ImageGcPolicy(
                    high,
                    Math.min(low, high),
                    settings.get(KubeletOptions.MINIMUM_IMAGE_TTL_DURATION),
                    settings.get(KubeletOptions.IMAGE_MAXIMUM_GC_AGE));
        }

        public DiskThresholds diskThresholds() {
            List<ThresholdValue> disk = eviction.thresholds().stream()
                    .filter(each ->
                            each.signal().isInBytes() && each.signal().condition() == EvictionSignal.Condition.DISK)
                    .map(Threshold::least)
                    .toList();
            return new DiskThresholds(
                    disk.stream().mapToLong(ThresholdValue::count).max().orElse(0),
                    disk.stream().mapToDouble(ThresholdValue::share).max().orElse(0),
                    (100 - images.highPercent()) / 100.0);
        }

        /** Returns the option's value, or its default if it is not set. */
        @SuppressWarnings("unchecked") // each value was produced by its option's parser
        public <T> T get(KubeletOption<T> option) {
            return (T) Objects.requireNonNull(values.get(option));
        }

        /** Returns the option's value if it is set. */
        public <T> Optional<T> find(KubeletOption<T> option) {
            return setNames.contains(option.name()) ? Optional.of(get(option)) : Optional.empty();
        }

        public int parallelImagePulls() {
            return get(KubeletOptions.SERIALIZE_IMAGE_PULLS) ? 1 : get(KubeletOptions.MAX_PARALLEL_IMAGE_PULLS);
        }

        public long podCapacity(int cpus) {
            long perCpu = get(KubeletOptions.PODS_PER_CORE);
            return perCpu == 0 ? maxPods() : Math.min(maxPods(), perCpu * cpus);
        }

        public int maxPods() {
            return get(KubeletOptions.MAX_PODS);
        }

        public long containerLogBytes() {
            return get(KubeletOptions.CONTAINER_LOG_MAX_SIZE);
        }

        public int containerLogFiles() {
            return get(KubeletOptions.CONTAINER_LOG_MAX_FILES);
        }
    }

    /**
     * The settings and sources of metrics and checks that come from outside the kubelet.
     *
     * @param proxyAddress the address of the service proxy's metrics endpoint; empty for none
     * @param client the current state of the kubelet's client certificate
     * @param serving the current state of its serving certificate
     * @param virtualIps those of the API, which the probe of the pod network tests
     */
    public record Monitoring(
            Optional<InetSocketAddress> proxyAddress,
            Supplier<CertificateState> client,
            Supplier<CertificateState> serving,
            List<InetSocketAddress> virtualIps) {}

    /** The state of a certificate that is renewed while the node runs. */
    public record CertificateState(Instant expiry, long renewalFailures) {}

    /**
     * The kubelet's HTTPS listener, which accepts only client certificates that {@code callers} trusts.
     *
     * @param nodeAddress the node IP, at which servers and other nodes connect
     * @param bindAddress the value of {@code --bind-address}
     */
    public record Listener(
            String nodeAddress,
            String bindAddress,
            int port,
            int healthPort,
            X509ExtendedKeyManager keys,
            X509TrustManager callers) {}
}
