package io.kvorum.server.config;

import io.kvorum.certificates.Certificates;
import io.kvorum.controlplane.ClusterNetwork;
import io.kvorum.controlplane.ControlPlaneSettings;
import io.kvorum.controlplane.FailOverProfile;
import io.kvorum.datastore.DatastoreSettings;
import io.kvorum.kubelet.containerd.ContainerDefaults;
import io.kvorum.membership.JoinSettings;
import io.kvorum.servicelb.AddressPool;
import io.kvorum.snapshots.SnapshotSettings;
import io.kvorum.sql.DatastoreFlags;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Everything a server is told, checked and complete.
 *
 * @param dataDir {@code /var/lib/rancher/k3s} unless told otherwise
 * @param datastore names another datastore than the server's own
 * @param leftOut what {@code --disable} names
 * @param localVolumes where nodes keep the volumes of the class local-path
 * @param etcdArguments what {@code --etcd-arg} set, by key
 */
public record ServerConfig(
        Path dataDir,
        Listener listener,
        Admission admission,
        Cluster cluster,
        DatastoreFlags datastore,
        AdminKubeconfig kubeconfig,
        ClusterNetwork network,
        NodeSettings node,
        boolean runsAgent,
        List<String> leftOut,
        Path localVolumes,
        HelmJobs helmJobs,
        Map<String, String> apiserverArguments,
        Map<String, String> etcdArguments,
        Map<String, String> controllerArguments,
        Map<String, String> schedulerArguments,
        boolean isVerbose,
        SnapshotSettings snapshots,
        Recovery recovery) {
    /**
     * How HelmCharts are installed.
     *
     * @param image for charts that name none; null for the one that is packed
     * @param registry that system images come from; null for the one that their names tell
     * @param resources as a container has them, in JSON; null for none
     */
    public record HelmJobs(
            @Nullable String image,
            @Nullable String registry,
            @Nullable String resources) {}

    /**
     * What is to be done instead of serving.
     *
     * @param isReset make this server the only member of its cluster
     * @param snapshot what to restore then: a file, a name, a part of one, or a date; null for the data that is there
     */
    public record Recovery(boolean isReset, @Nullable String snapshot) {}

    /**
     * @param localPort of the loopback, where this machine's programs reach the API as they do on agents
     * @param virtualAddress of the site's network, which the server that leads has; null for none
     * @param servicePool more such addresses, for Services
     * @param tlsSans further names of the API's certificate
     * @param isStrictAboutNames no other names than these are ever added to it
     * @param exposesStoreMetrics also on the node's address, where anybody can read them
     */
    public record Listener(
            String bindAddress,
            int port,
            String advertiseAddress,
            int advertisePort,
            int localPort,
            @Nullable String virtualAddress,
            AddressPool servicePool,
            List<String> tlsSans,
            boolean isStrictAboutNames,
            boolean exposesStoreMetrics) {
        public Listener {
            tlsSans = List.copyOf(tlsSans);
        }
    }

    /** What lets nodes in; null where the server makes it up or reads it from its own file. */
    public record Admission(
            @Nullable String token, @Nullable String agentToken) {
        /** Hides both. */
        @Override
        public String toString() {
            return "Admission[]";
        }
    }

    /**
     * Which cluster this server belongs to.
     *
     * @param server one of the cluster to join; null for none
     * @param isInit begin a new one
     * @param flannelBackend the pod network between nodes
     * @param leadsServices whether nodes lead Services' addresses to pods
     * @param critical by flag: what must be the same on all servers
     */
    public record Cluster(
            @Nullable URI server,
            boolean isInit,
            String flannelBackend,
            boolean leadsServices,
            SortedMap<String, String> critical) {
        public Cluster {
            critical = Collections.unmodifiableSortedMap(new TreeMap<>(critical));
        }

        public boolean joins() {
            return server != null;
        }

        /** Whether servers reach kubelets by tunnels that nodes open, where they cannot connect themselves. */
        public boolean isTunnelled() {
            return !"disabled".equals(critical.get(ServerOptions.EGRESS_SELECTOR_MODE.name()));
        }

        /** Whether Secrets are encrypted in the store, and how: aescbc or secretbox. */
        public Optional<String> secretsEncryption() {
            return isOn(ServerOptions.SECRETS_ENCRYPTION)
                    ? Optional.of(critical.getOrDefault(
                            ServerOptions.SECRETS_ENCRYPTION_PROVIDER.name(),
                            ServerOptions.SECRETS_ENCRYPTION_PROVIDER.defaultValue()))
                    : Optional.empty();
        }

        /** Whether nodes enforce NetworkPolicies. */
        public boolean enforcesPolicies() {
            return !isOn(ServerOptions.DISABLE_NETWORK_POLICY);
        }

        /** Whether servers do what a cloud's controller does for nodes; otherwise somebody else's may. */
        public boolean hasCloudController() {
            return !isOn(ServerOptions.DISABLE_CLOUD_CONTROLLER);
        }

        /** Whether nodes give each other the images that they have. */
        public boolean sharesImages() {
            return isOn(ServerOptions.EMBEDDED_REGISTRY);
        }

        /** Whether pods of a dead node are to run elsewhere within half a minute. */
        public boolean isEdgeFailOver() {
            return isOn(ServerOptions.EDGE_FAILOVER);
        }

        private boolean isOn(Option<Boolean> option) {
            return Boolean.parseBoolean(critical.get(option.name()));
        }
    }

    /**
     * @param mode such as {@code rw-------}; null for the mode that the file has already, and for the owner alone when there
     *     is none
     */
    public record AdminKubeconfig(
            Path file, @Nullable String mode, @Nullable String group) {}

    /**
     * This machine as a node.
     *
     * @param externalAddresses by which others than the nodes reach it
     * @param usesMirrorsAlone whether registries that have mirrors are not asked themselves
     * @param startAnnotations what its Node says of how it was started
     */
    public record NodeSettings(
            String name,
            String address,
            List<String> externalAddresses,
            List<String> labels,
            List<String> taints,
            String pauseImage,
            ContainerDefaults containers,
            @Nullable Path resolvConf,
            Map<String, String> kubeletArguments,
            Path registriesFile,
            boolean usesMirrorsAlone,
            boolean prefersBundledPrograms,
            SortedMap<String, String> startAnnotations) {
        public NodeSettings {
            externalAddresses = List.copyOf(externalAddresses);
            labels = List.copyOf(labels);
            taints = List.copyOf(taints);
            kubeletArguments = Map.copyOf(kubeletArguments);
            startAnnotations = Collections.unmodifiableSortedMap(new TreeMap<>(startAnnotations));
        }
    }

    public ServerConfig {
        leftOut = List.copyOf(leftOut);
        apiserverArguments = Map.copyOf(apiserverArguments);
        etcdArguments = Map.copyOf(etcdArguments);
        controllerArguments = Map.copyOf(controllerArguments);
        schedulerArguments = Map.copyOf(schedulerArguments);
    }

    public Path serverFolder() {
        return dataDir.resolve("server");
    }

    public Path agentFolder() {
        return dataDir.resolve("agent");
    }

    /** How soon pods of a dead node run elsewhere. */
    public FailOverProfile failOver() {
        return FailOverProfile.of(cluster.isEdgeFailOver());
    }

    /** What its control plane needs of this. */
    public ControlPlaneSettings controlPlane() {
        return new ControlPlaneSettings(
                serverFolder(),
                node.name(),
                new InetSocketAddress(node.address(), ControlPlaneSettings.PEER_PORT),
                new InetSocketAddress(listener.advertiseAddress(), listener.advertisePort()),
                network,
                failOver(),
                new ControlPlaneSettings.Arguments(apiserverArguments, etcdArguments, controllerArguments));
    }

    public DatastoreSettings datastoreSettings() {
        ControlPlaneSettings plane = controlPlane();
        return new DatastoreSettings(
                serverFolder(),
                agentFolder(),
                node.name(),
                plane.peer(),
                datastore,
                cluster.isInit(),
                cluster.joins(),
                admission.token(),
                plane::quotaBytes);
    }

    /** What it needs to join a cluster. */
    public JoinSettings joinSettings() {
        return new JoinSettings(
                serverFolder(), cluster.server(), admission.token(), admission.agentToken(), cluster.critical());
    }

    public Certificates.Settings certificates() {
        return new Certificates.Settings(dataDir, admission.token(), listener.isStrictAboutNames());
    }
}
