package io.kvorum.serverconnection.tunnel;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.serverconnection.balancer.ServerAddress;
import io.kvorum.tunnel.Tunnel;
import io.kvorum.tunnel.TunnelTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a reverse tunnel open to each server, so that logs and exec work when this node is behind a firewall or NAT. Each tunnel has its
 * own task. Thread-safe.
 */
public final class ServerTunnels implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTunnels.class);
    private static final Duration CONNECT = Duration.ofSeconds(4);
    /** About the time that a server needs to restart. */
    private static final Duration PAUSE = Duration.ofSeconds(5);

    /** The only targets that servers may request: the kubelet's standard addresses. */
    private static final Set<String> KUBELET = Set.of("127.0.0.1:10250", "localhost:10250", "[::1]:10250");

    private final SSLContext tls;
    private final InetSocketAddress kubelet;
    private final RandomGenerator random;
    private final Map<ServerAddress, Link> links = new HashMap<>();
    private Set<ServerAddress> wanted = Set.of();
    private boolean isClosed;

    /**
     * @param tls presents this node's certificate and trusts only the cluster's servers
     * @param kubelet the address that the kubelet listens on
     * @param random must be thread-safe
     */
    public ServerTunnels(SSLContext tls, InetSocketAddress kubelet, RandomGenerator random) {
        this.tls = tls;
        this.kubelet = kubelet;
        this.random = random;
    }

    /** Replaces the list of servers. */
    public synchronized void servers(List<ServerAddress> servers) {
        if (isClosed || servers.isEmpty()) {
            return;
        }
        wanted = new TreeSet<>(servers);
        closeUnlisted();
        for (ServerAddress server : wanted) {
            links.computeIfAbsent(server, absent -> {
                var link = new Link(server);
                link.task.start();
                return link;
            });
        }
    }

    /** Keeps the first address, which is the configured one, while no listed server is connected. Those may be unreachable behind NAT. */
    private synchronized void closeUnlisted() {
        boolean isReplaced = links.values().stream().anyMatch(link -> link.isConnected && wanted.contains(link.server));
        links.values().removeIf(link -> {
            boolean isObsolete = !wanted.contains(link.server) && (isReplaced || !link.isFirst);
            if (isObsolete) {
                link.close();
            }
            return isObsolete;
        });
    }

    private Socket dial(String protocol, String address) throws IOException {
        if (!protocol.equals("tcp") || !KUBELET.contains(address)) {
            throw new IOException("connect not allowed");
        }
        var socket = new Socket();
        try {
            socket.connect(kubelet, (int) CONNECT.toMillis());
            socket.setTcpNoDelay(true);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        links.values().forEach(Link::close);
        links.clear();
    }

    /** The tunnel to one server, which reconnects when it closes. */
    private final class Link {
        private final ServerAddress server;
        private final BackgroundTask task;
        private final boolean isFirst = links.isEmpty();
        private @Nullable Tunnel tunnel;
        private volatile boolean isConnected;

        Link(ServerAddress server) {
            this.server = server;
            this.task = BackgroundTask.named("server-tunnel")
                    .subject(server.authority())
                    .every(PAUSE)
                    .backoff(Duration.ofSeconds(1), PAUSE)
                    .expecting(IOException.class)
                    .build(this::serveOnce);
        }

        private void serveOnce() throws IOException {
            try (Socket wire = TunnelHandshake.open(tls, server.resolve(), server.authority(), CONNECT, random)) {
                var fresh = new Tunnel(
                        new TunnelTransport(wire.getInputStream(), wire.getOutputStream(), true, wire),
                        ServerTunnels.this::dial,
                        random);
                if (take(fresh)) {
                    LOG.atInfo().addKeyValue("server", server).log("opened a tunnel to a server");
                    isConnected = true;
                    closeUnlisted();
                    task.progressed();
                    task.idle(() -> {
                        fresh.serve();
                        return fresh;
                    });
                }
            } finally {
                isConnected = false;
            }
        }

        private synchronized boolean take(Tunnel fresh) {
            tunnel = fresh;
            return !task.isClosed();
        }

        synchronized void close() {
            task.cancel();
            if (tunnel != null) {
                tunnel.close();
            }
        }
    }
}
