package io.kvorum.server.store;

import io.kvorum.externaletcd.ExternalEtcd;
import io.kvorum.externaletcd.ExternalEtcdConfig;
import io.kvorum.files.ChecksummedFile;
import io.kvorum.files.Directories;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.membership.RemoteMembership;
import io.kvorum.membership.ServerJoin;
import io.kvorum.membership.TrustedCluster;
import io.kvorum.model.OperatorError;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.UrlHost;
import io.kvorum.mvcc.Lease;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.ClusterCaTrustManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.Trust;
import io.kvorum.secretsencryption.ProviderJoinCheck;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.snapshot.DatabaseContent;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.snapshots.UnsupportedSnapshots;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.MemberList;
import io.kvorum.supervisor.ServerComponent;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The embedded etcd of other servers, for {@code --disable-etcd}. This server stores none of the cluster's objects. */
public final class RemoteEtcd implements ServerStore {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteEtcd.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** The TTL of the API servers' leases, the only ones that Kvorum creates. */
    private static final long LEASE_SECONDS = 15;

    private final ServerConfig config;
    private final ShutdownStack parts;
    private final InstantSource clock;
    private final Path directory;
    private final Path endpointsFile;
    private @Nullable ExternalEtcd store;

    /** @param parts collects the started components */
    public RemoteEtcd(ServerConfig config, ShutdownStack parts, InstantSource clock) {
        this.config = config;
        this.parts = parts;
        this.clock = clock;
        this.directory = NodeFile.SERVER_STATE.inServer(config.serverDirectory());
        this.endpointsFile = directory.resolve("etcd-endpoints");
    }

    @Override
    public ServerFiles prepare() throws InterruptedException {
        if (ChecksummedFile.read(endpointsFile).isEmpty()) {
            var _ = ServerJoin.prepare(
                    config.joinSettings(), new ProviderJoinCheck(ServerFiles.providerArguments(config)));
        }
        return ServerFiles.ensure(
                config, MemberIdentity.ensure(directory, config.node().name(), null), false, clock);
    }

    @Override
    public ClusterMembership open(ServerFiles files) throws InterruptedException {
        ServerCertificates certificates = files.certificates();
        KeyManager identity = certificates.live(certificates.etcdClient());
        var deadline = new DatastoreDeadline("the etcd of the other servers", System::nanoTime);
        String url = "https://" + UrlHost.of(config.node().address()) + ":"
                + config.listener().port();
        String endpoints = ChecksummedFile.read(endpointsFile).orElse("");
        for (boolean isFirst = true; ; isFirst = false) {
            endpoints = isFirst && !endpoints.isEmpty()
                    ? endpoints
                    : currentEndpoints(files.token()).orElse(endpoints);
            try {
                if (store == null) {
                    store = parts.started("store", connect(endpoints, identity, certificates));
                }
                Directories.delete(scratch());
                return new RemoteMembership(
                        store,
                        files.member(),
                        url,
                        new ClusterCaTrustManager(certificates.serverAuthorities()),
                        endpointsFile);
            } catch (StoreException | IOException e) {
                deadline.unavailable(String.valueOf(e.getMessage()));
                (isFirst ? LOG.atWarn() : LOG.atDebug())
                        .addKeyValue("reason", e.getMessage())
                        .log("the datastore is not available yet, retrying");
                Thread.sleep(PAUSE);
            }
        }
    }

    private ExternalEtcd connect(String endpoints, KeyManager identity, ServerCertificates certificates)
            throws IOException {
        if (endpoints.isEmpty()) {
            throw new IOException(config.cluster().server() + " has not listed any etcd member");
        }
        return ExternalEtcd.openEmbedded(
                ExternalEtcdConfig.of(
                        endpoints,
                        ExternalEtcdConfig.TlsFiles.NONE,
                        config.node().name()),
                identity,
                Trust.in(certificates.etcdServerCa().chain()),
                clock);
    }

    /** Queries {@code --server}, because the members may have changed while this server was off. */
    private Optional<String> currentEndpoints(ServerToken token) {
        try {
            MemberList list = TrustedCluster.find(
                            Objects.requireNonNull(config.cluster().server()), token.as("server"))
                    .client()
                    .get(MemberList.PATH, MemberList.class);
            return Optional.of(list.members().stream()
                    .flatMap(member -> member.clientUrls().stream())
                    .collect(Collectors.joining(",")));
        } catch (ServerRequestFailed e) {
            LOG.atDebug().setCause(e).log("failed to list the etcd members");
            return Optional.empty();
        }
    }

    @Override
    public ExternalEtcd store() {
        return Objects.requireNonNull(store);
    }

    /** Reads all keys over the network, for a backup that this server runs. */
    @Override
    public PointInTimeContent content() {
        try {
            Directories.createPrivate(scratch());
            return new DatabaseContent(
                    store(), store().cluster().sizeBytes(), scratch(), lease -> new Lease(lease, LEASE_SECONDS, 0));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a directory for the snapshot", e);
        }
    }

    private Path scratch() {
        return directory.resolve("scratch");
    }

    @Override
    public void rejectStopped() {
        try {
            if (store != null) {
                store.rejectIfStopped();
            }
        } catch (StoreException.Stopped e) {
            throw new OperatorError(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public ServerComponent snapshots(Supplier<String> password, ClusterApi api, PrometheusRegistry metrics) {
        return new UnsupportedSnapshots("this server has --disable-etcd, so run the command on an etcd member");
    }
}
