package io.kvorum.controlplane;

import io.kvorum.backend.BackendException;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.jraft.JRaftLog;
import io.kvorum.jraft.JRaftLogConfig;
import io.kvorum.jraft.JRaftLogConfig.Limits;
import io.kvorum.jraft.storage.LogUnusable;
import io.kvorum.jraft.wire.PeerIdentity;
import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.membership.MemberAnnouncement;
import io.kvorum.membership.MemberDiscovery;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.FinalStop;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.OperatorError;
import io.kvorum.model.ShutdownStack;
import io.kvorum.mvcc.Operation;
import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.raft.MemberRemoved;
import io.kvorum.store.Consistency;
import io.kvorum.store.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens a server's embedded datastore: its Raft log, its state and its membership. */
public final class EmbeddedStoreStartup {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedStoreStartup.class);
    private static final Duration LEADER_PAUSE = Duration.ofMillis(20);

    private EmbeddedStoreStartup() {}

    /** An open store and the Raft log that it owns. */
    public record Opened(EmbeddedStore store, JRaftLog log) {}

    /** Opens the store, without waiting for it to accept writes. */
    public static Opened open(
            ControlPlaneSettings settings,
            ServerCertificates certificates,
            ServerCertificates.Names names,
            MemberIdentity member,
            StoreOrigin origin,
            InstantSource clock) {
        return start(settings, log(settings, certificates, names, member, origin), clock);
    }

    /** Starts a member that serves, and adds it to the stack. */
    public static Opened start(
            ControlPlaneSettings settings,
            JRaftLog log,
            ShutdownStack parts,
            BooleanSupplier holdsVersion,
            InstantSource clock) {
        Opened opened = start(settings, log, clock);
        opened.store().clusterVersion().holdWhile(holdsVersion);
        parts.started("store", opened.store()).clusterVersion().start();
        return opened;
    }

    private static Opened start(ControlPlaneSettings settings, JRaftLog log, InstantSource clock) {
        try {
            return new Opened(open(settings, log, clock), log);
        } catch (MemberRemoved _) {
            throw removed(settings);
        } catch (LogUnusable | MemberDamaged | BackendException e) {
            throw new OperatorError("failed to open the datastore: " + e.getMessage(), e);
        }
    }

    public static JRaftLog log(
            ControlPlaneSettings settings,
            ServerCertificates certificates,
            ServerCertificates.Names names,
            MemberIdentity member,
            StoreOrigin origin) {
        return JRaftLog.open(
                logConfig(settings, directory(settings), peerSecurity(settings, certificates, names), member, origin));
    }

    public static EmbeddedStore open(ControlPlaneSettings settings, JRaftLog log, InstantSource clock) {
        return EmbeddedStore.open(settings.etcd().engine(directory(settings).resolve("state")), log, clock);
    }

    /** Creates the member discovery. Its shared secret is the peer CA's key, which only this cluster's servers have. */
    public static MemberDiscovery search(ControlPlaneSettings settings, MemberIdentity member, JRaftLog log) {
        byte[] secret = Pem.keyPair(settings.directory().resolve("tls/etcd/peer-ca.key"))
                .getPrivate()
                .getEncoded();
        var own = new MemberAnnouncement(member.clusterId(), member.id(), settings.peer());
        return new MemberDiscovery(own, secret, log::leadership, log::learnAddress);
    }

    private static Path directory(ControlPlaneSettings settings) {
        return settings.storeDirectory().resolve("member");
    }

    private static PeerSecurity peerSecurity(
            ControlPlaneSettings settings, ServerCertificates certificates, ServerCertificates.Names names) {
        Identity identity = certificates.etcdPeer(names);
        return new PeerSecurity.MutualTls(
                certificates.live(identity),
                Trust.in(certificates.etcdPeerCa().chain()),
                PeerIdentity.byUri(),
                settings.etcd().tls());
    }

    private static JRaftLogConfig logConfig(
            ControlPlaneSettings settings,
            Path directory,
            PeerSecurity security,
            MemberIdentity member,
            StoreOrigin origin) {
        var address = settings.peer();
        var arguments = settings.etcd();
        return new JRaftLogConfig(
                directory.resolve("wal"),
                member.id(),
                address,
                address,
                switch (origin) {
                    case NOTHING -> List.of(new Member(member.id(), address, false));
                    case DISK, CLUSTER -> List.of();
                },
                arguments.timings(),
                arguments.snapshotEntries(),
                security,
                Limits.DEFAULT,
                member.clusterId());
    }

    public static OperatorError removed(ControlPlaneSettings settings) {
        return FinalStop.because(
                FinalStop.Reason.REMOVED,
                ("this server was removed from its cluster and has stopped serving. To rejoin as a new member, "
                                + "run rm -rf %s and start the server")
                        .formatted(settings.storeDirectory()));
    }

    /** @throws OperatorError if the store has stopped and no longer serves reads */
    public static void rejectStopped(ControlPlaneSettings settings, EmbeddedStore store) {
        try {
            store.range(new Operation.Range(KeyRange.single(Key.of("kvorum"))), Consistency.SERIALIZABLE);
        } catch (StoreException.Stopped e) {
            store.damage().ifPresent(damage -> {
                throw new OperatorError("the datastore has stopped: " + e.getMessage(), damage);
            });
            if (String.valueOf(e.getMessage()).contains("removed")) {
                throw removed(settings);
            }
            throw new OperatorError("the datastore has stopped: " + e.getMessage(), e);
        } catch (StoreException e) {
            // A temporary failure: the store is still running.
            LOG.atDebug().addKeyValue("reason", e.getMessage()).log("the datastore did not respond to a health check");
        }
    }

    /** @return false if no leader is elected in time, for example because the other members are down */
    public static boolean awaitLeader(EmbeddedStore store, Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (store.leadership().leader() == null) {
            if (System.nanoTime() > end) {
                return false;
            }
            Thread.sleep(LEADER_PAUSE);
        }
        return true;
    }
}
