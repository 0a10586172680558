package io.kvorum.kubelet.config;

import io.kvorum.kubelet.image.ImageRules;
import io.kvorum.network.dns.DnsConfig;
import io.kvorum.network.overlay.OverlayConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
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
     * How many pods fit, what of the machine is not for them, when pods and images have to go, how large logs grow, how pods are
     * isolated, and how often the node says that it lives.
     */
    public record Limits(
            int maxPods,
            Reserved reserved,
            EvictionSettings eviction,
            ImageRules images,
            long containerLogBytes,
            int containerLogFiles,
            PodSecurity security,
            IsolationSettings isolation,
            ShutdownSettings shutdown,
            Duration leaseRenewal) {
        /** As the upstream kubelet's defaults. */
        public static Limits usual() {
            return new Limits(
                    110,
                    Reserved.NOTHING,
                    EvictionSettings.usual(),
                    ImageRules.usual(),
                    10L << 20,
                    5,
                    PodSecurity.usual(),
                    IsolationSettings.DEFAULT,
                    ShutdownSettings.DEFAULT,
                    Duration.ofSeconds(10));
        }

        public Limits withLeaseRenewal(Duration every) {
            return new Limits(
                    maxPods,
                    reserved,
                    eviction,
                    images,
                    containerLogBytes,
                    containerLogFiles,
                    security,
                    isolation,
                    shutdown,
                    every);
        }
    }

    /** The kubelet's own HTTPS door; only certificates of {@code callers} may come in. */
    public record Door(
            String bindAddress, int port, int healthPort, X509ExtendedKeyManager keys, X509TrustManager callers) {}

    /** Extra kubelet arguments by name, as K3s passes them on; unknown ones are reported at start. */
    public static Map<String, String> parseKubeletArguments(List<String> arguments) {
        SortedMap<String, String> parsed = new TreeMap<>();
        for (String argument : arguments) {
            int equals = argument.indexOf('=');
            parsed.put(
                    equals < 0 ? argument : argument.substring(0, equals),
                    equals < 0 ? "true" : argument.substring(equals + 1));
        }
        return parsed;
    }
}
