package io.kvorum.http;

import io.kvorum.model.share.FairShares;
import io.kvorum.model.share.LimitLog;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.thread.Scheduler;

/** The open connections of one listener, and the budgets that their clients share. Thread-safe. */
final class ClientConnections {
    private final Map<EndPoint, ClientConnection> bySocket = new ConcurrentHashMap<>();
    private final ClientLimits limits;
    private final Scheduler scheduler;
    private final FairShares slots;
    private final FairShares requestMemory;
    private final LimitLog stalls;

    ClientConnections(HttpConfig config, ClientLimits limits, Scheduler scheduler) {
        String ports = " on ports "
                + config.listen().stream()
                        .map(InetSocketAddress::getPort)
                        .distinct()
                        .toList();
        this.limits = limits;
        this.scheduler = scheduler;
        this.slots = new FairShares("connections" + ports, config.maxConnections(), config.maxConnections() / 2);
        this.requestMemory = new FairShares("open requests" + ports, limits.requestBytes(), limits.requestBytes() / 4);
        this.stalls = new LimitLog("deadline of stalled requests" + ports);
    }

    ClientLimits limits() {
        return limits;
    }

    Scheduler scheduler() {
        return scheduler;
    }

    FairShares slots() {
        return slots;
    }

    FairShares requestMemory() {
        return requestMemory;
    }

    LimitLog stalls() {
        return stalls;
    }

    void opened(EndPoint socket) {
        var connection = new ClientConnection(socket, this);
        bySocket.put(socket, connection);
        connection.opened();
        if (!socket.isOpen()) {
            closed(socket);
        }
    }

    void closed(EndPoint socket) {
        ClientConnection connection = bySocket.remove(socket);
        if (connection != null) {
            connection.closed();
        }
    }

    /** Returns the connection of a socket or of its TLS layer; empty if it has been closed. */
    Optional<ClientConnection> find(EndPoint endPoint) {
        return Optional.ofNullable(bySocket.get(endPoint instanceof EndPoint.Wrapper tls ? tls.unwrap() : endPoint));
    }

    int abort(Predicate<ClientConnection> filter) {
        List<ClientConnection> matching =
                bySocket.values().stream().filter(filter).toList();
        matching.forEach(ClientConnection::abort);
        return matching.size();
    }
}
