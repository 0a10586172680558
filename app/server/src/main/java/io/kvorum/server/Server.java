package io.kvorum.server;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.apiserver.ApiServer;
import io.kvorum.apiserver.proxy.KubeletTunnels;
import io.kvorum.certificates.Certificates;
import io.kvorum.certificates.ServerNameRecords;
import io.kvorum.certificates.StagedCaRotation;
import io.kvorum.certificates.TokenRotation;
import io.kvorum.certificates.revocation.NodeRevocations;
import io.kvorum.client.Clients;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.controlplane.ControlPlane;
import io.kvorum.controlplane.DataDirectoryLock;
import io.kvorum.datastore.RestoreDirectories;
import io.kvorum.datastore.SelectedDatastore;
import io.kvorum.datastore.StorageVersion;
import io.kvorum.datastore.StoreGuard;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.http.Endpoint;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.http.Tls.ClientCertificates;
import io.kvorum.kubelet.Kubelet;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.membership.UnreachableMembers;
import io.kvorum.model.OperatorError;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.network.standby.Standby;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import io.kvorum.secretsencryption.SecretsEncryption;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.failover.OutageReporter;
import io.kvorum.server.health.BootCheck;
import io.kvorum.server.health.CrashCheck;
import io.kvorum.server.health.HealthComponents;
import io.kvorum.server.health.NodeChecks;
import io.kvorum.server.health.ServerContext;
import io.kvorum.server.host.C2CompilerPriority;
import io.kvorum.server.host.HostRecord;
import io.kvorum.server.host.NodeInstance;
import io.kvorum.server.host.ServerPorts;
import io.kvorum.server.node.EffectiveArguments;
import io.kvorum.server.node.KubeletStartup;
import io.kvorum.server.packaged.PackagedComponents;
import io.kvorum.server.site.NodeContext;
import io.kvorum.server.site.NodeRollouts;
import io.kvorum.server.site.SiteStartup;
import io.kvorum.server.store.EmbeddedEtcd;
import io.kvorum.server.store.ExternalDatastore;
import io.kvorum.server.store.LiveSiteCheck;
import io.kvorum.server.store.RemoteEtcd;
import io.kvorum.server.store.ServerFiles;
import io.kvorum.server.store.ServerStore;
import io.kvorum.server.store.StartAttempt;
import io.kvorum.site.node.Installation;
import io.kvorum.snapshots.UpgradeSnapshot;
import io.kvorum.store.LeaderRole;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.NodeTunnels;
import io.kvorum.supervisor.ServerComponent;
import io.kvorum.supervisor.Supervisor;
import io.kvorum.volumes.VolumeService;
import java.security.SecureRandom;
import java.time.Duration;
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
    static final Duration STORE_CHECK = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(Server.class);
    private static final Duration BOOTSTRAP_LIMIT = Duration.ofMinutes(1);
    private static final Duration KUBELET_LIMIT = Duration.ofMinutes(2);
    /** Time for in-flight requests to finish when the server stops. */
    private static final Duration DRAIN = Duration.ofSeconds(5);

    private final ServerConfig config;
    private final TaskRegistry taskRegistry;
    private final Runnable stopCheck;
    private final NodeContext context;
    private final HostRecord host;
    private final InstantSource clock = InstantSource.system();
    private final long startNanos = System.nanoTime();
    private final ShutdownStack parts = new ShutdownStack();
    /** Closed when the real listener needs the port. */
    private final ShutdownStack temporaryListener = new ShutdownStack();

    private final StorageVersion storageVersion;
    private final RestoreDirectories directories;
    private final StoreGuard guard;
    private final boolean isUpgrade;
    /** Null for embedded etcd. */
    private final @Nullable SelectedDatastore datastore;

    private final ServerStore store;
    private final NodeMonitor monitor;
    private final BootCheck boot;
    private volatile @Nullable VirtualIps virtualIps;
    private final TrafficHandover handover = new TrafficHandover();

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
        this.stopCheck = attempt.stopCheck();
        this.context = context;
        this.host = new HostRecord(config.dataDir(), config.node().address());
        if (portHolder != null) {
            temporaryListener.started("temporary listener", () -> portHolder.stop(Duration.ZERO));
        }
        try {
            C2CompilerPriority.giveWay();
            monitor = parts.started("node checks", NodeChecks.ofServer(config));
            boot = BootCheck.ofNode(config.dataDir());
            parts.started("data directory lock", DataDirectoryLock.take(config.dataDir()));
            if (config.runsAgent()) {
                boot.addTo(monitor);
                monitor.watch(parts.started("crash check", CrashCheck.ofNode(config.dataDir()))::problems);
            }
            storageVersion = new StorageVersion(config.serverDirectory());
            storageVersion.rejectNewer();
            directories = new RestoreDirectories(config.serverDirectory(), config.agentDirectory());
            directories.finish(clock.instant());
            StagedCaRotation.takeOver(config.serverDirectory(), config.agentDirectory(), clock.instant());
            guard = config.storeGuard(clock);
            guard.rejectK3sEtcd();
            guard.checkSqlite();
            isUpgrade = !storageVersion.isOfThisRelease() && SelectedDatastore.hasLocalData(config.datastoreSettings());
            if (portHolder == null) {
                ServerPorts.rejectTaken(config.listener());
            }

            if (createsCluster()) {
                LiveSiteCheck.rejectSecondCluster(
                        config.listener().virtualAddresses(), config.listener().port());
            }
            if (config.roles().usesRemoteEtcd()) {
                datastore = null;
                store = new RemoteEtcd(config, parts, clock);
            } else {
                datastore = SelectedDatastore.of(config.datastoreSettings()).orElse(null);
                store = datastore == null
                        ? new EmbeddedEtcd(config, guard, parts, clock, attempt, host)
                                .holdingVersionWhile(() -> context.installation()
                                        .filter(Installation::isOnTrial)
                                        .isPresent())
                        : new ExternalDatastore(config, datastore, guard, parts, clock);
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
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
        if (needsNetworkForStore()) {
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
                            (keys, endpoint) -> listen(files.certificates(), keys, endpoint));
            awaitAddress.run();
            confirmHost();
        } else {
            var plane = new ControlPlane(config.controlPlane(), files.certificates(), parts, taskRegistry, clock);
            ClusterMembership membership = openStore(files);
            Serving serving = startApi(plane, files, membership);
            logProgress("the API server is listening");
            EffectiveArguments.logControlPlane(config);
            awaitAddress.run();
            confirmHost();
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

    private boolean createsCluster() {
        return !guard.hasServed()
                && !config.cluster().joins()
                && config.datastoreSettings().flags().endpoint().isEmpty()
                && !SelectedDatastore.hasLocalData(config.datastoreSettings());
    }

    private boolean needsNetworkForStore() {
        return hasRemoteDatastore() || !SelectedDatastore.hasLocalData(config.datastoreSettings());
    }

    private boolean hasRemoteDatastore() {
        return config.roles().usesRemoteEtcd() || (datastore != null && datastore.isShared());
    }

    /** Without a local datastore, only the Node has an identity, which {@link NodeInstance} confirms. */
    private void confirmHost() throws InterruptedException {
        if (!hasRemoteDatastore()) {
            store.awaitConfirmation();
            host.save();
        }
    }

    private Consumer<Node> confirmNode(ServerCertificates certificates, Serving serving) throws InterruptedException {
        if (!hasRemoteDatastore()) {
            return _ -> {};
        }
        host.rejectKnownCopy(config.node().name());
        KubernetesClient client = parts.started(
                "node instance's client",
                client("k3s-supervisor", serving.api(), certificates.live(certificates.supervisor())));
        NodeInstance instance = parts.started(
                "node instance", new NodeInstance(host, config.node().name(), client, context.restart()));
        instance.confirm(this::rejectStopped);
        return instance::nodeChanged;
    }

    private ClusterMembership openStore(ServerFiles files) throws InterruptedException {
        ClusterMembership membership = store.open(files);
        logProgress("opened the datastore");
        guard.recordServed(datastore);
        directories.allowReset();
        config.deferredFlags().save();
        if (!isUpgrade
                || UpgradeSnapshot.save(
                        config.snapshots(),
                        config.node().name(),
                        files.token().password(),
                        store::content,
                        clock.instant())) {
            storageVersion.write();
        }
        return membership;
    }

    /** Creates the API server and the components that have routes, and opens the API port. */
    private Serving startApi(ControlPlane plane, ServerFiles files, ClusterMembership membership)
            throws InterruptedException {
        ServerCertificates certificates = files.certificates();
        started(membership);
        var token = new TokenRotation(config.serverDirectory(), store.store(), membership::otherServers, files.token());
        SecretsEncryption secrets = startSecretsEncryption(files, token, membership);
        @Nullable NodeTunnels tunnels = config.cluster().isTunnelled() ? new NodeTunnels(new SecureRandom()) : null;
        ApiServer api = plane.startApi(
                store.store(),
                membership,
                tunnels == null ? KubeletTunnels.none() : tunnels::listener,
                secrets.seal(),
                () -> false);
        EventRecorder events = startEvents(certificates, api);
        var cluster = new ClusterApi(api, certificates.supervisor());
        ServerComponent snapshots = started(store.snapshots(token::password, cluster, plane.metrics()));
        Certificates certificateManager = started(new Certificates(
                config.certificates(),
                new Certificates.Environment(
                        certificates, store.store(), nameRecords(files, cluster, membership), plane.metrics(), clock),
                files.names(),
                token,
                new NodeWarnings(events, config.node().name())
                        .certificateListener(() -> writeKubeconfig(certificates), clock)));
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
                datastore,
                status -> {
                    volumes.use(status);
                    return List.of(
                            site.serve(cluster, status::status, clock),
                            backups.backups().summaries(status::status));
                });
        health.forEach(this::started);
        ReloadableKeyManager identity = certificates.live(certificates.supervisor());
        NodeRevocations revocations = started(new NodeRevocations(
                store.store(),
                membership,
                cluster,
                api.revokedNodes(),
                api::secretsReadableBy,
                volumes,
                () -> Trust.forServers(certificates.serverAuthorities(), identity)));
        List<ServerComponent> routed =
                new ArrayList<>(List.of(membership, secrets, snapshots, certificateManager, revocations, volumes));
        routed.addAll(health);
        routed.addAll(backups.all());
        NodeChecks.addMemoryCheck(monitor, api::checkMemory);
        Supervisor supervisor = new SupervisorFactory(config, certificates, clock)
                .of(token::password, api, certificateManager, revocations.names(), tunnels, routed);
        new AddonStartup(config, certificates, parts, clock).serveMetrics(api);
        ListenerDelay.await(api, store, this::rejectStopped);
        HttpsServer https = listen(
                certificates, certificateManager.servingKeys(), revocations.guard(supervisor.auditedBy(api::audited)));
        revocations.enforceOn(https);
        handover.add(api, () -> store.store().leaderlessSince().isEmpty() && plane.withdrawEndpoint());
        plane.exportMetricsOf(https);
        if (tunnels != null) {
            parts.started("node tunnels", tunnels);
        }
        writeKubeconfig(certificates);
        certificateManager.start();
        membership.start();
        health.forEach(ServerComponent::start);
        return new Serving(api, events, membership, snapshots, certificateManager, revocations, backups, volumes, site);
    }

    private SecretsEncryption startSecretsEncryption(
            ServerFiles files, TokenRotation token, ClusterMembership membership) {
        return started(SecretsEncryption.start(
                files.secretsKeys(),
                store.store(),
                token::password,
                membership::fullServers,
                files.member().id().toString(),
                config.node().name(),
                clock));
    }

    private EventRecorder startEvents(ServerCertificates certificates, ApiServer api) {
        KubernetesClient client = parts.started(
                "events' client", client("k3s-supervisor", api, certificates.live(certificates.supervisor())));
        return parts.started(
                "events",
                new EventRecorder(
                        new ObjectApi(client), "k3s-supervisor", config.node().name(), clock));
    }

    private ServerNameRecords nameRecords(ServerFiles files, ClusterApi cluster, ClusterMembership membership) {
        return new ServerNameRecords(
                store.store(),
                cluster,
                files.member().id().toString(),
                () -> membership.servers().stream()
                        .map(server -> server.id().toString())
                        .toList());
    }

    private HttpsServer listen(ServerCertificates certificates, ReloadableKeyManager keys, Endpoint endpoint) {
        temporaryListener.close();
        var server = new HttpsServer(
                HttpConfig.listeningOn(ServerPorts.listen(config.listener())),
                new Tls(
                        keys,
                        Trust.in(certificates.clientAuthorities()),
                        ClientCertificates.WANTED,
                        config.controlPlane().apiTls()),
                endpoint);
        server.start();
        handover.add(server);
        store.onMemberStop(server::rejectNew);
        parts.started("HTTPS listener", () -> server.stop(DRAIN));
        return server;
    }

    private void writeKubeconfig(ServerCertificates certificates) {
        AdminKubeconfigFile.write(
                config.kubeconfig(),
                certificates.serverCaPem(),
                certificates.admin(),
                config.listener().url());
    }

    /** Starts the components that use the API: the kubelet, the leader's tasks and the add-ons. */
    private void startApiClients(
            ControlPlane plane, ServerCertificates certificates, Serving serving, @Nullable ServerNode node)
            throws InterruptedException {
        config.failOver().announce();
        config.failOver().hostSilence().ifPresent(limit -> reportOutages(certificates, serving, limit));
        var name = new OwnNodeName(config, serving.revocations().names(), certificates);
        @Nullable Kubelet kubelet = startVirtualIpsAndKubelet(node, name, certificates, serving);
        awaitBootstrap(serving.api());
        plane.startLeaderTasks(serving.api(), store.store(), serving.names()::reserved, leaderWork(serving));
        if (config.roles()
                .leaderRoles()
                .contains(LeaderRole.CONTROLLERS)) { // A first server without them gets no pod CIDR.
            awaitRunningPods(kubelet);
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

    private void reportOutages(ServerCertificates certificates, Serving serving, Duration hostSilence) {
        KubernetesClient client =
                client("outage-reporter", serving.api(), certificates.live(certificates.supervisor()));
        parts.started(
                        "outage reporter",
                        new OutageReporter(client, config.node().name(), serving.membership(), hostSilence))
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
            Consumer<Node> instance = confirmNode(certificates, serving);
            name.claim(this::rejectStopped);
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

    /**
     * Waits for the bootstrap objects without a timeout: if the other servers are down or the disk is full, this server must keep
     * running for the repair.
     */
    private void awaitBootstrap(ApiServer api) throws InterruptedException {
        if (!whileStoreServes(BOOTSTRAP_LIMIT, api::awaitBootstrap)) {
            LOG.atWarn().log("waiting for the datastore to accept writes; see earlier messages for the reason");
            while (!api.awaitBootstrap(STORE_CHECK)) {
                rejectStopped();
            }
        }
    }

    private ControlPlane.LeaderWork leaderWork(Serving serving) {
        Consumer<String> warning =
                new NodeWarnings(serving.events(), config.node().name()).withReason(UnreachableMembers.REASON);
        return new ControlPlane.LeaderWork(
                config.roles().leaderRoles(),
                (tasks, client, informers) -> tasks.started(
                        "datastore membership", serving.membership().lead(client, informers, warning, clock)),
                new PackagedComponents(config, clock)::lead);
    }

    /**
     * Waits until the node is ready to run pods. Returns early if a datastore migration is pending, because other servers cannot join
     * before the migration.
     */
    private void awaitRunningPods(@Nullable Kubelet kubelet) throws InterruptedException {
        if (kubelet != null
                && !whileStoreServes(
                        KUBELET_LIMIT, limit -> store.isMigrationPending() || kubelet.awaitRunningPods(limit))) {
            LOG.atWarn().addKeyValue("waited", KUBELET_LIMIT).log("the kubelet is not ready to run pods yet");
        }
    }

    private <T extends ServerComponent> T started(T part) {
        return parts.started(part.name(), part);
    }

    static KubernetesClient client(String program, ApiServer api, ReloadableKeyManager keys) {
        return Clients.inProcess(program, api, () -> keys.identity().chain());
    }

    private interface Waiting {
        boolean isOver(Duration limit) throws InterruptedException;
    }

    /**
     * Waits, and checks meanwhile that the datastore is still running. This check detects that the server was removed from the cluster
     * while it was down.
     *
     * @return false on timeout
     * @throws OperatorError if the datastore has stopped or a stop is requested
     */
    private boolean whileStoreServes(Duration limit, Waiting waiting) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (!waiting.isOver(STORE_CHECK)) {
            rejectStopped();
            if (System.nanoTime() > end) {
                return false;
            }
        }
        return true;
    }

    private void rejectStopped() {
        store.rejectStopped();
        stopCheck.run();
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
        temporaryListener.close();
        stopComponents();
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
