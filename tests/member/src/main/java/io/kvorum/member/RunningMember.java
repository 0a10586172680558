package io.kvorum.member;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.kvorum.controlplane.DataDirectoryLock;
import io.kvorum.controlplane.EtcdArguments;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.etcdserver.EtcdServer;
import io.kvorum.etcdserver.backend.EtcdServerConfig;
import io.kvorum.jraft.JRaftLog;
import io.kvorum.jraft.JRaftLogConfig;
import io.kvorum.jraft.JRaftLogConfig.Limits;
import io.kvorum.model.OperatorError;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The components of a running member, starting with the log. Closed once, in reverse order. */
final class RunningMember implements AutoCloseable {
    private final DataDirectoryLock lock;
    private final EmbeddedStore store;
    private final EtcdServer server;

    private RunningMember(DataDirectoryLock lock, EmbeddedStore store, EtcdServer server) {
        this.lock = lock;
        this.store = store;
        this.server = server;
    }

    /** Starts serving as soon as the log is open. Like etcd, it does not wait for a leader. */
    static RunningMember start(MemberFlags flags) {
        DataDirectoryLock lock = DataDirectoryLock.take(flags.dataDir());
        Path directory = flags.dataDir().resolve("member");
        var arguments = new EtcdArguments(flags.storeArguments());
        JRaftLog log = JRaftLog.open(logConfig(flags, arguments, directory.resolve("wal")));
        EngineConfig config = arguments.engine(directory.resolve("state"));
        EmbeddedStore store = EmbeddedStore.open(config, log, InstantSource.system());
        store.clusterVersion().start();
        var server = new EtcdServer(serverConfig(flags), store, new SecureRandom());
        try {
            server.start();
        } catch (UncheckedIOException e) {
            store.close();
            throw new OperatorError(e.getMessage() + ": " + e.getCause(), e);
        }
        return new RunningMember(lock, store, server);
    }

    private static JRaftLogConfig logConfig(MemberFlags flags, EtcdArguments arguments, Path directory) {
        InitialCluster cluster = flags.initialCluster();
        List<Member> initial = flags.joinsExistingCluster() ? List.of() : cluster.members();
        return new JRaftLogConfig(
                directory,
                identify(flags, cluster),
                InitialCluster.addressOf(flags.listenPeerUrl()),
                InitialCluster.addressOf(flags.advertisePeerUrl()),
                initial,
                arguments.timings(),
                arguments.snapshotEntries(),
                flags.peerTls().peers(),
                Limits.DEFAULT);
    }

    /** A member keeps the ID from its first start, regardless of later flags. */
    private static MemberId identify(MemberFlags flags, InitialCluster cluster) {
        Path file = flags.dataDir().resolve("member-id");
        try {
            if (Files.exists(file)) {
                return parse(Files.readString(file).strip(), file.toString());
            }
            MemberId id = newId(flags, cluster);
            // uses a temporary file, so that a full disk does not leave an empty member ID file
            Path fresh = file.resolveSibling("member-id.new");
            Files.writeString(fresh, "%016x%n".formatted(id.value()), CREATE, TRUNCATE_EXISTING, WRITE, SYNC);
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
            return id;
        } catch (IOException e) {
            throw new OperatorError("cannot read or write %s: %s".formatted(file, e.getMessage()), e);
        }
    }

    private static MemberId newId(MemberFlags flags, InitialCluster cluster) {
        @Nullable String given = flags.memberId();
        if (given != null) {
            return parse(given, "--member-id");
        }
        if (flags.joinsExistingCluster()) {
            throw new OperatorError(
                    "--initial-cluster-state existing needs --member-id with the ID that `member add` returned");
        }
        return cluster.idOf(cluster.seat(flags.name()));
    }

    private static MemberId parse(String hex, String from) {
        try {
            return new MemberId(Long.parseUnsignedLong(hex, 16));
        } catch (NumberFormatException e) {
            throw new OperatorError("%s: \"%s\" is not a hexadecimal member ID".formatted(from, hex), e);
        }
    }

    private static EtcdServerConfig serverConfig(MemberFlags flags) {
        return EtcdServerConfig.of(
                addresses(flags.listenClientUrls()),
                flags.clientTls().clients(),
                addresses(flags.listenMetricsUrls()),
                flags.initialCluster().clusterId(),
                new EtcdServerConfig.Names(
                        flags.name(),
                        List.of(flags.advertisePeerUrl().toString()),
                        flags.advertiseClientUrls().stream().map(URI::toString).toList()));
    }

    private static List<InetSocketAddress> addresses(List<URI> urls) {
        return urls.stream().map(InitialCluster::addressOf).toList();
    }

    @Override
    public void close() {
        server.close();
        store.close();
        try {
            lock.close();
        } catch (IOException e) {
            throw new UncheckedIOException("failed to release the data directory lock", e);
        }
    }
}
