package io.kvorum.server.store;

import io.kvorum.controlplane.EmbeddedStoreStartup;
import io.kvorum.datastore.EtcdDirectory;
import io.kvorum.datastore.StoreGuard;
import io.kvorum.membership.JoinSettings;
import io.kvorum.membership.PeerProbe;
import io.kvorum.membership.ServerJoin;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.membership.succession.Departure;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.history.NodeHistory;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.secretsencryption.ProviderJoinCheck;
import io.kvorum.server.config.ServerConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how this server's etcd member starts, and replaces one whose data is missing or damaged. The replacement always has a new ID,
 * because the old member may have voted in the current term. Used by the starting thread.
 */
final class MemberRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(MemberRecovery.class);
    /** The time to wait for servers that boot later. The service manager then starts this server again. */
    private static final Duration PEER_LIMIT = Duration.ofMinutes(5);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** @param join null unless the origin is the cluster */
    record Start(StoreOrigin origin, @Nullable ServerJoin join) {}

    private final ServerConfig config;
    private final Path server;
    private final StoreGuard guard;
    private final EtcdDirectory directory;
    private final Runnable stopCheck;

    /** @param stopCheck runs between attempts to reach the other servers, and throws to end the wait */
    MemberRecovery(ServerConfig config, StoreGuard guard, Runnable stopCheck) {
        this.config = config;
        this.server = config.serverDirectory();
        this.guard = guard;
        this.directory = new EtcdDirectory(server);
        this.stopCheck = stopCheck;
    }

    /**
     * @param damage the damage that ended the previous attempt; null for none
     * @throws OperatorError if the data is lost and no other servers can replace it; no file has changed
     */
    Start prepare(@Nullable MemberDamaged damage) throws InterruptedException {
        NodeHistory history = config.readHistory(); // A migration may just have replaced the datastore.
        Optional<Departure> departure =
                Departure.read(server).filter(known -> known.isOfMemberIn(server) && directory.hasData());
        boolean isUsable = damage == null && history.data().hasRaftLog() && departure.isEmpty();
        if (guard.isNewClusterAllowed() && !(isUsable && StoreOrigin.hasVoted(server))) {
            guard.leaveCluster();
            return new Start(StoreOrigin.NOTHING, null);
        }
        if (departure.filter(known -> known.cause() == Departure.Cause.REMOVED).isPresent()
                && config.site().expectedServers() == 0) {
            throw EmbeddedStoreStartup.removed(config.controlPlane());
        }
        if (!isUsable) {
            if (history.hasServed() && departure.isPresent()) {
                return rejoinAfter(departure.get());
            }
            if (history.hasServed()) {
                return rejoin(damage == null ? guard.missingData(history) : String.valueOf(damage.getMessage()));
            }
            guard.setAsideDamagedMember(); // left by an interrupted first start or join
        }
        return switch (StoreOrigin.of(server, config.cluster().joins())) {
            case CLUSTER -> new Start(StoreOrigin.CLUSTER, prepareJoin(config.joinSettings()));
            // The log of an interrupted first start may lack the entry that makes this server a member.
            case DISK -> new Start(history.hasServed() ? StoreOrigin.DISK : StoreOrigin.NOTHING, null);
            case NOTHING -> new Start(StoreOrigin.NOTHING, null);
        };
    }

    private Start rejoin(String problem) throws InterruptedException {
        // The --server of a cluster's only member may lead to a cluster that it has left. Deleting the data confirms
        // that address.
        boolean followsFlag = config.cluster().joins() && !(directory.hasData() && StoreOrigin.hasVoted(server));
        if (!StoreOrigin.hasKnownServers(server) && !followsFlag) {
            throw guard.refusal(problem);
        }
        ServerJoin join = prepareJoin(awaitHealthyPeers(problem));
        LOG.atWarn().addKeyValue("reason", problem).log("this server's etcd data is lost, rejoining as a new member");
        guard.setAsideDamagedMember();
        return new Start(StoreOrigin.CLUSTER, join);
    }

    /** A superseded member may have the only copy of some writes. */
    private Start rejoinAfter(Departure departure) throws InterruptedException {
        boolean isSuperseded = departure.cause() == Departure.Cause.SUPERSEDED;
        String reason = isSuperseded
                ? "a reset or a restore has superseded this server's cluster"
                : "this server was removed from its cluster";
        ServerJoin join = prepareJoin(awaitHealthyPeers(reason));
        LOG.atWarn().addKeyValue("reason", reason).log("rejoining as a new member");
        if (isSuperseded) {
            guard.setAsideOldMember();
        } else {
            guard.setAsideDamagedMember();
        }
        return new Start(StoreOrigin.CLUSTER, join);
    }

    private ServerJoin prepareJoin(JoinSettings settings) throws InterruptedException {
        return ServerJoin.prepare(
                settings,
                config.roles().isWitness() ? _ -> {} : new ProviderJoinCheck(ServerFiles.providerArguments(config)));
    }

    private JoinSettings awaitHealthyPeers(String problem) throws InterruptedException {
        var probe = new PeerProbe(
                Rejoin.settings(config), config.node().name(), config.listener().port());
        long deadline = System.nanoTime() + PEER_LIMIT.toNanos();
        boolean expectsPeers = StoreOrigin.hasKnownServers(server);
        String logged = "";
        while (true) {
            String obstacle;
            switch (probe.probe()) {
                case PeerProbe.Healthy(JoinSettings settings) -> {
                    return settings;
                }
                case PeerProbe.NotReady(String reason) -> {
                    obstacle = reason;
                    expectsPeers = true;
                }
                case PeerProbe.Unreachable(String reason) -> obstacle = reason;
                case PeerProbe.Rejected(String reason) -> {
                    obstacle = reason;
                    expectsPeers = false;
                }
            }
            String situation = "%s, and this server cannot rejoin: %s".formatted(problem, obstacle);
            if (!expectsPeers || System.nanoTime() - deadline > 0) {
                throw guard.refusal(situation);
            }
            if (!obstacle.equals(logged)) {
                String advice = logged.isEmpty()
                        ? ". The following applies only if no other server has the data. " + guard.advice()
                        : "";
                LOG.atError()
                        .addKeyValue("reason", situation + advice)
                        .log("this server's etcd data is lost, waiting for a quorum of the other servers");
                logged = obstacle;
            }
            stopCheck.run();
            Thread.sleep(PAUSE);
        }
    }
}
