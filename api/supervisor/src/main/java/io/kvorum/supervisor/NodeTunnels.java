package io.kvorum.supervisor;

import io.kvorum.http.Exchange;
import io.kvorum.http.websocket.WebSocket;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.tunnel.Tunnel;
import io.kvorum.tunnel.TunnelTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the tunnels that nodes open at {@code /v1-k3s/connect}, and gives each a loopback listener that forwards to its kubelet.
 * Clients of that listener must still authenticate to the kubelet. Thread-safe.
 */
public final class NodeTunnels implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTunnels.class);
    /** The kubelet's address on every agent, including K3s's. */
    private static final String KUBELET = "127.0.0.1:10250";

    private static final int TUNNELS_OF_A_NODE = 4;

    private final RandomGenerator random;
    /** The tunnels of each node, newest first, because an older one may already be disconnected. */
    private final Map<String, Deque<Tunnel>> tunnels = new HashMap<>();

    private final Map<String, Listener> listeners = new HashMap<>();
    private boolean isClosed;

    public NodeTunnels(RandomGenerator random) {
        this.random = random;
    }

    /** Serves a node's tunnel until it ends. */
    void serve(String node, Exchange exchange) throws IOException {
        if (!WebSocket.isAskedFor(exchange.requestHeaders())) {
            throw new RequestRejected(400, "a node tunnel requires a WebSocket upgrade");
        }
        Optional<String> fault = WebSocket.fault(exchange.requestHeaders());
        if (fault.isPresent()) {
            throw new RequestRejected(400, fault.get());
        }
        try (Exchange.Duplex wire = WebSocket.upgrade(exchange, null)) {
            var tunnel = new Tunnel(
                    new TunnelTransport(wire.input(), wire.output(), false, wire::close), Tunnel.nobody(), random);
            if (add(node, tunnel)) {
                LOG.atInfo().addKeyValue("node", node).log("node tunnel opened");
                try {
                    tunnel.serve();
                } finally {
                    remove(node, tunnel);
                    LOG.atInfo().addKeyValue("node", node).log("node tunnel closed");
                }
            }
        }
    }

    private synchronized boolean add(String node, Tunnel tunnel) {
        if (isClosed) {
            return false;
        }
        Deque<Tunnel> known = tunnels.computeIfAbsent(node, absent -> new ArrayDeque<>());
        known.addFirst(tunnel);
        if (known.size() > TUNNELS_OF_A_NODE) {
            known.removeLast().close();
        }
        return true;
    }

    private synchronized void remove(String node, Tunnel tunnel) {
        Deque<Tunnel> known = tunnels.get(node);
        if (known == null) {
            return;
        }
        known.remove(tunnel);
        if (known.isEmpty()) {
            tunnels.remove(node);
            Optional.ofNullable(listeners.remove(node)).ifPresent(Listener::close);
        }
    }

    /** Returns the port on 127.0.0.1 that forwards to the node's kubelet; empty if the node has no tunnel. */
    public synchronized OptionalInt listener(String node) {
        if (!tunnels.containsKey(node)) {
            return OptionalInt.empty();
        }
        Listener known = listeners.get(node);
        if (known == null || known.socket.isClosed()) {
            try {
                known = new Listener(node);
            } catch (IOException e) {
                LOG.atWarn().addKeyValue("node", node).setCause(e).log("failed to open a listener for a node tunnel");
                return OptionalInt.empty();
            }
            listeners.put(node, known);
            known.task.start();
        }
        return OptionalInt.of(known.socket.getLocalPort());
    }

    /** The loopback listener of one node. If an interrupt closes its socket, the next caller gets a new listener. */
    private final class Listener {
        private final String node;
        private final ServerSocket socket;
        private final BackgroundTask task;

        Listener(String node) throws IOException {
            this.node = node;
            this.socket = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
            this.task = BackgroundTask.named("node-tunnel-listener")
                    .subject(node)
                    .continuously()
                    .expecting(IOException.class)
                    .uninterruptible()
                    .build(this::accept);
        }

        private void accept() throws IOException {
            if (socket.isClosed()) {
                task.cancel();
                return;
            }
            task.progressed(); // an idle listener must not prolong an earlier failure
            Socket caller = task.idle(socket::accept);
            Tunnel tunnel = newest(node);
            if (tunnel == null) {
                caller.close();
            } else {
                caller.setTcpNoDelay(true);
                tunnel.carry(caller, "tcp", KUBELET);
            }
        }

        void close() {
            task.cancel();
            try {
                socket.close();
            } catch (IOException alreadyGone) {
                // no connection is pending
            }
        }
    }

    private synchronized @Nullable Tunnel newest(String node) {
        Deque<Tunnel> known = tunnels.get(node);
        return known == null ? null : known.peekFirst();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        tunnels.values().forEach(known -> known.forEach(Tunnel::close));
        tunnels.clear();
        listeners.values().forEach(Listener::close);
        listeners.clear();
    }
}
