package io.kvorum.server;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.apiserver.ApiServer;
import io.kvorum.apiserver.proxy.KubeletTunnels;
import io.kvorum.certificates.Certificates;
import io.kvorum.certificates.TokenRotation;
import io.kvorum.certificates.revocation.NodeRevocations;
import io.kvorum.client.Clients;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.controlplane.ControlPlane;
import io.kvorum.controlplane.DataDirectoryLock;
import io.kvorum.datastore.SelectedDatastore;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.http.Endpoint;
import io.kvorum.http.HttpsServer;
import io.kvorum.kubelet.Kubelet;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.membership.UnreachableMembers;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.network.standby.Standby;
import io.kvorum.nodestate.replaced.ReplacedDataUpkeep;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.secretsencryption.SecretsEncryption;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.failover.ForecastStartup;
import io.kvorum.server.failover.OutageReporter;
import io.kvorum.server.health.BootCheck;
import io.kvorum.server.health.CrashCheck;
import io.kvorum.server.health.HealthComponents;
import io.kvorum.server.health.NodeChecks;
import io.kvorum.server.health.ServerContext;
import io.kvorum.server.host.C2CompilerPriority;
import io.kvorum.server.host.HostRecord;
import io.kvorum.server.node.EffectiveArguments;
import io.kvorum.server.node.KubeletStartup;
import io.kvorum.server.packaged.PackagedComponents;
import io.kvorum.server.site.NodeContext;
import io.kvorum.server.site.NodeRollouts;
import io.kvorum.server.site.SiteStartup;
import io.kvorum.server.store.DatastoreReserve;
import io.kvorum.server.store.EmbeddedEtcd;
import io.kvorum.server.store.ExternalDatastore;
import io.kvorum.server.store.RemoteEtcd;
import io.kvorum.server.store.ServerDirectory;
import io.kvorum.server.store.ServerFiles;
import io.kvorum.server.store.ServerStore;
import io.kvorum.server.store.StartAttempt;
import io.kvorum.site.node.Installation;
import io.kvorum.store.LeaderRole;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.NodeTunnels;
import io.kvorum.supervisor.ServerComponent;
import io.kvorum.supervisor.Supervisor;
import io.kvorum.volumes.VolumeService;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The composition root of {@code server}: lists the components in startup order, and stops them in reverse. It runs once;
 * {@link ServerProcess} creates another one to restart. Started and closed by one thread.
 */
final class Server implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Server.class);

    private final ServerConfig config;
    private final TaskRegistry taskRegistry;
    private final NodeContext context;
    private final InstantSource clock = InstantSource.system();
    private final long startNanos = System.nanoTime();
    private final ShutdownStack parts = new ShutdownStack();
    private final TrafficHandover handover = new TrafficHandover();
    private final ApiPort apiPort;

    private final ServerDirectory directory;
    private final ServerStore store;
    private final StartupWaits waits;
    private final HostConfirmation confirmation;
    private final NodeMonitor monitor;
    private final BootCheck boot;
    private final DatastoreReserve reserve;
    private volatile @Nullable VirtualIps virtualIps;

    /**
     * Locks and checks the data directory, and selects the datastore. If it throws, nothing is left open.
     *
     * @param portHolder a listener that holds the API port during a restart, and that this server stops; null for none
     */
    Server(
            ServerConfig config,
            TaskRegistry taskRegistry,
            StartAttempt attempt,
            NodeContext context,
            @Nullable HttpsServer portHolder) {
        this.config = config;
        this.taskRegistry = taskRegistry;
        this.context = context;
        this.apiPort = new ApiPort(config, portHolder, parts, handover);
        try {
            C2CompilerPriority.giveWay();
            monitor = parts.started("node checks", NodeChecks.ofServer(config));
            boot = BootCheck.ofNode(config.dataDir());
            parts.started("data directory lock", DataDirectoryLock.take(config.dataDir()));
            if (config.runsAgent()) {
                boot.addTo(monitor);
                monitor.watch(parts.started("crash check", CrashCheck.ofNode(config.dataDir()))::problems);
            } else {
                parts.started("kept data", ReplacedDataUpkeep.withoutKubelet(config.dataDir(), clock))
                        .addTo(monitor);
            }
            directory = new ServerDirectory(config, portHolder != null, clock);
            var host = new HostRecord(config.dataDir(), config.node().address());
            confirmation = new HostConfirmation(
                    host, config.node().name(), directory.hasRemoteDatastore(), parts, context.restart());
            reserve = parts.started("disk reserve", DatastoreReserve.start(config));
            monitor.watch(reserve::problems);
            store = createStore(attempt, host);
            waits = new StartupWaits(store, attempt.stopCheck());
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private ServerStore createStore(StartAttempt attempt, HostRecord host) {
        if (config.roles().usesRemoteEtcd()) {
            return new RemoteEtcd(config, parts, clock);
        }
        @Nullable SelectedDatastore datastore = directory.datastore();
        if (datastore != null) {
            return new ExternalDatastore(config, datastore, directory.guard(), parts, clock);
        }
        return new EmbeddedEtcd(config, directory.guard(), parts, clock, attempt, host)
                .holdingVersionWhile(() ->
                        context.installation().filter(Installation::isOnTrial).isPresent());
    }

    /**
     * Starts the components, and returns when the node is ready to run pods. After an exception, the caller closes the server.
     *
     * @param awaitAddress returns when the host has the node's address. What needs no network starts before, so that little remains to do
     *     when a late DHCP server responds. Pods start afterwards, because they would fail without it and then back off.
     */
    void start(Runnable awaitAddress) throws InterruptedException {
        @Nullable ServerNode node = config.runsAgent() ? new ServerNode(config, parts, taskRegistry, clock) : null;
        if (node == null) {
            Standby.endOfServer(
                    NodePaths.under(config.dataDir()).run(), config.listener().port());
        }
        if (directory.needsNetwork()) {
            awaitAddress.run();
        }
        ServerFiles files = store.prepare();
        logProgress("loaded keys and certificates");
        if (config.roles().isWitness()) {
            ClusterMembership membership = openStore(files);
            new Witness(config, parts, taskRegistry, monitor, clock)
                    .start(
                            (EmbeddedStore) store.store(),
                            files,
                            membership,
                            rollouts(),
                            (keys, endpoint) -> apiPort.listen(store, files.certificates(), keys, endpoint));
            awaitAddress.run();
            confirmation.awaitMember(store);
        } else {
            var plane = new ControlPlane(config.controlPlane(), files.certificates(), parts, taskRegistry, clock);
            ClusterMembership membership = openStore(files);
            Serving serving = startApi(plane, files, membership);
            logProgress("the API server is listening");
            EffectiveArguments.logControlPlane(config);
            awaitAddress.run();
            confirmation.awaitMember(store);
            startApiClients(plane, files.certificates(), serving, node);
        }
        // Closed first, so that leadership moves before the other components stop.
        parts.started("lead", store::handOverLeadership);
        logProgress("the server is ready");
        EffectiveArguments.logServerReady();
    }

    private NodeRollouts rollouts() {
        return new NodeRollouts(context, config.node().name(), config.dataDir(), monitor, parts);
    }

    private ClusterMembership openStore(ServerFiles files) throws InterruptedException {
        ClusterMembership membership = store.open(files);
        logProgress("opened the datastore");
        directory.recordOpened(files, store);
        reserve.keepFor(store.store());
        return membership;
    }

    /** Creates the API server and the components that have routes, and opens the API port. */
    private Serving startApi(ControlPlane plane, ServerFiles files, ClusterMembership membership)
            throws InterruptedException {
        ServerCertificates certificates = files.certificates();
        started(membership);
        var credentials = new CredentialsStartup(config, store.store(), files, membership, clock);
        TokenRotation token = credentials.token();
        SecretsEncryption secrets = started(credentials.secretsEncryption());
        @Nullable NodeTunnels tunnels = config.cluster().isTunnelled() ? new NodeTunnels(new SecureRandom()) : null;
        ApiServer api = plane.startApi(
                store.store(), membership, tunnels == null ? KubeletTunnels.none() : tunnels::listener, secrets.seal());
        api.rejectGrowthWhile(reserve::shortage);
        EventRecorder events = startEvents(certificates, api);
        var cluster = new ClusterApi(api, certificates.supervisor());
        ServerComponent snapshots = started(store.snapshots(token::password, cluster, plane.metrics()));
        Certificates certificateManager = started(credentials.certificateManager(cluster, events, plane.metrics()));
        BackupStartup.Components backups = new BackupStartup(config, certificates, store, clock)
                .create(api, membership, snapshots, token::password, plane.metrics());
        var volumes = new VolumeService(
                cluster, api::summaries, VolumeStartup.history(store.store(), files), plane.metrics(), clock);
        var site = new SiteStartup(config, rollouts(), store.store(), certificates, token::password);
        List<ServerComponent> health = HealthComponents.create(
                new ServerContext(
                        config,
                        certificates,
                        store,
                        membership,
                        api,
                        events,
                        snapshots,
                        List.of(volumes.statusSource(), backups.backups().statusSource(), site.statusSource()),
                        monitor,
                        () -> Optional.ofNullable(virtualIps)
                                .map(VirtualIps::holdings)
                                .orElse(Map.of()),
                        plane.metrics(),
                        taskRegistry,
                        clock),
                directory.datastore(),
                status -> {
                    volumes.use(status);
                    return List.of(
                            site.serve(cluster, status, clock),
                            backups.backups().summaries(status::status));
                });
        health.forEach(this::started);
        NodeRevocations revocations = started(credentials.revocations(cluster, api, volumes));
        List<ServerComponent> routed =
                new ArrayList<>(List.of(membership, secrets, snapshots, certificateManager, revocations, volumes));
        routed.addAll(health);
        routed.addAll(backups.all());
        NodeChecks.addMemoryCheck(monitor, api::checkMemory);
        Supervisor supervisor = new SupervisorFactory(config, certificates, clock)
                .of(token::password, api, certificateManager, revocations.names(), tunnels, routed);
        var serving = new Serving(
                api,
                events,
                membership,
                snapshots,
                certificateManager,
                revocations,
                backups,
                volumes,
                site,
                HealthComponents.statusOf(health));
        openApiPort(plane, certificates, serving, supervisor, tunnels);
        health.forEach(ServerComponent::start);
        return serving;
    }

    private EventRecorder startEvents(ServerCertificates certificates, ApiServer api) {
        KubernetesClient client = parts.started(
                "events' client", client("k3s-supervisor", api, certificates.live(certificates.supervisor())));
        return parts.started(
                "events",
                new EventRecorder(
                        new ObjectApi(client), "k3s-supervisor", config.node().name(), clock));
    }

    private void openApiPort(
            ControlPlane plane,
            ServerCertificates certificates,
            Serving serving,
            Supervisor supervisor,
            @Nullable NodeTunnels tunnels)
            throws InterruptedException {
        ApiServer api = serving.api();
        new AddonStartup(config, certificates, parts, clock).serveMetrics(api);
        ListenerDelay.await(api, store, waits::rejectStopped);
        Endpoint endpoint = serving.revocations().guard(supervisor.auditedBy(api::audited));
        HttpsServer https =
                apiPort.listen(store, certificates, serving.certificateManager().servingKeys(), endpoint);
        serving.revocations().enforceOn(https);
        handover.add(api, () -> store.store().leaderlessSince().isEmpty() && plane.withdrawEndpoint());
        plane.exportMetricsOf(https);
        if (tunnels != null) {
            parts.started("node tunnels", tunnels);
        }
        CredentialsStartup.writeKubeconfig(config, certificates);
        serving.certificateManager().start();
        serving.membership().start();
    }

    /** Starts the components that use the API: the kubelet, the leader's tasks and the add-ons. */
    private void startApiClients(
            ControlPlane plane, ServerCertificates certificates, Serving serving, @Nullable ServerNode node)
            throws InterruptedException {
        if (config.cluster().failOver().reportsOutages(config.controllerArguments())) {
            reportOutages(certificates, serving);
        }
        var name = new OwnNodeName(config, serving.revocations().names(), certificates);
        @Nullable Kubelet kubelet = startVirtualIpsAndKubelet(node, name, certificates, serving);
        waits.awaitBootstrap(serving.api());
        plane.startLeaderTasks(
                serving.api(), store.store(), serving.certificateManager()::reserved, leaderWork(serving));
        // A first server without the controllers gets no pod CIDR.
        if (config.roles().leaderRoles().contains(LeaderRole.CONTROLLERS)) {
            waits.awaitRunningPods(kubelet);
        }
        if (node != null) {
            parts.started("node password", name.registerPassword());
        }
        serving.snapshots().start();
        serving.backups().all().forEach(component -> started(component).start());
        if (config.roles().servesApi()) {
            new AddonStartup(config, certificates, parts, clock).startManifests(serving, monitor);
        }
        serving.site().follow(kubelet);
    }

    private void reportOutages(ServerCertificates certificates, Serving serving) {
        KubernetesClient client =
                client("outage-reporter", serving.api(), certificates.live(certificates.supervisor()));
        parts.started(
                        "outage reporter",
                        new OutageReporter(
                                client,
                                config.node().name(),
                                serving.membership(),
                                config.cluster().failOver()))
                .start();
    }

    private @Nullable Kubelet startVirtualIpsAndKubelet(
            @Nullable ServerNode node, OwnNodeName name, ServerCertificates certificates, Serving serving)
            throws InterruptedException {
        @Nullable VirtualIps started = null;
        if (VirtualIps.areConfigured(config)) {
            started = parts.started("virtual IPs", new VirtualIps(config, store.store(), certificates, serving));
            monitor.watch(started::problems);
            virtualIps = started;
            handover.add(started);
        }
        @Nullable Kubelet kubelet = null;
        if (node != null) {
            Consumer<Node> instance = confirmation.awaitNode(certificates, serving.api(), waits::rejectStopped);
            name.claim(directory.history(), waits::rejectStopped);
            kubelet = node.startKubelet(certificates, serving, certificates.live(name.kubeletIdentity()));
            handover.add(kubelet);
            kubelet.onOwnNode(instance);
            boot.follow(kubelet::hasStartingPods);
            KubeletStartup.addChecks(monitor, kubelet, config.dataDir(), config.node());
            if (started != null) {
                started.followProxyOf(kubelet);
            }
        }
        return kubelet;
    }

    private ControlPlane.LeaderWork leaderWork(Serving serving) {
        Consumer<String> warning =
                new NodeWarnings(serving.events(), config.node().name()).withReason(UnreachableMembers.REASON);
        var forecast = new ForecastStartup(config, serving.membership(), serving.status(), clock);
        return new ControlPlane.LeaderWork(
                config.roles().leaderRoles(),
                (tasks, client, informers) -> tasks.started(
                        "datastore membership", serving.membership().lead(client, informers, warning, clock)),
                (tasks, client, informers) -> {
                    new PackagedComponents(config, clock).lead(tasks, client, informers);
                    forecast.begin(tasks, client, informers);
                });
    }

    private <T extends ServerComponent> T started(T part) {
        return parts.started(part.name(), part);
    }

    static KubernetesClient client(String program, ApiServer api, ReloadableKeyManager keys) {
        return Clients.inProcess(program, api, () -> keys.identity().chain());
    }

    private void logProgress(String what) {
        LOG.atInfo()
                .addKeyValue("afterMillis", (System.nanoTime() - startNanos) / 1_000_000)
                .log(what);
    }

    ServerStore store() {
        return store;
    }

    /** Frees the API port. In-flight requests continue. */
    void rejectNewConnections() {
        handover.rejectNewConnections();
    }

    /** Stops the components in reverse order. Containers keep running. */
    void stopComponents() {
        parts.close();
    }

    /** Stops the server. First moves the traffic and rejects new connections, so that clients fail over. In-flight requests may finish. */
    @Override
    public void close() {
        // Components wait for their threads to exit, which an interrupt would prevent.
        boolean wasInterrupted = Thread.interrupted();
        handover.run();
        apiPort.release();
        stopComponents();
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
