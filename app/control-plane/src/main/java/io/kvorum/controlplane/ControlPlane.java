package io.kvorum.controlplane;

import io.kvorum.apiserver.ApiServer;
import io.kvorum.apiserver.audit.Audit;
import io.kvorum.apiserver.metrics.MetricFamilies;
import io.kvorum.apiserver.proxy.KubeletTunnels;
import io.kvorum.controllers.manager.ControllersConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.pki.ApiServerNames;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.ValueEncryption;
import io.kvorum.scheduler.SchedulerConfig;
import io.kvorum.store.Fence;
import io.kvorum.store.LeaderRole;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Starts one server's datastore, API server, controllers and scheduler in separate steps. The caller can start other components in
 * between, and stops everything by closing its {@link ShutdownStack}. Not thread-safe.
 */
public final class ControlPlane {
    private final ControlPlaneSettings settings;
    private final ApiSettings apiSettings;
    private final ServerCertificates certificates;
    private final ShutdownStack parts;
    private final TaskRegistry taskRegistry;
    private final InstantSource clock;
    private final PrometheusRegistry metrics = new PrometheusRegistry();
    private final LeaderMetrics leaderMetrics = new LeaderMetrics(metrics);
    private BooleanSupplier withdrawal = () -> false;

    /**
     * @param parts collects the started components
     * @throws io.kvorum.model.OperatorError if an API server argument is invalid
     */
    public ControlPlane(
            ControlPlaneSettings settings,
            ServerCertificates certificates,
            ShutdownStack parts,
            TaskRegistry taskRegistry,
            InstantSource clock) {
        this.settings = settings;
        this.apiSettings = ApiSettings.of(settings);
        this.certificates = certificates;
        this.parts = parts;
        this.taskRegistry = taskRegistry;
        this.clock = clock;
    }

    /** Returns the registry that {@code /metrics} serves. */
    public PrometheusRegistry metrics() {
        return metrics;
    }

    /** Adds the metrics of the API server's listener to {@code /metrics}. Call it once. */
    public void exportMetricsOf(HttpsServer listener) {
        new MetricFamilies(metrics)
                .counter(
                        "apiserver_tls_handshake_errors_total",
                        "Number of connections that were closed because the TLS handshake failed.",
                        List.of(),
                        series -> series.call((double) listener.failedHandshakes()));
    }

    /**
     * Opens the Raft log and the store, without waiting for it to accept writes.
     *
     * @throws io.kvorum.model.OperatorError if it cannot be opened, or if this server was removed from its cluster
     */
    public EmbeddedStoreStartup.Opened openStore(
            ServerCertificates.Names names, MemberIdentity member, StoreOrigin origin) {
        return EmbeddedStoreStartup.start(
                settings,
                EmbeddedStoreStartup.log(settings, certificates, names, member, origin),
                parts,
                () -> false,
                clock);
    }

    /**
     * Starts the API server in this process. The caller provides the listener.
     *
     * @param tunnels connections to kubelets that cannot be reached directly
     * @param seal encrypts Secrets at rest
     */
    public ApiServer startApi(Store store, ClusterMembership servers, KubeletTunnels tunnels, ValueEncryption seal) {
        var api = new ApiServerFactory(settings, apiSettings, certificates, tunnels, metrics, clock);
        Registry registry = parts.started("registry", api.registry(store, seal));
        registry.holdAllKinds();
        var own = new OwnEndpoint(servers.announce(settings.advertisedAddress()), settings.advertisedAddress());
        parts.started("API server's lease", own);
        Audit audit = parts.started("audit log", Audit.open(apiSettings.audit(), clock, metrics));
        ApiServer server = parts.started(
                "API server",
                api.apiServer(registry, store, audit, taskRegistry, own::allServers, servers::etcdAddresses));
        withdrawal = () -> own.withdraw(server::updateEndpoints);
        return server;
    }

    /** Removes this server from the Service {@code kubernetes}, unless it is the only one. Returns true if it has done so. */
    public boolean withdrawEndpoint() {
        return withdrawal.getAsBoolean();
    }

    /**
     * The cluster-wide work that this server can do.
     *
     * @param membership runs on the datastore's leader, whatever its roles are
     */
    public record LeaderWork(Set<LeaderRole> roles, LeaderTask membership, LeaderTask addons) {
        private LeaderTasks.Duties ofLeader(Consumer<Fence> preparation) {
            return new LeaderTasks.Duties(roles, preparation, (running, client, informers) -> {
                membership.begin(running, client, informers);
                if (roles.contains(LeaderRole.ADDONS)) {
                    addons.begin(running, client, informers);
                }
            });
        }

        private LeaderTasks.Duties ofElected(LeaderRole role) {
            return new LeaderTasks.Duties(Set.of(role), _ -> {}, role == LeaderRole.ADDONS ? addons : (_, _, _) -> {});
        }
    }

    /** Runs each of this server's roles whenever it is the datastore leader, or is elected for the role. */
    public void startLeaderTasks(ApiServer api, Store store, Supplier<ApiServerNames> serverNames, LeaderWork work) {
        var access = new LeaderTasks.ApiAccess(
                api,
                certificates.live(certificates.supervisor()),
                certificates.live(certificates.controllerManager()),
                certificates.live(certificates.scheduler()));
        LeaderTasks.Configs configs = leaderConfigs(serverNames);
        ShutdownStack running = parts.started("controllers and scheduler", new ShutdownStack());
        Function<LeaderTasks.Duties, LeaderTasks> create = duties ->
                running.started("leader tasks", new LeaderTasks(access, configs, leaderMetrics, duties, clock));
        Map<LeaderRole, LeaderTasks> elected = new EnumMap<>(LeaderRole.class);
        var election = new RoleElection(
                store,
                work.roles(),
                (role, fence) -> elected.computeIfAbsent(role, _ -> create.apply(work.ofElected(role)))
                        .leadership(fence),
                new SecureRandom());
        running.started("elected roles", election::resign);
        store.onLeadership(election::leadership);
        store.onLeadership(create.apply(work.ofLeader(election::assign))::leadership);
        parts.started(
                "role election",
                BackgroundTask.named("role-election")
                        .every(RoleElection.INTERVAL)
                        .backoff(RoleElection.INTERVAL, RoleElection.INTERVAL)
                        .expecting(StoreException.class)
                        .uninterruptible()
                        .start(election::step));
    }

    private LeaderTasks.Configs leaderConfigs(Supplier<ApiServerNames> serverNames) {
        ControllersConfig controllers = ControllersConfig.defaults(
                        certificates.serverCaPem(),
                        new ClusterSigners(
                                certificates.serverCa(),
                                certificates.clientCa(),
                                serverNames,
                                ControllerArguments.signingDuration(
                                        settings.arguments().controllers())),
                        settings.network().clusterCidrs())
                .withServiceCidrs(settings.network().serviceCidrs());
        return new LeaderTasks.Configs(
                ControllerArguments.apply(controllers, settings.arguments(), settings.failOver()),
                new SchedulerConfig(
                        SchedulerFile.profiles(settings.arguments().scheduler()),
                        new SecureRandom(),
                        settings.nodeName(),
                        new DeviceExpressions()));
    }
}
