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
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.host.FreePorts;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.pki.ApiServerNames;
import io.kvorum.pki.Identity;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import io.kvorum.registry.request.ValueEncryption;
import io.kvorum.store.LeaderRole;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;

/**
 * An in-process control plane without nodes, on free loopback ports, for tests. It needs a directory and no privileges, and
 * keeps its data across restarts in the same directory. Started and closed by one thread; any thread can create clients.
 */
public final class LocalControlPlane implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(1);
    private static final String NODE = "local";

    private final ServerCertificates certificates;
    private final ShutdownStack parts;
    private final ApiServer api;
    private final URI address;

    private LocalControlPlane(ServerCertificates certificates, ShutdownStack parts, ApiServer api, URI address) {
        this.certificates = certificates;
        this.parts = parts;
        this.api = api;
        this.address = address;
    }

    /**
     * Returns when the API accepts writes.
     *
     * @param directory the directory for certificates and data; created if missing
     * @throws OperatorError if startup fails; nothing is left running
     */
    public static LocalControlPlane start(Path directory) throws InterruptedException {
        return start(directory, ControlPlaneSettings.Arguments.NONE);
    }

    static LocalControlPlane start(Path directory, ControlPlaneSettings.Arguments arguments)
            throws InterruptedException {
        var parts = new ShutdownStack();
        try {
            return start(directory, arguments, parts);
        } catch (InterruptedException | RuntimeException e) {
            parts.close();
            throw e;
        } catch (IOException e) {
            parts.close();
            throw new OperatorError("the control plane cannot listen on the loopback interface: " + e.getMessage(), e);
        }
    }

    private static LocalControlPlane start(
            Path directory, ControlPlaneSettings.Arguments arguments, ShutdownStack parts)
            throws InterruptedException, IOException {
        parts.started("data directory lock", DataDirectoryLock.take(directory));
        InstantSource clock = InstantSource.system();
        var certificates = ServerCertificates.open(directory.resolve("tls"), clock);
        var api = FreePorts.address();
        var settings = new ControlPlaneSettings(
                directory,
                NODE,
                FreePorts.address(),
                api,
                ClusterNetwork.STANDARD,
                _ -> false,
                FailoverProfile.DEFAULT,
                arguments);
        StoreOrigin origin = StoreOrigin.of(directory, false);
        MemberIdentity member = MemberIdentity.ensure(settings.storeDirectory(), NODE, null);
        var names = new ServerCertificates.Names(
                NODE,
                List.of("127.0.0.1", "localhost", "kubernetes", "kubernetes.default", "kubernetes.default.svc"),
                List.of("127.0.0.1", "localhost"),
                PeerIdentity.uriOf(member.id()));

        var plane = new ControlPlane(settings, certificates, parts, new TaskRegistry(), clock);
        var store = plane.openStore(names, member, origin).store();
        if (!EmbeddedStoreStartup.awaitLeader(store, START_LIMIT)) {
            throw new OperatorError(
                    "the store in %s has no leader after %d s".formatted(directory, START_LIMIT.toSeconds()));
        }
        ApiServer apiServer = plane.startApi(
                store,
                new EtcdMembership(directory, store, member, api.getPort(), true),
                KubeletTunnels.none(),
                ValueEncryption.none());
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
        plane.startLeaderTasks(
                apiServer,
                store,
                () -> new ApiServerNames(List.of()),
                new ControlPlane.LeaderWork(Set.of(LeaderRole.values()), (_, _, _) -> {}, (_, _, _) -> {}));
        return new LocalControlPlane(certificates, parts, apiServer, URI.create("https://127.0.0.1:" + api.getPort()));
    }

    /** Returns the API server's URL, such as {@code https://127.0.0.1:40123}. */
    public URI address() {
        return address;
    }

    /** Returns the CAs that verify the API server's certificate. */
    public List<X509Certificate> authorities() {
        return certificates.serverAuthorities();
    }

    /** Returns the admin identity, for clients that connect to {@link #address}. */
    public Identity administrator() {
        return certificates.admin();
    }

    /** Returns an in-process admin client. The caller closes it. */
    public KubernetesClient client() {
        var keys = new ReloadableKeyManager(certificates.admin());
        return Clients.inProcess("kubectl", api, () -> keys.identity().chain());
    }

    @Override
    public void close() {
        parts.close();
    }
}
