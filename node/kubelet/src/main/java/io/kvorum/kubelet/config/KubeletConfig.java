package io.kvorum.kubelet.config;

import io.kvorum.kubelet.image.ImageGcPolicy;
import io.kvorum.network.dns.DnsConfig;
import io.kvorum.network.overlay.OverlayConfig;
import io.kvorum.network.proxy.ControlPlaneAccess;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;

/** The kubelet's parsed configuration. Immutable. */
public record KubeletConfig(
        Identity identity,
        NodePaths paths,
        Network network,
        Images images,
        Limits limits,
        Listener listener,
        Monitoring monitoring) {

    /**
     * Identity of this node.
     *
     * @param externalAddresses the addresses at which clients outside the cluster reach it
     * @param providerId the cloud provider's ID of the host; empty if another component sets it
     * @param awaitsCloud true if an external cloud controller manager must initialize the node before it runs pods
     * @param annotations additional Node annotations
     * @param roles become {@code node-role.kubernetes.io/...} labels
     */
    public record Identity(
            String name,
            String address,
            List<String> externalAddresses,
            String productVersion,
            String providerId,
            boolean awaitsCloud,
            SortedMap<String, String> labels,
            SortedMap<String, String> annotations,
            List<Taint> taints,
            List<String> roles) {
        public Identity {
            labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
            annotations = Collections.unmodifiableSortedMap(new TreeMap<>(annotations));
            externalAddresses = List.copyOf(externalAddresses);
            taints = List.copyOf(taints);
            roles = List.copyOf(roles);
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
            String clusterDnsAddress,
            String clusterDomain,
            String clusterCidr,
            String serviceCidr,
            String resolvConf,
            String dnsResolvConf,
            Optional<OverlayConfig.Backend> overlay,
            boolean enforcesPolicies,
            boolean leadsServices,
            ControlPlaneAccess controlPlane) {
        /**
         * Returns the name server address for pods. Without the built-in service proxy, it is the node's local DNS address, because a
         * replacement proxy finds no pods behind the DNS Service.
         */
        public String podDnsAddress() {
            return leadsServices ? clusterDnsAddress : DnsConfig.LOCAL_ADDRESS;
        }

        public Network with(boolean policies, boolean services, ControlPlaneAccess access) {
            return new Network(
                    clusterDnsAddress,
                    clusterDomain,
                    clusterCidr,
                    serviceCidr,
                    resolvConf,
                    dnsResolvConf,
                    overlay,
                    policies,
                    services,
                    access);
        }
    }

    /** Image settings. The pause image is imported from the images directory, like all bundled images. */
    public record Images(String pauseImage, Duration pullDeadline) {}

    /**
     * The validated values of all {@link KubeletOptions}, and the settings that combine several of them.
     *
     * @param values the parsed value of each option
     * @param leaseRenewal the interval at which the node renews its Lease
     */
    public record Limits(
            Map<KubeletOption<?>, Object> values,
            ReservedResources reserved,
            EvictionSettings eviction,
            ImageGcPolicy images,
            PodSecurity security,
            IsolationSettings isolation,
            ShutdownSettings shutdown,
            Duration leaseRenewal) {
        public Limits {
            values = Map.copyOf(values);
        }

        /** Returns the defaults. */
        public static Limits usual() {
            return of(KubeletSettings.DEFAULTS);
        }

        /** Parses the settings, with upstream's Lease renewal interval. */
        static Limits of(KubeletSettings settings) {
            return of(settings, Duration.ofSeconds(10));
        }

        /** @throws io.kvorum.model.OperatorError if a setting is invalid */
        public static Limits of(KubeletSettings settings, Duration leaseRenewal) {
            Map<KubeletOption<?>, Object> values = new HashMap<>();
            KubeletOptions.all().forEach(option -> values.put(option, settings.get(option)));
            return new Limits(
                    values,
                    settings.get(KubeletOptions.SYSTEM_RESERVED).plus(settings.get(KubeletOptions.KUBE_RESERVED)),
                    EvictionSettings.of(settings),
                    imageRules(settings),
                    PodSecurity.of(settings),
                    IsolationSettings.of(settings),
                    ShutdownSettings.of(settings),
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
                    high, Math.min(low, high), settings.get(KubeletOptions.MINIMUM_IMAGE_TTL_DURATION));
        }

        /** Returns the option's value, or its default if it is not set. */
        @SuppressWarnings("unchecked") // each value was produced by its option's parser
        public <T> T get(KubeletOption<T> option) {
            return (T) Objects.requireNonNull(values.get(option));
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
     * The settings and sources of metrics that come from outside the kubelet.
     *
     * @param proxyAddress the address of the service proxy's metrics endpoint; empty for none
     * @param client the current state of the kubelet's client certificate
     * @param serving the current state of its serving certificate
     */
    public record Monitoring(
            Optional<InetSocketAddress> proxyAddress,
            Supplier<CertificateState> client,
            Supplier<CertificateState> serving) {}

    /** The state of a certificate that is renewed while the node runs. */
    public record CertificateState(Instant expiry, long renewalFailures) {}

    /** The kubelet's HTTPS listener, which accepts only client certificates that {@code callers} trusts. */
    public record Listener(
            String bindAddress, int port, int healthPort, X509ExtendedKeyManager keys, X509TrustManager callers) {}
}
