package io.kvorum.controlplane;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.etcdserver.EtcdServer;
import io.kvorum.etcdserver.backend.EtcdServerConfig;
import io.kvorum.http.Tls;
import io.kvorum.http.Tls.ClientCertificates;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.UrlHost;
import io.kvorum.model.task.StartupProblem;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Starts the etcd API on the datastore: port 2379 with TLS and client certificates, and health and metrics on loopback and optionally on
 * the node IP.
 */
public final class EtcdApiStartup {
    public static final int CLIENT_PORT = 2379;
    private static final int HEALTH_PORT = 2381;

    /** K3s serves the JSON gateway here. */
    private static final int GATEWAY_PORT = 2382;

    private EtcdApiStartup() {}

    /**
     * Returns the configuration of this member's etcd API.
     *
     * @param exposesMetrics true to also serve metrics on the node IP, without authentication
     */
    public static EtcdServerConfig config(
            ControlPlaneSettings settings,
            boolean exposesMetrics,
            ServerCertificates certificates,
            ServerCertificates.Names names,
            MemberIdentity member) {
        certificates.etcdClient();
        var tls = new Tls(
                certificates.live(certificates.etcdServing(names)),
                settings.etcd().clientTrust(Trust.in(certificates.etcdServerCa().chain())),
                ClientCertificates.NEEDED,
                settings.etcd().tls());
        String address = settings.peer().getHostString();
        List<InetSocketAddress> listen = settings.etcd()
                .clientAddresses()
                .orElseGet(() -> Stream.concat(
                                listenAddresses(address).stream(),
                                EtcdListenUrls.available(url("127.0.0.1", GATEWAY_PORT), "https").stream())
                        .toList());
        return EtcdServerConfig.of(
                listen.isEmpty() ? listenAddresses("127.0.0.1") : listen,
                Optional.of(tls),
                settings.etcd().metricsAddresses().orElse(healthAddresses(address, exposesMetrics)),
                member.clusterId(),
                new EtcdServerConfig.Names(member.name(), List.of(peerUrl(address)), List.of(clientUrl(address))));
    }

    /** Reports the URLs of {@code --etcd-arg} that {@link #config} had to leave out, until the stack is closed. */
    public static void reportUnserved(ControlPlaneSettings settings, EtcdServerConfig config, ShutdownStack parts) {
        for (String url : settings.etcd().unservedUrls(config.listen(), config.healthListen())) {
            parts.started(
                    "listener report",
                    StartupProblem.report(
                            "etcd-listener", url, "the port was in use, or this host did not have the address"));
        }
    }

    public static EtcdServer start(EtcdServerConfig config, EmbeddedStore store) {
        var server = new EtcdServer(config, store, new SecureRandom());
        try {
            server.start();
        } catch (RuntimeException e) {
            server.close(); // After an interrupt, the ports may be bound all the same.
            throw e;
        }
        return server;
    }

    private static List<InetSocketAddress> listenAddresses(String address) {
        var local = new InetSocketAddress("127.0.0.1", CLIENT_PORT);
        var outside = new InetSocketAddress(address, CLIENT_PORT);
        return outside.equals(local) ? List.of(local) : List.of(local, outside);
    }

    /** Returns the addresses that serve health and metrics, without TLS or authentication. */
    public static List<InetSocketAddress> healthAddresses(String address, boolean exposesMetrics) {
        var local = new InetSocketAddress("127.0.0.1", HEALTH_PORT);
        var outside = new InetSocketAddress(address, HEALTH_PORT);
        return exposesMetrics && !outside.equals(local) ? List.of(local, outside) : List.of(local);
    }

    public static String peerUrl(String address) {
        return url(address, ControlPlaneSettings.PEER_PORT);
    }

    public static String clientUrl(String address) {
        return url(address, CLIENT_PORT);
    }

    private static String url(String address, int port) {
        return "https://" + UrlHost.of(IpNetwork.canonical(address)) + ":" + port;
    }
}
