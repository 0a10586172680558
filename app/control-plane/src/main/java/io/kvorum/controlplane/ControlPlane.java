package io.kvorum.controlplane;

import io.kvorum.apiserver.ApiServer;
import io.kvorum.apiserver.audit.Audit;
import io.kvorum.apiserver.proxy.KubeletTunnels;
import io.kvorum.controllers.manager.ControllersConfig;
import io.kvorum.membership.ApiServerAddresses;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.Parts;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.registry.Registry;
import io.kvorum.registry.ValueSeal;
import io.kvorum.scheduler.SchedulerConfig;
import io.kvorum.store.Store;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;

/**
 * Store, API server, controllers and scheduler of one server, started one after the other; whoever starts them may put parts
 * of its own between them, and closes all by its list of parts. One thread.
 */
public final class ControlPlane {
    private final ControlPlaneSettings settings;
    private final ApiSettings apiSettings;
    private final ServerCertificates certificates;
    private final Parts parts;
    private final InstantSource clock;
    private final PrometheusRegistry metrics = new PrometheusRegistry();

    /**
     * @param parts takes in what is started
     * @throws io.kvorum.model.OperatorError when the API server's settings make no sense
     */
    public ControlPlane(
            ControlPlaneSettings settings, ServerCertificates certificates, Parts parts, InstantSource clock) {
        this.settings = settings;
        this.apiSettings = ApiSettings.of(settings);
        this.certificates = certificates;
        this.parts = parts;
        this.clock = clock;
    }

    /** What the API server's page of metrics shows. */
    public PrometheusRegistry metrics() {
        return metrics;
    }

    /**
     * Opens the log and the store; whether it can be written to shows in time.
     *
     * @throws io.kvorum.model.OperatorError when it cannot be opened, or this server was removed from its cluster
     */
    public StoreStart.Opened openStore(ServerCertificates.Names names, MemberIdentity member, StoreOrigin origin) {
        StoreStart.Opened opened = StoreStart.open(settings, certificates, names, member, origin, clock);
        parts.started("store", opened.store()).clusterVersion().start();
        return opened;
    }

    /**
     * Serves the API in this process; the caller puts a listener before it.
     *
     * @param servers of the cluster
     * @param tunnels to kubelets that cannot be reached at their address
     * @param seal of what is secret in the store
     */
    public ApiServer startApi(Store store, ClusterMembership servers, KubeletTunnels tunnels, ValueSeal seal) {
        var api = new ApiStart(settings, apiSettings, certificates, tunnels, metrics, clock);
        Registry registry = parts.started("registry", api.registry(store, seal));
        registry.holdAllKinds();
        ApiServerAddresses running = parts.started(
                "API server's lease",
                servers.announce(settings.advertised().getAddress().getHostAddress()));
        Audit audit = parts.started("audit log", Audit.open(apiSettings.audit(), clock, metrics));
        return parts.started("API server", api.apiServer(registry, store, audit, running::all, servers::etcdAddresses));
    }

    /**
     * Runs controllers and scheduler whenever this server leads the store.
     *
     * @param further what else the leader does
     */
    public void startLeaderTasks(ApiServer api, Store store, LeaderTask further) {
        ControllersConfig controllers = settings.failOver()
                .applyTo(ControllersConfig.defaults(
                        certificates.serverCaPem(),
                        new ClusterSigners(certificates),
                        List.of(settings.network().clusterCidr().toString())));
        var tasks = parts.started(
                "controllers and scheduler",
                new LeaderTasks(
                        new LeaderTasks.ApiAccess(
                                api,
                                certificates.live(certificates.supervisor()),
                                certificates.live(certificates.controllerManager()),
                                certificates.live(certificates.scheduler())),
                        ControllerArguments.apply(
                                controllers, settings.arguments().controllers()),
                        SchedulerConfig.defaults(new SecureRandom(), settings.nodeName(), new DeviceExpressions()),
                        further,
                        clock));
        store.onLeadership(tasks::leadership);
    }
}
