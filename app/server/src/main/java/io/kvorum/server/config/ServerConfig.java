package io.kvorum.server.config;

import io.fabric8.kubernetes.api.model.NodeAddress;
import io.kvorum.backups.BackupSettings;
import io.kvorum.certificates.Certificates;
import io.kvorum.certificates.TokenFiles;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.client.informer.Informers;
import io.kvorum.controlplane.ClusterNetwork;
import io.kvorum.controlplane.ControlPlaneSettings;
import io.kvorum.controlplane.FailoverProfile;
import io.kvorum.datastore.DatastoreSettings;
import io.kvorum.datastore.SelectedDatastore;
import io.kvorum.datastore.StoreGuard;
import io.kvorum.kubelet.containerd.ContainerDefaults;
import io.kvorum.membership.JoinSettings;
import io.kvorum.membership.ReplacementPolicy;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.UrlHost;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.history.NodeHistory;
import io.kvorum.notifications.NotificationSettings;
import io.kvorum.servicelb.AddressPool;
import io.kvorum.servicelb.ServiceLoadBalancer;
import io.kvorum.site.UpgradeSettings;
import io.kvorum.snapshots.SnapshotSettings;
import io.kvorum.sql.endpoint.DatastoreFlags;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The validated configuration of a server.
 *
 * @param datastore the {@code --datastore-*} flags
 * @param disabled the names of disabled components
 * @param localVolumes the directory for local-path volumes
 * @param etcdArguments the values of {@code --etcd-arg}, by key
 */
public record ServerConfig(
        Path dataDir,
        Listener listener,
        Tokens tokens,
        Cluster cluster,
        DatastoreFlags datastore,
        AdminKubeconfig kubeconfig,
        ClusterNetwork network,
        NodeSettings node,
        boolean runsAgent,
        ServerRoles roles,
        List<String> disabled,
        Optional<Boolean> hasDnsPods,
        Path localVolumes,
        HelmJobs helmJobs,
        Map<String, String> apiserverArguments,
        Map<String, String> etcdArguments,
        Map<String, String> controllerArguments,
        Map<String, String> schedulerArguments,
        boolean isVerbose,
        boolean isAutoDefragEnabled,
        SnapshotSettings snapshots,
        BackupSettings backups,
        NotificationSettings notifications,
        Site site,
        Recovery recovery) {
    /** The name of cluster DNS in {@code --disable}. */
    static final String CLUSTER_DNS = "coredns";

    /**
     * Settings of the Jobs that install HelmCharts.
     *
     * @param image for charts that specify none; null for the bundled image
     * @param registry the registry of system images; null for the one in the image name
     * @param resources the container's resource requirements in JSON; null for none
     */
    public record HelmJobs(
            @Nullable String image,
            @Nullable String registry,
            @Nullable String resources) {}

    /**
     * Settings of a site that needs no administrator.
     *
     * @param replacement its number of servers is that of {@code --bootstrap-expect}, or 0
     */
    public record Site(SiteOptions options, ReplacementPolicy replacement, UpgradeSettings upgrades) {
        public int expectedServers() {
            return replacement.servers();
        }
    }

    /**
     * Settings of {@code --cluster-reset}.
     *
     * @param isReset true to make this server the only member of its cluster instead of serving
     * @param snapshot the snapshot to restore: a file, name, name prefix or date; null to keep the existing data
     */
    public record Recovery(boolean isReset, @Nullable String snapshot) {}

    /**
     * Addresses and ports of the API server.
     *
     * @param localPort the loopback port on which local components reach the API, as on agents
     * @param virtualAddresses the API's virtual IP of each family
     * @param servicePool virtual IPs for Services
     * @param tlsSans additional names in the API server's certificate
     * @param isStrictAboutNames true if no other names may be added to that certificate
     * @param exposesStoreMetrics true to also serve etcd metrics on the node IP, without authentication
     */
    public record Listener(
            String bindAddress,
            int port,
            String advertiseAddress,
            int advertisePort,
            int localPort,
            List<String> virtualAddresses,
            AddressPool servicePool,
            List<String> tlsSans,
            boolean isStrictAboutNames,
            boolean exposesStoreMetrics) {
        public Listener {
            tlsSans = List.copyOf(tlsSans);
            virtualAddresses = List.copyOf(virtualAddresses);
        }

        /** Returns the bind address, or 127.0.0.1 if the API server listens on all addresses. */
        public String host() {
            return InetAddress.ofLiteral(bindAddress).isAnyLocalAddress() ? "127.0.0.1" : bindAddress;
        }

        public String url() {
            return "https://" + UrlHost.of(host()) + ":" + port;
        }
    }

    /** The tokens that nodes join with. Each is null if the server generates it or reads it from its data directory. */
    public record Tokens(@Nullable String token, @Nullable String agentToken) {
        /** Hides both tokens. */
        @Override
        public String toString() {
            return "Tokens[]";
        }
    }

    /**
     * Settings of the cluster that this server belongs to.
     *
     * @param server the server to join; null for none
     * @param isInit true if {@code --cluster-init} is set
     * @param flannelBackend the pod network backend
     * @param leadsServices true if nodes run the service proxy
     * @param critical the values that must be the same on all servers, by flag name
     */
    public record Cluster(
            @Nullable URI server,
            boolean isInit,
            String flannelBackend,
            boolean leadsServices,
            boolean usesExternalAddresses,
            FailoverProfile failOver,
            SortedMap<String, String> critical) {
        public Cluster {
            critical = Collections.unmodifiableSortedMap(new TreeMap<>(critical));
        }

        public boolean joins() {
            return server != null;
        }

        /** Returns true if servers may reach kubelets through tunnels that nodes open, when a direct connection is not possible. */
        public boolean isTunnelled() {
            return !"disabled".equals(critical.get(ServerOptions.EGRESS_SELECTOR_MODE.name()));
        }

        /** Returns the encryption provider for Secrets, aescbc or secretbox; empty if encryption is disabled. */
        public Optional<String> secretsEncryption() {
            return isOn(ServerOptions.SECRETS_ENCRYPTION)
                    ? Optional.of(critical.getOrDefault(
                            ServerOptions.SECRETS_ENCRYPTION_PROVIDER.name(),
                            ServerOptions.SECRETS_ENCRYPTION_PROVIDER.defaultValue()))
                    : Optional.empty();
        }

        public boolean masqueradesIpv6() {
            return isOn(ServerOptions.FLANNEL_IPV6_MASQ);
        }

        /** Returns true if nodes enforce NetworkPolicies. */
        public boolean enforcesPolicies() {
            return !isOn(ServerOptions.DISABLE_NETWORK_POLICY);
        }

        /** Returns true if the built-in cloud controller is enabled. Otherwise, an external one may run. */
        public boolean hasCloudController() {
            return !isOn(ServerOptions.DISABLE_CLOUD_CONTROLLER);
        }

        /** Returns true if nodes share their images through the embedded registry mirror. */
        public boolean sharesImages() {
            return isOn(ServerOptions.EMBEDDED_REGISTRY);
        }

        private boolean isOn(Option<Boolean> option) {
            return Boolean.parseBoolean(critical.get(option.name()));
        }
    }

    /**
     * Location and permissions of the admin kubeconfig.
     *
     * @param mode such as {@code rw-------}; null to keep the existing file's mode, or to restrict a new file to its owner
     * @param name the name of its cluster, user and context
     */
    public record AdminKubeconfig(
            Path file, @Nullable String mode, @Nullable String group, String name) {}

    /**
     * The flags of the container runtime.
     *
     * @param endpoint the socket of an external runtime; null for the bundled containerd
     * @param imageEndpoint the socket of an external image service; null for the runtime's
     */
    public record RuntimeFlags(
            @Nullable String endpoint,
            @Nullable String imageEndpoint,
            Path credentialProviderBinDir,
            Path credentialProviderConfig,

            boolean isDocker) {}

    /**
     * Settings of this host as a node.
     *
     * @param addresses at most one for each IP family, the primary one first
     * @param externalAddresses the addresses at which clients outside the cluster reach it
     * @param usesMirrorsAlone true if pulls never fall back from a mirror to its registry
     * @param startAnnotations Node annotations that record the flags and environment
     */
    public record NodeSettings(
            String name,
            List<String> addresses,
            List<String> externalAddresses,
            List<NodeAddress> dnsNames,
            String bindAddress,
            List<String> labels,
            List<String> taints,
            String pauseImage,
            ContainerDefaults containers,
            RuntimeFlags runtime,
            @Nullable Path resolvConf,
            Map<String, String> kubeletArguments,
            Map<String, String> proxyArguments,
            Path registriesFile,
            boolean usesMirrorsAlone,
            boolean prefersBundledPrograms,
            SortedMap<String, String> startAnnotations,
            LoadedFiles files) {
        public NodeSettings {
            externalAddresses = List.copyOf(externalAddresses);
            dnsNames = List.copyOf(dnsNames);
            labels = List.copyOf(labels);
            taints = List.copyOf(taints);
            kubeletArguments = Map.copyOf(kubeletArguments);
            proxyArguments = Map.copyOf(proxyArguments);
            startAnnotations = Collections.unmodifiableSortedMap(new TreeMap<>(startAnnotations));
            addresses = List.copyOf(addresses);
        }

        public String address() {
            return addresses.getFirst();
        }

        public NodeSettings withAddresses(List<String> others) {
            return new NodeSettings(
                    name,
                    others,
                    externalAddresses,
                    dnsNames,
                    bindAddress,
                    labels,
                    taints,
                    pauseImage,
                    containers,
                    runtime,
                    resolvConf,
                    kubeletArguments,
                    proxyArguments,
                    registriesFile,
                    usesMirrorsAlone,
                    prefersBundledPrograms,
                    startAnnotations,
                    files);
        }
    }

    public ServerConfig {
        disabled = List.copyOf(disabled);
        apiserverArguments = Map.copyOf(apiserverArguments);
        etcdArguments = Map.copyOf(etcdArguments);
        controllerArguments = Map.copyOf(controllerArguments);
        schedulerArguments = Map.copyOf(schedulerArguments);
    }

    public Path serverDirectory() {
        return NodeFile.SERVER.in(dataDir);
    }

    public Path agentDirectory() {
        return NodeFile.AGENT.in(dataDir);
    }

    public boolean hasBuiltInDns() {
        return !disabled.contains(CLUSTER_DNS);
    }

    public ControlPlaneSettings controlPlane() {
        return new ControlPlaneSettings(
                serverDirectory(),
                node.name(),
                new InetSocketAddress(node.address(), ControlPlaneSettings.PEER_PORT),
                new InetSocketAddress(listener.advertiseAddress(), listener.advertisePort()),
                network,
                this::isVirtualAddress,
                cluster.failOver(),
                new ControlPlaneSettings.Arguments(
                        apiserverArguments,
                        etcdArguments,
                        controllerArguments,
                        schedulerArguments,
                        !cluster.hasCloudController() && disabled.contains(ServiceLoadBalancer.NAME)));
    }

    /** Call it before the informers start. */
    public FailoverRules failoverRules(Informers informers) {
        return FailoverRules.of(informers)
                .withDefaultSeconds(cluster.failOver().heldTolerationSeconds(apiserverArguments));
    }

    private boolean isVirtualAddress(IpNetwork address) {
        return listener.servicePool().contains(address.addressText())
                || listener.virtualAddresses().contains(address.addressText());
    }

    public DatastoreSettings datastoreSettings() {
        ControlPlaneSettings plane = controlPlane();
        return new DatastoreSettings(
                serverDirectory(),
                agentDirectory(),
                node.name(),
                plane.peer(),
                datastore,
                cluster.isInit(),
                cluster.joins(),
                tokens.token(),
                plane::quotaBytes);
    }

    /** Reads the server's history, with the SQLite file that its flags select. */
    public NodeHistory readHistory() {
        return NodeHistory.ofServer(dataDir, SelectedDatastore.expectedFile(datastoreSettings()));
    }

    public StoreGuard storeGuard(InstantSource clock) {
        return new StoreGuard(datastoreSettings(), snapshots.directory(), clock);
    }

    /** Omits a configured token that a rotation has replaced, so that the server rejoins with the one in its file. */
    public JoinSettings joinSettings() {
        String token = tokens.token();
        return new JoinSettings(
                serverDirectory(),
                cluster.server(),
                token != null && TokenFiles.isOutdated(serverDirectory(), token) ? null : token,
                tokens.agentToken(),
                roles.isWitness() ? JoinSettings.OF_WITNESS : cluster.critical());
    }

    public Certificates.Settings certificates() {
        return new Certificates.Settings(dataDir, listener.isStrictAboutNames());
    }
}
