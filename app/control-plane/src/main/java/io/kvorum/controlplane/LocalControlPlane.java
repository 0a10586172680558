package io.kvorum.controlplane;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.apiserver.ApiServer;
import io.kvorum.apiserver.proxy.KubeletTunnels;
import io.kvorum.client.Clients;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.http.Tls.ClientCertificates;
import io.kvorum.jraft.wire.PeerIdentity;
import io.kvorum.membership.EtcdMembership;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.OperatorError;
import io.kvorum.model.Parts;
import io.kvorum.pki.Identity;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import io.kvorum.registry.ValueSeal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;

/**
 * A whole control plane without nodes in this process, on free ports of the loopback: for tests and tools. It needs a folder
 * and no privileges, and what was written is there again when it is started in the same folder. Started and closed by one
 * thread; clients from any.
 */
public final class LocalControlPlane implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(1);
    private static final String NODE = "local";

    private final ServerCertificates certificates;
    private final Parts parts;
    private final ApiServer api;
    private final URI address;

    private LocalControlPlane(ServerCertificates certificates, Parts parts, ApiServer api, URI address) {
        this.certificates = certificates;
        this.parts = parts;
        this.api = api;
        this.address = address;
    }

    /**
     * Returns when the API takes writes.
     *
     * @param folder for certificates and store; may be missing
     * @throws OperatorError when it cannot be started; nothing is left running then
     */
    public static LocalControlPlane start(Path folder) throws InterruptedException {
        var parts = new Parts();
        try {
            return start(folder, parts);
        } catch (InterruptedException | RuntimeException e) {
            parts.close();
            throw e;
        } catch (IOException e) {
            parts.close();
            throw new OperatorError("the control plane cannot listen on the loopback interface: " + e.getMessage(), e);
        }
    }

    private static LocalControlPlane start(Path folder, Parts parts) throws InterruptedException, IOException {
        parts.started("data directory lock", DataFolderLock.take(folder));
        InstantSource clock = InstantSource.system();
        var certificates = ServerCertificates.open(folder.resolve("tls"), clock);
        var api = new InetSocketAddress(InetAddress.getLoopbackAddress(), freePort());
        var settings = new ControlPlaneSettings(
                folder,
                NODE,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), freePort()),
                api,
                ClusterNetwork.STANDARD,
                FailOverProfile.of(false),
                ControlPlaneSettings.Arguments.NONE);
        StoreOrigin origin = StoreOrigin.of(folder, false);
        MemberIdentity member = MemberIdentity.ensure(settings.storeFolder(), NODE, null);
        var names = new ServerCertificates.Names(
                NODE,
                List.of("127.0.0.1", "localhost", "kubernetes", "kubernetes.default", "kubernetes.default.svc"),
                List.of("127.0.0.1", "localhost"),
                PeerIdentity.uriOf(member.id()));

        var plane = new ControlPlane(settings, certificates, parts, clock);
        var store = plane.openStore(names, member, origin).store();
        if (!StoreStart.awaitLeader(store, START_LIMIT)) {
            throw new OperatorError(
                    "the store in %s has no leader after %d s".formatted(folder, START_LIMIT.toSeconds()));
        }
        ApiServer apiServer = plane.startApi(
                store, new EtcdMembership(folder, store, member), KubeletTunnels.none(), ValueSeal.none());
        var listener = parts.started(
                "HTTPS listener",
                new HttpsServer(
                        HttpConfig.listeningOn(api),
                        new Tls(
                                certificates.live(certificates.apiServing(names)),
                                Trust.in(certificates.clientAuthorities()),
                                ClientCertificates.WANTED),
                        apiServer));
        listener.start();
        if (!apiServer.awaitBootstrap(START_LIMIT)) {
            throw new OperatorError("failed to create the cluster's initial objects within %d s; see the log"
                    .formatted(START_LIMIT.toSeconds()));
        }
        plane.startLeaderTasks(apiServer, store, (_, _, _) -> {});
        return new LocalControlPlane(certificates, parts, apiServer, URI.create("https://127.0.0.1:" + api.getPort()));
    }

    /** Taken by nobody a moment ago. */
    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /** Such as {@code https://127.0.0.1:40123}. */
    public URI address() {
        return address;
    }

    /** Vouches for the certificate that is shown at the address. */
    public List<X509Certificate> authorities() {
        return certificates.serverAuthorities();
    }

    /** The cluster's administrator, for clients that come by the address. */
    public Identity administrator() {
        return certificates.admin();
    }

    /** A client of the administrator that needs no connection; the caller closes it. */
    public KubernetesClient client() {
        var keys = new ReloadableKeyManager(certificates.admin());
        return Clients.inProcess("kubectl", api, () -> keys.identity().chain());
    }

    @Override
    public void close() {
        parts.close();
    }
}
