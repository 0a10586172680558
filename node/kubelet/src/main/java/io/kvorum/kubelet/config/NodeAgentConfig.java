package io.kvorum.kubelet.config;

import io.kvorum.kubelet.image.ImageRules;
import io.kvorum.network.dns.DnsConfig;
import io.kvorum.network.overlay.OverlayConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;

/** Everything the node agent is told at start; parsed elsewhere, immutable, shared freely. */
public record NodeAgentConfig(
        Identity identity, NodePaths paths, Network network, Images images, Limits limits, Door door) {

    /**
     * Who this node is.
     *
     * @param externalAddresses for others than nodes
     * @param providerId by which clouds and their tools know the machine; empty to leave it to others
     * @param awaitsCloud whether a cloud's controller of the administrator's is to say where the machine is, before pods come
     * @param annotations further ones of the Node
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
     * What pods are told about the cluster's names and networks.
     *
     * @param resolvConf of pods that use their node's name servers
     * @param dnsResolvConf of cluster DNS, which runs on the node and so reaches servers on its loopback
     * @param overlay how packets get to pods of other nodes; empty where something else takes care of it
     * @param enforcesPolicies whether NetworkPolicies act
     * @param leadsServices whether this node leads Services' addresses to pods; something else may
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
            boolean leadsServices) {
        /** With VXLAN between nodes, which works wherever they reach each other. */
        public Network(
                String clusterDnsAddress,
                String clusterDomain,
                String clusterCidr,
                String serviceCidr,
                String resolvConf) {
            this(
                    clusterDnsAddress,
                    clusterDomain,
                    clusterCidr,
                    serviceCidr,
                    resolvConf,
                    resolvConf,
                    Optional.of(OverlayConfig.Backend.VXLAN),
                    true,
                    true);
        }

        /**
         * Where pods ask for names: where nobody leads the Service's address to the node's own server, at that server's. What
         * leads Services instead knows no pod behind cluster DNS.
         */
        public String podDnsAddress() {
            return leadsServices ? clusterDnsAddress : DnsConfig.LOCAL_ADDRESS;
        }

        public Network with(boolean policies, boolean services) {
            return new Network(
                    clusterDnsAddress,
                    clusterDomain,
                    clusterCidr,
                    serviceCidr,
                    resolvConf,
                    dnsResolvConf,
                    overlay,
                    policies,
                    services);
        }
    }

    /** The sandbox image; it is imported from the images folder like all bundled ones. */
    public record Images(String pauseImage, Duration pullDeadline) {}

    /**
     * The validated values of all {@link KubeletOptions}, and the settings that combine several of them.
     *
     * @param values the parsed value of each option
     * @param leaseRenewal the interval at which the node renews its Lease
     */
    public record Limits(
            Map<KubeletOption<?>, Object> values,
            Reserved reserved,
            EvictionSettings eviction,
            ImageRules images,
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

        private static ImageRules imageRules(KubeletSettings settings) {
            int high = settings.get(KubeletOptions.IMAGE_GC_HIGH_THRESHOLD);
            int low = settings.get(KubeletOptions.IMAGE_GC_LOW_THRESHOLD);
            if (high > 100) {
                throw settings.invalid(KubeletOptions.IMAGE_GC_HIGH_THRESHOLD, "at most 100");
            }
            if (low > high && settings.isSet(KubeletOptions.IMAGE_GC_LOW_THRESHOLD)) {
                throw settings.invalid(
                        KubeletOptions.IMAGE_GC_LOW_THRESHOLD, "at most image-gc-high-threshold, which is " + high);
            }
            return new ImageRules(high, Math.min(low, high), settings.get(KubeletOptions.MINIMUM_IMAGE_TTL_DURATION));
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

    /** The kubelet's own HTTPS door; only certificates of {@code callers} may come in. */
    public record Door(
            String bindAddress, int port, int healthPort, X509ExtendedKeyManager keys, X509TrustManager callers) {}
}
