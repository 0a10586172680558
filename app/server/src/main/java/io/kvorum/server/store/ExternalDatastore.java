package io.kvorum.server.store;

import io.kvorum.certificates.SharedBootstrapData;
import io.kvorum.controlplane.ControlPlaneSettings;
import io.kvorum.controlplane.EtcdApiStartup;
import io.kvorum.datastore.DatastoreMarkerFile;
import io.kvorum.datastore.LastSeenChangeFile;
import io.kvorum.datastore.MigrationGuard;
import io.kvorum.datastore.MigrationRequest;
import io.kvorum.datastore.PortProbe;
import io.kvorum.datastore.SelectedDatastore;
import io.kvorum.datastore.StoreGuard;
import io.kvorum.etcdserver.EtcdShim;
import io.kvorum.etcdserver.backend.EtcdServerConfig;
import io.kvorum.files.Directories;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.membership.DatastoreMembership;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.model.OperatorError;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.linux.DiskSpace;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.host.ServerPorts;
import io.kvorum.snapshot.DatabaseContent;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.snapshots.Snapshots;
import io.kvorum.snapshots.UnsupportedSnapshots;
import io.kvorum.sql.SqlStore;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.ServerComponent;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A datastore other than embedded etcd: SQLite, a database server or an external etcd. Servers with the same endpoint and token form one
 * cluster.
 */
public final class ExternalDatastore implements ServerStore {
    private static final Logger LOG = LoggerFactory.getLogger(ExternalDatastore.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final ServerConfig config;
    private final SelectedDatastore datastore;
    private final ShutdownStack parts;
    private final InstantSource clock;
    private final MigrationRequest changeOver;
    private final StoreGuard guard;
    private @Nullable Store store;
    /** The etcd API's addresses if another process was using one of them at startup; otherwise empty. Written before requests arrive. */
    private volatile List<InetSocketAddress> missingPorts = List.of();

    private volatile String toldObstacle = "";

    /** @param parts collects the started components */
    public ExternalDatastore(
            ServerConfig config,
            SelectedDatastore datastore,
            StoreGuard guard,
            ShutdownStack parts,
            InstantSource clock) {
        this.config = config;
        this.datastore = datastore;
        this.parts = parts;
        this.clock = clock;
        this.guard = guard;
        this.changeOver = new MigrationRequest(config.serverDirectory());
    }

    @Override
    public ServerFiles prepare() throws InterruptedException {
        if (!datastore.isShared()) {
            config.controlPlane().rejectUnfitEtcdArguments();
        }
        deleteScratch();
        Store opened =
                parts.started("store", whenItAnswers(() -> datastore.opening().open(clock)));
        store = opened;
        whenItAnswers(() -> verified(opened));
        if (opened instanceof SqlStore database) {
            var note =
                    new LastSeenChangeFile(NodeFile.NEWEST_CHANGE.inServer(config.serverDirectory()), database, clock);
            whenItAnswers(() -> {
                note.confirm();
                return note;
            });
            parts.started("last seen change file", note.start());
        }
        // K3s treats any file in db/etcd as a sign of embedded etcd.
        MemberIdentity self = MemberIdentity.ensure(
                NodeFile.SERVER_STATE.inServer(config.serverDirectory()),
                config.node().name(),
                null);
        var shared = new SharedBootstrapData(opened, config.serverDirectory(), config.agentDirectory());
        ServerFiles files = whenItAnswers(() -> files(shared, self));
        new DatastoreMarkerFile(config.serverDirectory()).write(datastore);
        return files;
    }

    private Store verified(Store opened) {
        if (datastore.isShared()) {
            new MigrationGuard(opened, config.datastoreSettings()).rejectIfMigrated();
        }
        if (!new SharedBootstrapData(opened, config.serverDirectory(), config.agentDirectory()).exists()) {
            new DatastoreMarkerFile(config.serverDirectory()).rejectEmpty(datastore);
            guard.rejectEmptySqlite(datastore);
        }
        return opened;
    }

    private ServerFiles files(SharedBootstrapData shared, MemberIdentity self) {
        String token = config.tokens().token();
        boolean isNew = !shared.take(token, clock.instant());
        ServerFiles files = ServerFiles.ensure(config, self, isNew, clock);
        files.certificates().awaitServiceAccountKeys(); // the other servers also need the service account key
        if (isNew && !shared.put(files.token().password())) {
            shared.take(token, clock.instant());
            return ServerFiles.ensure(config, self, false, clock);
        }
        return files;
    }

    private <T> T whenItAnswers(Supplier<T> attempt) throws InterruptedException {
        var deadline = new DatastoreDeadline(datastore.name(), System::nanoTime);
        String told = "";
        while (true) {
            try {
                return attempt.get();
            } catch (StoreException e) {
                rejectStopped();
                String reason = String.valueOf(e.getMessage());
                if (store == null && e instanceof StoreException.Occupied) {
                    deadline.schemaLocked(reason);
                } else {
                    deadline.unavailable(reason);
                }
                if (!reason.equals(told)) {
                    LOG.atWarn()
                            .addKeyValue("datastore", datastore.name())
                            .addKeyValue("reason", reason)
                            .log("the datastore is not available yet, retrying");
                    told = reason;
                }
                Thread.sleep(PAUSE);
            }
        }
    }

    @Override
    public ClusterMembership open(ServerFiles files) {
        if (datastore.isShared()) {
            return new DatastoreMembership(
                    store(), files.member(), config.listener().port(), null);
        }
        ServerPorts.rejectForeign(config.node().address());
        startEtcdShim(files);
        return new DatastoreMembership(
                store(),
                files.member(),
                config.listener().port(),
                new DatastoreMembership.SoleServer(config.node().address(), this::letOthersJoin));
    }

    /** Requests the migration from SQLite to embedded etcd, and returns the message for a joining server, which keeps retrying. */
    String letOthersJoin() {
        return changeOver()
                .map(
                        "other servers cannot join because this server cannot migrate from SQLite to embedded etcd: "
                                ::concat)
                .orElse(
                        "this server is migrating from SQLite to embedded etcd so that other servers can join; retry shortly");
    }

    /**
     * Requests a migration to embedded etcd, if one is possible.
     *
     * @return the reason why a migration is not possible; empty if the migration was requested
     */
    private synchronized Optional<String> changeOver() {
        Optional<String> obstacle = changeOver.isOrdered() ? Optional.empty() : obstacle();
        String reason = obstacle.orElse("");
        if (reason.isEmpty()) {
            changeOver.order();
        } else if (!reason.equals(toldObstacle)) {
            LOG.atWarn()
                    .addKeyValue("reason", reason)
                    .log("cannot migrate to embedded etcd as requested by another server or a client");
        }
        toldObstacle = reason;
        return obstacle;
    }

    private Optional<String> obstacle() {
        var peer = new InetSocketAddress(config.node().address(), ControlPlaneSettings.PEER_PORT);
        return Stream.concat(Stream.of(peer), missingPorts.stream())
                .flatMap(address -> PortProbe.obstacle(address).stream())
                .findFirst()
                .or(() -> changeOver.obstacle(clock.instant(), freeBytes(), sizeBytes()));
    }

    /**
     * Starts the etcd API. If that fails, the server continues without the etcd API, because another process may have been using the
     * port since before this server offered that API.
     */
    private void startEtcdShim(ServerFiles files) {
        EtcdServerConfig served = EtcdApiStartup.config(
                config.controlPlane(),
                config.listener().exposesStoreMetrics(),
                files.certificates(),
                files.names(),
                files.member());
        EtcdApiStartup.reportUnserved(config.controlPlane(), served, parts);
        var source = new EtcdShim.Source(
                store(), files.member().id(), this::sizeBytes, this::content, quota((SqlStore) store()));
        var shim = new EtcdShim(served, source, this::changeOver);
        try {
            shim.start();
            parts.started("etcd API", shim);
        } catch (UncheckedIOException e) {
            missingPorts = Stream.concat(served.listen().stream(), served.healthListen().stream())
                    .toList();
            LOG.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to start the etcd API, continuing without it");
        }
    }

    private EtcdShim.Quota quota(SqlStore database) {
        return new EtcdShim.Quota(
                config.controlPlane().quotaBytes().orElse(0), database::isAlarmOn, database::endAlarm);
    }

    private long freeBytes() {
        Path directory = NodeFile.DB.inServer(config.serverDirectory());
        try {
            return DiskSpace.freeBytes(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the free space of " + directory, e);
        }
    }

    private long sizeBytes() {
        return ((SqlStore) store()).databaseStatus().sizeBytes();
    }

    /** Returns the directory for incomplete snapshots, which is deleted at startup. */
    private Path scratch() {
        return config.serverDirectory().resolve("db/server/scratch");
    }

    private void deleteScratch() {
        try {
            Directories.delete(scratch());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + scratch(), e);
        }
    }

    @Override
    public PointInTimeContent content() {
        try {
            Directories.createPrivate(scratch());
            return DatabaseContent.held(
                    store(), sizeBytes(), scratch(), store() instanceof SqlStore sql ? sql.holdCompaction() : () -> {});
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a directory for the snapshot", e);
        }
    }

    @Override
    public Store store() {
        return Objects.requireNonNull(store);
    }

    @Override
    public boolean isMigrationPending() {
        return !datastore.isShared() && changeOver.isOrdered();
    }

    /**
     * Throws if the datastore has stopped, for example after a failed sync, because it then needs a restart. An unreachable datastore
     * recovers without a restart.
     */
    @Override
    public void rejectStopped() {
        if (store != null) {
            try {
                store.rejectIfStopped();
            } catch (StoreException.Stopped e) {
                String reason = String.valueOf(e.getMessage());
                throw datastore.file() != null && e.isDamaged()
                        ? guard.refusal(datastore.file() + ": " + reason)
                        : new OperatorError(reason, e);
            }
        }
    }

    @Override
    public ServerComponent snapshots(Supplier<String> password, ClusterApi api, PrometheusRegistry metrics) {
        if (store() instanceof SqlStore database) {
            DatastoreMetrics.register(database, metrics);
            if (!datastore.isShared()) {
                DefragmentationMetrics.register(database.shrinker(), metrics);
                return new Snapshots(config.snapshots(), config.node().name(), password, this::content, api, metrics);
            }
        }
        return new UnsupportedSnapshots(datastore.backup());
    }
}
