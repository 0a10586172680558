package io.kvorum.server;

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
import io.kvorum.helmcontroller.HelmChartController;
import io.kvorum.http.BindFailed;
import io.kvorum.http.Endpoint;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.http.Tls.ClientCertificates;
import io.kvorum.kubelet.Kubelet;
import io.kvorum.manifests.Addons;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.membership.UnreachableMembers;
import io.kvorum.metrics.MetricsApi;
import io.kvorum.model.OperatorError;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.network.proxy.ServiceRuleRepair;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.secretsencryption.SecretsEncryption;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.failover.OutageReporter;
import io.kvorum.server.health.HealthComponents;
import io.kvorum.server.health.ServerContext;
import io.kvorum.server.host.C2CompilerPriority;
import io.kvorum.server.host.ServerPorts;
import io.kvorum.server.node.ControlPlaneAddresses;
import io.kvorum.server.packaged.HelmControllerStartup;
import io.kvorum.server.packaged.PackagedComponents;
import io.kvorum.server.store.EmbeddedEtcd;
import io.kvorum.server.store.ExternalDatastore;
import io.kvorum.server.store.RemoteEtcd;
import io.kvorum.server.store.ServerFiles;
import io.kvorum.server.store.ServerStore;
import io.kvorum.snapshots.UpgradeSnapshot;
import io.kvorum.store.LeaderRole;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.NodeTunnels;
import io.kvorum.supervisor.ServerComponent;
import io.kvorum.supervisor.Supervisor;
import io.kvorum.volumes.History;
import io.kvorum.volumes.VolumeService;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running server, and the composition root of {@code server}. The code lists the components in startup order; {@link #close} stops
 * them in reverse. Started and stopped by one thread.
 */
public final class Server implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Server.class);
    private static final Duration BOOTSTRAP_LIMIT = Duration.ofMinutes(1);
    private static final Duration KUBELET_LIMIT = Duration.ofMinutes(2);
    private static final Duration STORE_CHECK = Duration.ofSeconds(1);
    /** Time for in-flight requests to finish when the server stops. */
    private static final Duration DRAIN = Duration.ofSeconds(5);

    private final ServerConfig config;
    private final TaskRegistry taskRegistry;
    private final InstantSource clock = InstantSource.system();
    private long startNanos;
    private ShutdownStack parts = new ShutdownStack();
    /** Null for embedded etcd. */
    private @Nullable SelectedDatastore datastore;

    private @Nullable ServerStore store;
    private @Nullable HttpsServer listener;
    private @Nullable VirtualIps virtualIps;
    /** Holds the API port while the server restarts in-process. */
    private @Nullable HttpsServer temporaryListener;
    /**
     * Opens when the server must stop during an in-process restart. Null during the first start, which a stop request cancels with an
     * interrupt instead.
     */
    private @Nullable CountDownLatch stopRequest;

    private Server(ServerConfig config, TaskRegistry taskRegistry) {
        this.config = config;
        this.taskRegistry = taskRegistry;
    }

    /**
     * Starts all components and returns when the node is ready to run pods.
     *
     * @throws OperatorError if startup fails; nothing is left running
     */
    public static Server start(ServerConfig config, TaskRegistry taskRegistry) {
        var server = new Server(config, taskRegistry);
        server.start(null);
        return server;
    }

    /** Starts the components, and once more if the etcd member turns out to be damaged, to replace it or report the remedy. */
    private void start(@Nullable MemberDamaged known) {
        try {
            startOnce(known);
        } catch (RuntimeException e) {
            Optional<MemberDamaged> found = MemberDamaged.in(e).or(this::storeDamage);
            if (known != null || found.isEmpty()) {
                throw e;
            }
            startOnce(found.get());
        }
    }

    private Optional<MemberDamaged> storeDamage() {
        return store == null ? Optional.empty() : store.damage();
    }

    private void startOnce(@Nullable MemberDamaged damage) {
        parts = new ShutdownStack();
        listener = null;
        startNanos = System.nanoTime();
        try {
            startParts(damage);
        } catch (BindFailed e) {
            close();
            throw new OperatorError(String.valueOf(e.getMessage()), e);
        } catch (InterruptedException e) {
            close();
            Thread.currentThread().interrupt();
            throw new OperatorError("interrupted while starting", e);
        } catch (StoreException.Stopped e) {
            try {
                // Reports the cause with its remedy, for example that this server was removed while it was off.
                serverStore().rejectStopped();
            } finally {
                closeUninterrupted();
            }
            throw e;
        } catch (RuntimeException e) {
            closeUninterrupted();
            throw e;
        }
    }

    /** Clears the interrupt flag while closing, because components wait for their threads to exit. */
    private void closeUninterrupted() {
        boolean wasInterrupted = Thread.interrupted();
        close();
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void startParts(@Nullable MemberDamaged damage) throws InterruptedException {
        C2CompilerPriority.giveWay();
        parts.started("data directory lock", DataDirectoryLock.take(config.dataDir()));
        var storageVersion = new StorageVersion(config.serverDirectory());
        storageVersion.rejectNewer();
        RestoreDirectories directories = completeInterruptedChanges();
        var guard =
                new StoreGuard(config.datastoreSettings(), config.snapshots().directory(), clock);
        guard.checkSqlite();
        boolean isUpgrade =
                !storageVersion.isOfThisRelease() && SelectedDatastore.hasLocalData(config.datastoreSettings());
        if (temporaryListener == null) {
            ServerPorts.rejectTaken(config.listener());
        }
        if (config.runsAgent()) {
            ServiceRuleRepair.run(ControlPlaneAddresses.of(config));
        }
        ServerStore store = selectStore(damage);
        this.store = store;
        @Nullable ServerNode node = config.runsAgent() ? new ServerNode(config, parts, taskRegistry, clock) : null;
        ServerFiles files = store.prepare();
        logProgress("loaded keys and certificates");
        @Nullable
        ControlPlane plane = config.roles().isWitness()
                ? null
                : new ControlPlane(config.controlPlane(), files.certificates(), parts, taskRegistry, clock);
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
        if (plane == null) {
            new Witness(config, parts, taskRegistry, clock)
                    .start(
                            (EmbeddedStore) store.store(),
                            files,
                            membership,
                            (keys, endpoint) -> listen(files.certificates(), keys, endpoint));
        } else {
            startControlPlane(plane, files, membership, node);
        }
        // Closed first, so that leadership moves before the other components stop.
        parts.started("lead", store::handOverLeadership);
        logProgress("the server is ready");
    }

    private ServerStore selectStore(@Nullable MemberDamaged damage) {
        if (config.roles().usesRemoteEtcd()) {
            return new RemoteEtcd(config, parts, clock);
        }
        datastore = SelectedDatastore.of(config.datastoreSettings()).orElse(null);
        return datastore == null
                ? new EmbeddedEtcd(config, parts, clock, damage, this::rejectStopRequest)
                : new ExternalDatastore(config, datastore, parts, clock);
    }

    private void startControlPlane(
            ControlPlane plane, ServerFiles files, ClusterMembership membership, @Nullable ServerNode node)
            throws InterruptedException {
        Serving serving = serve(plane, files, membership);
        logProgress("the API server is listening");
        config.failOver().announce();
        config.failOver().hostSilence().ifPresent(limit -> reportOutages(files.certificates(), serving, limit));
        @Nullable Kubelet kubelet = startVirtualIpsAndKubelet(node, files.certificates(), serving);
        awaitBootstrap(serving.api());
        plane.startLeaderTasks(serving.api(), serverStore().store(), serving.names()::reserved, leaderWork(serving));
        if (config.roles()
                .leaderRoles()
                .contains(LeaderRole.CONTROLLERS)) { // A first server without them gets no pod CIDR.
            awaitRunningPods(kubelet);
        }
        if (node != null) {
            node.registerNodePassword(files.certificates(), serving);
        }
        serving.snapshots().start();
        serving.backups().all().forEach(component -> started(component).start());
        if (config.roles().servesApi()) {
            startAddons(files.certificates(), serving);
        }
        serveMetrics(files.certificates(), serving.api());
    }

    private Serving serve(ControlPlane plane, ServerFiles files, ClusterMembership membership) {
        Store store = serverStore().store();
        ServerCertificates certificates = files.certificates();
        started(membership);
        var token = new TokenRotation(config.serverDirectory(), store, membership::otherServers, files.token());
        SecretsEncryption secrets = started(SecretsEncryption.start(
                files.secretsKeys(),
                store,
                token::password,
                membership::fullServers,
                files.member().id().toString(),
                config.node().name(),
                clock));
        @Nullable NodeTunnels tunnels = config.cluster().isTunnelled() ? new NodeTunnels(new SecureRandom()) : null;
        ApiServer api = plane.startApi(
                store,
                membership,
                tunnels == null ? KubeletTunnels.none() : tunnels::listener,
                secrets.seal(),
                secrets::hasEarlierRelease);
        EventRecorder events = startEvents(certificates, api);
        var cluster = new ClusterApi(api, certificates.supervisor());
        ServerComponent snapshots = started(serverStore().snapshots(token::password, cluster, plane.metrics()));
        var nameRecords = new ServerNameRecords(
                store,
                cluster,
                files.member().id().toString(),
                () -> membership.servers().stream()
                        .map(server -> server.id().toString())
                        .toList());
        Certificates certificateManager = started(new Certificates(
                config.certificates(),
                new Certificates.Environment(certificates, store, nameRecords, plane.metrics(), clock),
                files.names(),
                token,
                new NodeWarnings(events, config.node().name())
                        .certificateListener(() -> writeKubeconfig(certificates), clock)));
        BackupStartup.Components backups = new BackupStartup(config, certificates, serverStore(), clock)
                .create(api, membership, snapshots, token::password, plane.metrics());
        long clusterId = store instanceof EmbeddedStore ? files.member().clusterId() : 0;
        var volumes = new VolumeService(
                cluster,
                api::summaries,
                () -> new History(clusterId, store.status().revision().value()),
                plane.metrics(),
                clock);
        List<ServerComponent> health = HealthComponents.create(
                new ServerContext(
                        config,
                        certificates,
                        serverStore(),
                        membership,
                        api,
                        events,
                        snapshots,
                        backups.backups(),
                        volumes,
                        plane.metrics(),
                        taskRegistry,
                        clock),
                datastore);
        health.forEach(this::started);
        NodeRevocations revocations =
                started(new NodeRevocations(store, membership, cluster, api.revokedNodes(), api::secretsReadableBy));
        List<ServerComponent> routed =
                new ArrayList<>(List.of(membership, secrets, snapshots, certificateManager, revocations, volumes));
        routed.addAll(health);
        routed.addAll(backups.all());
        Supervisor supervisor = new SupervisorFactory(config, certificates, clock)
                .of(token::password, api, certificateManager, tunnels, routed);
        HttpsServer https = listen(
                certificates, certificateManager.servingKeys(), revocations.guard(supervisor.auditedBy(api::audited)));
        revocations.enforceOn(https);
        plane.exportMetricsOf(https);
        if (tunnels != null) {
            parts.started("node tunnels", tunnels);
        }
        writeKubeconfig(certificates);
        certificateManager.start();
        membership.start();
        health.forEach(ServerComponent::start);
        return new Serving(api, events, membership, snapshots, certificateManager, revocations, backups, volumes);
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
            @Nullable ServerNode node, ServerCertificates certificates, Serving serving) throws InterruptedException {
        if (VirtualIps.areConfigured(config)) {
            virtualIps = parts.started(
                    "virtual IPs", new VirtualIps(config, serverStore().store(), certificates, serving));
        }
        @Nullable Kubelet kubelet = node == null ? null : node.startKubelet(certificates, serving);
        if (virtualIps != null && kubelet != null) {
            virtualIps.followProxyOf(kubelet);
        }
        return kubelet;
    }

    private ServerStore serverStore() {
        return Objects.requireNonNull(store);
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

    /**
     * Waits until the node is ready to run pods. Returns early if a datastore migration is pending, because other servers cannot join
     * before the migration.
     */
    private void awaitRunningPods(@Nullable Kubelet kubelet) throws InterruptedException {
        if (kubelet != null
                && !whileStoreServes(
                        KUBELET_LIMIT,
                        limit -> serverStore().isMigrationPending() || kubelet.awaitRunningPods(limit))) {
            LOG.atWarn().addKeyValue("waited", KUBELET_LIMIT).log("the kubelet is not ready to run pods yet");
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

    private void serveMetrics(ServerCertificates certificates, ApiServer api) {
        if (!config.disabled().contains(MetricsApi.NAME)) {
            KubernetesClient client = parts.started(
                    MetricsApi.NAME, client(MetricsApi.NAME, api, certificates.live(certificates.supervisor())));
            api.serveToo(MetricsApi.GROUP, MetricsApi.VERSION, new MetricsApi(client, clock));
        }
    }

    private void startAddons(ServerCertificates certificates, Serving serving) {
        Set<String> disabled = new TreeSet<>(config.disabled());
        // a manifest with this name installs a replacement for the Helm controller
        disabled.remove(HelmChartController.NAME);
        started(new Addons(
                        config.serverDirectory().resolve("manifests"),
                        disabled,
                        new HelmControllerStartup(config).definitions(),
                        new ClusterApi(serving.api(), certificates.supervisor()),
                        serving.events(),
                        clock))
                .start();
    }

    private <T extends ServerComponent> T started(T part) {
        return parts.started(part.name(), part);
    }

    /** Completes an interrupted restore or CA rotation. */
    private RestoreDirectories completeInterruptedChanges() {
        var directories = new RestoreDirectories(config.serverDirectory(), config.agentDirectory());
        directories.finish(clock.instant());
        StagedCaRotation.takeOver(config.serverDirectory(), config.agentDirectory(), clock.instant());
        return directories;
    }

    private EventRecorder startEvents(ServerCertificates certificates, ApiServer api) {
        KubernetesClient client = parts.started(
                "events' client", client("k3s-supervisor", api, certificates.live(certificates.supervisor())));
        return parts.started(
                "events",
                new EventRecorder(
                        new ObjectApi(client), "k3s-supervisor", config.node().name(), clock));
    }

    private void writeKubeconfig(ServerCertificates certificates) {
        AdminKubeconfigFile.write(
                config.kubeconfig(),
                certificates.serverCaPem(),
                certificates.admin(),
                config.listener().url());
    }

    private HttpsServer listen(ServerCertificates certificates, ReloadableKeyManager keys, Endpoint endpoint) {
        closeTemporaryListener();
        var server = new HttpsServer(
                HttpConfig.listeningOn(ServerPorts.listen(config.listener())),
                new Tls(
                        keys,
                        Trust.in(certificates.clientAuthorities()),
                        ClientCertificates.WANTED,
                        config.controlPlane().apiTls()),
                endpoint);
        server.start();
        listener = server;
        serverStore().onMemberStop(server::rejectNew);
        parts.started("HTTPS listener", () -> server.stop(DRAIN));
        return server;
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
        serverStore().rejectStopped();
        rejectStopRequest();
    }

    private void rejectStopRequest() {
        if (stopRequest != null && stopRequest.getCount() == 0) {
            throw new OperatorError("received a stop request during startup");
        }
    }

    private void logProgress(String what) {
        LOG.atInfo()
                .addKeyValue("afterMillis", (System.nanoTime() - startNanos) / 1_000_000)
                .log(what);
    }

    /**
     * Blocks until a stop is requested. Restarts the server in-process when it must migrate to embedded etcd or replace its member.
     *
     * @throws OperatorError if the server can no longer serve, for example after its removal from the cluster
     */
    public void awaitStop(CountDownLatch asked) throws InterruptedException {
        while (!asked.await(STORE_CHECK.toMillis(), TimeUnit.MILLISECONDS)) {
            try {
                serverStore().rejectStopped();
            } catch (OperatorError e) {
                MemberDamaged damage = storeDamage().orElseThrow(() -> e);
                LOG.atWarn()
                        .addKeyValue("reason", damage.getMessage())
                        .log("restarting because the etcd data is damaged");
                close();
                restart(asked, damage);
            }
            if (serverStore().isMigrationPending()) {
                LOG.atInfo().log("restarting to migrate to embedded etcd, as requested by a client or another server");
                Objects.requireNonNull(listener).rejectNew();
                temporaryListener = UnavailableApi.open(config);
                restart(asked, null);
            }
        }
    }

    /** Restarts all components within this process. Containers keep running. */
    private void restart(CountDownLatch asked, @Nullable MemberDamaged damage) {
        parts.close();
        stopRequest = asked;
        try {
            start(damage);
        } catch (OperatorError e) {
            if (asked.getCount() > 0) {
                throw e;
            }
            LOG.atInfo().addKeyValue("reason", e.getMessage()).log("the server was stopped during its restart");
        }
    }

    private void closeTemporaryListener() {
        if (temporaryListener != null) {
            temporaryListener.stop(Duration.ZERO);
            temporaryListener = null;
        }
    }

    /** Stops the server. First moves the virtual IPs and rejects new connections, so that clients fail over. In-flight requests may finish. */
    @Override
    public void close() {
        if (virtualIps != null) {
            virtualIps.handOver();
        }
        if (listener != null) {
            listener.rejectNew();
        }
        closeTemporaryListener();
        parts.close();
    }
}
