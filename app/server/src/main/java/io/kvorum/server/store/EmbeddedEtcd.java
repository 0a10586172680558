package io.kvorum.server.store;

import io.kvorum.client.objects.NodeState;
import io.kvorum.controlplane.EmbeddedStoreStartup;
import io.kvorum.controlplane.EtcdApiStartup;
import io.kvorum.datastore.DatastoreMigration;
import io.kvorum.datastore.PortProbe;
import io.kvorum.datastore.RestoreDirectories;
import io.kvorum.datastore.StoreGuard;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.etcdserver.backend.EtcdServerConfig;
import io.kvorum.jraft.JRaftLog;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.membership.EtcdMembership;
import io.kvorum.membership.KnownServersFile;
import io.kvorum.membership.LeaderHandover;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.membership.ServerJoin;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.membership.succession.Departure;
import io.kvorum.model.OperatorError;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.raft.InstanceState;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.host.HostRecord;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.snapshot.StoreContent;
import io.kvorum.snapshots.Snapshots;
import io.kvorum.snapshots.restore.RestoredNodes;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.ServerComponent;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Embedded etcd: the in-process datastore that every server is a member of, with the etcd API. */
public final class EmbeddedEtcd implements ServerStore {
    private static final Duration LEADER_LIMIT = Duration.ofSeconds(10);
    /** Enough to hear from a running leader. A server that boots alone must not keep its pods waiting. */
    private static final Duration RETURN_LEADER_LIMIT = Duration.ofSeconds(2);

    private static final Duration RESTORED_LEADER_LIMIT = Duration.ofMinutes(1);
    private static final Duration FIRST_ENTRY_LIMIT = Duration.ofMinutes(5);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
    private static final Duration DEFRAGMENTATION_LIMIT = Duration.ofMinutes(10);

    private final ServerConfig config;
    private final ShutdownStack parts;
    private final InstantSource clock;
    private final StoreGuard guard;
    private final StartAttempt attempt;
    private final HostRecord host;
    private StoreOrigin origin = StoreOrigin.DISK;
    private BooleanSupplier holdsVersion = () -> false;
    private @Nullable ServerJoin join;
    private @Nullable EmbeddedStore store;
    private @Nullable JRaftLog startedLog;
    private volatile long clusterId;
    private volatile boolean isSuperseded;
    private @Nullable LeaderHandover handover;

    /** @param parts collects the started components */
    public EmbeddedEtcd(
            ServerConfig config,
            StoreGuard guard,
            ShutdownStack parts,
            InstantSource clock,
            StartAttempt attempt,
            HostRecord host) {
        this.host = host;
        this.guard = guard;
        this.attempt = attempt;
        this.config = config;
        this.parts = parts;
        this.clock = clock;
    }

    /** Keeps the cluster version from rising while this server may still roll back. */
    public EmbeddedEtcd holdingVersionWhile(BooleanSupplier condition) {
        holdsVersion = condition;
        return this;
    }

    private Path directory() {
        return StoreOrigin.storeDirectory(config.serverDirectory());
    }

    @Override
    public ServerFiles prepare() throws InterruptedException {
        new DatastoreMigration(
                        config.datastoreSettings(),
                        clock,
                        new RestoreDirectories(config.serverDirectory(), config.agentDirectory()))
                .run();
        MemberRecovery.Start start = new MemberRecovery(config, guard, attempt.stopCheck()).prepare(attempt.damage());
        origin = start.origin();
        join = start.join();
        MemberIdentity member =
                MemberIdentity.ensure(directory(), config.node().name(), join == null ? null : join.clusterId());
        host.rejectKnownCopy(member.id().toString());
        return ServerFiles.ensure(config, member, origin == StoreOrigin.NOTHING, clock);
    }

    @Override
    public ClusterMembership open(ServerFiles files) throws InterruptedException {
        // Check first: a member that starts and is then stopped again logs errors.
        PortProbe.requireFree(config.controlPlane().peer());
        JRaftLog log = EmbeddedStoreStartup.log(
                config.controlPlane(), files.certificates(), files.names(), files.member(), origin);
        if (join != null) {
            join.addedAt(files.member().id()).ifPresent(log::resumeJoin);
        } else if (origin == StoreOrigin.DISK && host.hasMoved()) {
            log.requireConfirmation();
        }
        EmbeddedStoreStartup.Opened opened =
                EmbeddedStoreStartup.start(config.controlPlane(), log, parts, holdsVersion, clock);
        handover = new LeaderHandover(opened.store(), log);
        if (config.roles().isWitness()) {
            parts.started("leader handover", handover.startOnWitness());
        }
        store = opened.store();
        startedLog = log;
        // An interrupted reset may have updated only the log.
        MemberIdentity member = files.member().movedTo(opened.log().clusterId(), directory());
        clusterId = member.clusterId();
        String address = config.node().address();
        SuccessionStartup succession = new SuccessionStartup(config, parts, store(), member, () -> isSuperseded = true);
        succession.discover(files, opened.log());
        if (join != null) {
            join.takeIn(
                    config.node().name(),
                    member,
                    EtcdApiStartup.peerUrl(address),
                    config.roles().isWitness() ? List.of() : List.of(EtcdApiStartup.clientUrl(address)),
                    opened.log().join());
        }
        if (origin == StoreOrigin.NOTHING) {
            awaitFirstEntry();
        }
        awaitLeader();
        markRestoredNodes(succession);
        Departure.clear(config.serverDirectory());
        List<Route> routes = succession.start();
        KnownServersFile.saveIfPossible(
                config.serverDirectory(), store(), member, config.listener().port());
        store().spaceMaintenance().start(config.isAutoDefragEnabled());
        serveClients(files, member);
        return new EtcdMembership(
                        config.serverDirectory(),
                        store(),
                        member,
                        config.listener().port(),
                        config.roles().servesApi())
                .replacing(config.site().replacement())
                .serving(routes);
    }

    /** A witness publishes no client URL, by which the other members recognize it. */
    private void serveClients(ServerFiles files, MemberIdentity member) {
        if (config.roles().isWitness()) {
            List<String> peerUrls = List.of(EtcdApiStartup.peerUrl(config.node().address()));
            parts.started(
                    "member description",
                    BackgroundTask.named("witness-description")
                            .untilSuccess()
                            .expecting(StoreException.class)
                            .uninterruptible()
                            .start(() -> store().members().describeSelf(member.name(), peerUrls, List.of())));
            return;
        }
        EtcdServerConfig served = EtcdApiStartup.config(
                config.controlPlane(),
                config.listener().exposesStoreMetrics(),
                files.certificates(),
                files.names(),
                member);
        EtcdApiStartup.reportUnserved(config.controlPlane(), served, parts);
        parts.started("etcd API", EtcdApiStartup.start(served, store()));
    }

    /** Waits until the membership of a new cluster is durable, because later starts read it from the log. */
    private void awaitFirstEntry() throws InterruptedException {
        long deadline = System.nanoTime() + FIRST_ENTRY_LIMIT.toNanos();
        while (true) {
            try {
                if (EmbeddedStoreStartup.awaitLeader(store(), LEADER_LIMIT)) {
                    store().readBarrier();
                    return;
                }
            } catch (StoreException e) {
                Thread.sleep(RETRY_PAUSE);
            }
            rejectStopped();
            if (System.nanoTime() - deadline > 0) {
                throw new OperatorError("failed to create the cluster in %s within %d s; check the disk"
                        .formatted(directory(), FIRST_ENTRY_LIMIT.toSeconds()));
            }
        }
    }

    /** Waits for a leader. If the other servers are still down, this server serves reads from its local data until they return. */
    private void awaitLeader() throws InterruptedException {
        boolean isReturning = origin == StoreOrigin.DISK
                && StoreOrigin.hasVoted(config.serverDirectory())
                && store().members().all().size() > 1;
        if (EmbeddedStoreStartup.awaitLeader(store(), isReturning ? RETURN_LEADER_LIMIT : LEADER_LIMIT)) {
            StoreOrigin.markVoted(directory());
        }
    }

    private void markRestoredNodes(SuccessionStartup succession) throws InterruptedException {
        var nodes = new RestoredNodes(directory());
        // With other members, the cluster has run since the restore, and the conditions are current.
        if (!nodes.isPending()
                || origin != StoreOrigin.DISK
                || store().members().all().size() > 1) {
            nodes.cancel();
        } else if (EmbeddedStoreStartup.awaitLeader(store(), RESTORED_LEADER_LIMIT)) {
            succession.beginGeneration();
            nodes.mark(store(), config.runsAgent() ? config.node().name() : null, NodeState.RESTORED, clock.instant());
        }
    }

    @Override
    public void awaitConfirmation() throws InterruptedException {
        JRaftLog log = Objects.requireNonNull(startedLog);
        if (log.instanceState() == InstanceState.UNCONFIRMED) {
            host.logWait();
        }
        while (log.instanceState() != InstanceState.ACCEPTED) {
            rejectStopped();
            attempt.stopCheck().run();
            Thread.sleep(RETRY_PAUSE);
        }
    }

    @Override
    public EmbeddedStore store() {
        return Objects.requireNonNull(store);
    }

    /**
     * Returns the content for a snapshot. Waits for a running defragmentation to finish, because a scheduled snapshot is not retried.
     * Each attempt waits up to the request timeout.
     */
    @Override
    public PointInTimeContent content() {
        long deadline = System.nanoTime() + DEFRAGMENTATION_LIMIT.toNanos();
        while (true) {
            try {
                return StoreContent.of(store());
            } catch (StoreException.Occupied e) {
                if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void handOverLeadership() {
        if (store != null && !store.isDamaged()) { // a damaged member has closed its log
            if (!handOverToServer()) {
                store.handOverLeadership();
            }
        }
    }

    /** A witness might return the leadership to this server. */
    private boolean handOverToServer() {
        try {
            return handover != null
                    && store().leadership().isSelf()
                    && store().members().all().stream().anyMatch(ClusterMember::isWitness)
                    && handover.attempt();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void onMemberStop(Runnable action) {
        store().onStop(action);
    }

    @Override
    public boolean isSuperseded() {
        return isSuperseded;
    }

    @Override
    public Optional<MemberDamaged> damage() {
        return store == null ? Optional.empty() : store.damage();
    }

    @Override
    public void rejectStopped() {
        damage().ifPresent(found -> {
            throw new OperatorError("the datastore has stopped: " + found.getMessage(), found);
        });
        if (startedLog != null && startedLog.instanceState() == InstanceState.DUPLICATE) {
            throw host.markCopy(startedLog.self().toString());
        }
        EmbeddedStoreStartup.rejectStopped(config.controlPlane(), store());
    }

    @Override
    public ServerComponent snapshots(Supplier<String> password, ClusterApi api, PrometheusRegistry metrics) {
        DefragmentationMetrics.register(store().spaceMaintenance().defragmenter(), metrics);
        return new Snapshots(config.snapshots(), config.node().name(), password, this::content, api, metrics);
    }

    /** Call it after the store has opened. */
    public long clusterId() {
        return clusterId;
    }
}
