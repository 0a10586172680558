package io.kvorum.controlplane;

import io.kvorum.apiserver.ApiServer;
import io.kvorum.apiserver.ApiServerConfig;
import io.kvorum.apiserver.ApiServerParts;
import io.kvorum.apiserver.audit.Audit;
import io.kvorum.apiserver.bootstrap.ClusterIdentity;
import io.kvorum.apiserver.discovery.HealthCheck;
import io.kvorum.apiserver.discovery.VersionInfo;
import io.kvorum.apiserver.metrics.MetricFamilies;
import io.kvorum.apiserver.proxy.Egress;
import io.kvorum.apiserver.proxy.KubeletCertificate;
import io.kvorum.apiserver.proxy.KubeletTunnels;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.kinds.builtin.BuiltInKinds;
import io.kvorum.model.UrlHost;
import io.kvorum.model.Version;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import io.kvorum.pki.token.ServiceAccountTokens;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.RegistryConfiguration;
import io.kvorum.registry.request.ValueEncryption;
import io.kvorum.store.Store;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** Builds the registry and the API server on the store. */
public final class ApiServerFactory {
    private final ControlPlaneSettings settings;
    private final ApiSettings apiSettings;
    private final ServerCertificates certificates;
    private final KubeletTunnels tunnels;
    private final PrometheusRegistry metrics;
    private final InstantSource clock;
    private final SecureRandom random = new SecureRandom();
    private final ServedKinds kinds = new ServedKinds(BuiltInKinds.load());

    /**
     * @param tunnels connections to kubelets that cannot be reached directly
     * @param metrics the registry that {@code /metrics} serves
     */
    ApiServerFactory(
            ControlPlaneSettings settings,
            ApiSettings apiSettings,
            ServerCertificates certificates,
            KubeletTunnels tunnels,
            PrometheusRegistry metrics,
            InstantSource clock) {
        this.settings = settings;
        this.apiSettings = apiSettings;
        this.certificates = certificates;
        this.tunnels = tunnels;
        this.metrics = metrics;
        this.clock = clock;
    }

    /** @param seal encrypts Secrets at rest */
    Registry registry(Store store, ValueEncryption seal) {
        ClusterNetwork network = settings.network();
        RegistryConfiguration standard = RegistryConfiguration.STANDARD;
        var registry = new Registry(
                store,
                kinds,
                clock,
                random,
                new RegistryConfiguration(
                        network.serviceCidrs(),
                        new RegistryConfiguration.PortRange(network.firstNodePort(), network.lastNodePort()),
                        standard.cache(),
                        apiSettings.eventLifetime(),
                        standard.history(),
                        seal));
        registry.start();
        if (store instanceof EmbeddedStore embedded) {
            exportSize(embedded);
        }
        return registry;
    }

    private void exportSize(EmbeddedStore store) {
        new MetricFamilies(metrics)
                .gauge(
                        "apiserver_storage_size_bytes",
                        "Size of the datastore's database on disk, in bytes.",
                        List.of("storage_cluster_id"),
                        series -> series.call((double) store.memberStatus().sizeBytes(), "etcd-0"));
    }

    /**
     * @param liveServers addresses of the running API servers
     * @param storeAddresses addresses of the etcd members
     */
    ApiServer apiServer(
            Registry registry,
            Store store,
            Audit audit,
            TaskRegistry tasks,
            Supplier<List<String>> liveServers,
            Supplier<List<String>> storeAddresses) {
        String issuer = "https://kubernetes.default.svc." + settings.network().clusterDomain();
        var tokens = new ServiceAccountTokens(
                        certificates.serviceAccountKeys(),
                        certificates.earlierServiceAccountKeys(),
                        issuer,
                        clock,
                        () -> UUID.randomUUID().toString())
                .with(apiSettings.tokens());
        String address = UrlHost.of(settings.advertisedAddress());
        int port = settings.advertised().getPort();
        var server = new ApiServer(
                new ApiServerConfig(
                        apiSettings
                                .authentication()
                                .config(Trust.in(certificates.clientAuthorities()), tokens.apiAudiences(), clock),
                        new ClusterIdentity(
                                settings.network().apiServiceAddress(),
                                port,
                                new ClusterIdentity.ClientAuthorities(
                                        Pem.encode(certificates.clientAuthorities()),
                                        Pem.encode(
                                                certificates.requestHeaderCa().chain())),
                                liveServers,
                                storeAddresses),
                        new VersionInfo(Version.CURRENT.kubernetes(), Version.CURRENT.commit(), ""),
                        address + ":" + port,
                        apiSettings.limits(),
                        apiSettings.admission(),
                        Egress.ANY_HOST,
                        apiSettings.authorizationWebhook()),
                new ApiServerParts(
                        registry,
                        tokens,
                        kubeletTls(),
                        tunnels,
                        certificates.live(certificates.authProxy()),
                        audit,
                        metrics,
                        clock,
                        random,
                        List.of(
                                HealthCheck.ofWrites(
                                        "etcd",
                                        "the store has " + store.outageReason(),
                                        () -> store.status().quorumLostAt() == null),
                                HealthCheck.ofDisk(() -> store.trouble().isEmpty())),
                        tasks));
        server.start();
        return server;
    }

    private Supplier<SSLContext> kubeletTls() {
        SSLContext context = Trust.clientContext(
                new KubeletCertificate(Trust.in(certificates.serverAuthorities())),
                certificates.live(certificates.apiServerClient()));
        return () -> context;
    }
}
