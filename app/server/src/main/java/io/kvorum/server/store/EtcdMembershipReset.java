package io.kvorum.server.store;

import io.kvorum.backend.BackendException;
import io.kvorum.certificates.ServerCaStore;
import io.kvorum.controlplane.EmbeddedStoreStartup;
import io.kvorum.datastore.ResetCopy;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.jraft.JRaftLog;
import io.kvorum.jraft.storage.LogUnusable;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.snapshot.StoreContent;
import io.kvorum.store.StoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;

/** Makes this server the only member of its embedded etcd, with a new cluster ID. Not thread-safe. */
final class EtcdMembershipReset {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private EtcdMembershipReset() {}

    static void run(ServerConfig config, InstantSource clock) {
        Path directory = StoreOrigin.storeDirectory(config.serverDirectory());
        if (!Files.exists(directory.resolve("member/wal"))) {
            throw new OperatorError(
                    "no etcd data to reset in %s; to restore a snapshot, set --cluster-reset-restore-path"
                            .formatted(directory));
        }
        MemberIdentity member = MemberIdentity.ensure(directory, config.node().name(), null);
        long cluster = new SecureRandom().nextLong();
        ServerCaStore.repair(config.serverDirectory());
        var certificates = ServerCertificates.open(NodeFile.TLS.inServer(config.serverDirectory()), clock);
        try {
            JRaftLog log = EmbeddedStoreStartup.log(
                    config.controlPlane(), certificates, SubjectAltNames.of(config, member), member, StoreOrigin.DISK);
            try (EmbeddedStore store = EmbeddedStoreStartup.open(config.controlPlane(), log, clock)) {
                reset(store, cluster);
                try (var content = new StoreContent(store.freeze())) {
                    ResetCopy.prepare(config.datastoreSettings(), content, clock.instant());
                }
            }
        } catch (LogUnavailable | LogUnusable | MemberDamaged | BackendException | StoreException e) {
            throw new OperatorError("cannot reset embedded etcd: " + e.getMessage(), e);
        }
        member.movedTo(cluster, directory);
        StoreOrigin.markVoted(directory);
    }

    /** Waits until the whole log is applied. The limit counts only time without progress. */
    private static void reset(EmbeddedStore store, long cluster) {
        while (true) {
            long applied = store.memberStatus().appliedIndex();
            try {
                store.resetToSelf(cluster, LIMIT);
                store.readBarrier(LIMIT);
                return;
            } catch (LogUnavailable | StoreException e) {
                if (store.memberStatus().appliedIndex() == applied) {
                    throw e;
                }
            }
        }
    }
}
