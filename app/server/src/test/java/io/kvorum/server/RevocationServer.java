package io.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apiserver.ApiServer;
import io.kvorum.apiserver.proxy.KubeletTunnels;
import io.kvorum.certificates.revocation.NodeRevocations;
import io.kvorum.certificates.revocation.RevocationRecord;
import io.kvorum.controlplane.ClusterNetwork;
import io.kvorum.controlplane.ControlPlane;
import io.kvorum.controlplane.ControlPlaneSettings;
import io.kvorum.controlplane.EmbeddedStoreStartup;
import io.kvorum.controlplane.FailoverProfile;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.jraft.wire.PeerIdentity;
import io.kvorum.membership.EtcdMembership;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.host.FreePorts;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import io.kvorum.pki.revocation.RevokedNodes;
import io.kvorum.registry.request.ValueEncryption;
import io.kvorum.store.Store;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.ClusterSettings;
import io.kvorum.supervisor.JoinTokens;
import io.kvorum.supervisor.ServingNames;
import io.kvorum.supervisor.Supervisor;
import io.kvorum.supervisor.SupervisorParts;
import io.kvorum.volumes.History;
import io.kvorum.volumes.VolumeService;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.TreeMap;

/** A server without a kubelet or controllers, on loopback. It keeps its data across restarts in the same directory. */
final class RevocationServer implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(1);

    final ServerCertificates certificates;
    final Store store;
    final ClusterApi cluster;
    final NodeRevocations revocations;
    final RevokedNodes revoked;
    final URI url;
    final VolumeService volumes;
    private final ShutdownStack parts = new ShutdownStack();

    RevocationServer(Path directory) throws IOException, InterruptedException {
        InstantSource clock = InstantSource.system();
        certificates = ServerCertificates.open(directory.resolve("tls"), clock);
        certificates.admin(); // writes the files that the command reads
        InetSocketAddress address = FreePorts.address();
        url = URI.create("https://127.0.0.1:" + address.getPort());
        var settings = new ControlPlaneSettings(
                directory,
                "server",
                FreePorts.address(),
                address,
                ClusterNetwork.STANDARD,
                _ -> false,
                FailoverProfile.DEFAULT,
                ControlPlaneSettings.Arguments.NONE);
        StoreOrigin origin = StoreOrigin.of(directory, false);
        MemberIdentity member = MemberIdentity.ensure(StoreOrigin.storeDirectory(directory), "server", null);
        var names = new ServerCertificates.Names(
                "server",
                List.of("127.0.0.1", "kubernetes.default"),
                List.of("127.0.0.1"),
                PeerIdentity.uriOf(member.id()));
        var plane = new ControlPlane(settings, certificates, parts, new TaskRegistry(), clock);
        var etcd = plane.openStore(names, member, origin).store();
        store = etcd;
        assertThat(EmbeddedStoreStartup.awaitLeader(etcd, START_LIMIT)).isTrue();
        etcd.members()
                .describeSelf(member.name(), List.of("https://127.0.0.1:2380"), List.of("https://127.0.0.1:2379"));
        var membership = new EtcdMembership(directory, etcd, member, address.getPort(), true);
        ApiServer api = plane.startApi(store, membership, KubeletTunnels.none(), ValueEncryption.none());
        cluster = new ClusterApi(api, certificates.supervisor());
        revoked = api.revokedNodes();
        volumes = new VolumeService(
                cluster,
                api::summaries,
                () -> new History(0, store.status().revision().value()),
                new PrometheusRegistry(),
                clock);
        revocations = parts.started(
                "revocations",
                new NodeRevocations(
                        store,
                        new RevocationRecord(directory),
                        membership,
                        cluster,
                        api.revokedNodes(),
                        api::secretsReadableBy,
                        volumes,
                        () -> Trust.forLocalAdmin(directory.resolve("tls"))));
        var supervisor = new Supervisor(
                new SupervisorParts(
                        directory,
                        certificates,
                        new JoinTokens(() -> "for-servers", () -> "for-agents"),
                        cluster,
                        new ClusterSettings(
                                List.of("10.42.0.0/16"),
                                List.of("10.43.0.0/16"),
                                List.of("10.43.0.10"),
                                "cluster.local",
                                "vxlan",
                                true,
                                true,
                                false,
                                new TreeMap<>()),
                        () -> true,
                        ServingNames.fixed(List.of()),
                        null,
                        api.revokedNodes(),
                        revocations.names()),
                revocations.routes(),
                api,
                clock);
        var listener = new HttpsServer(
                HttpConfig.listeningOn(address),
                new Tls(
                        certificates.live(certificates.apiServing(names)),
                        Trust.in(certificates.clientAuthorities()),
                        Tls.ClientCertificates.WANTED),
                revocations.guard(supervisor));
        parts.started("listener", listener).start();
        revocations.enforceOn(listener);
        assertThat(api.awaitBootstrap(START_LIMIT)).isTrue();
    }

    @Override
    public void close() {
        parts.close();
    }
}
