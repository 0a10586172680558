package io.kvorum.http;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.eclipse.jetty.io.EndPoint;

/** The open connections of one listener. Thread-safe. */
final class ClientConnections {
    private final Map<EndPoint, ClientConnection> bySocket = new ConcurrentHashMap<>();

    void opened(EndPoint socket) {
        bySocket.put(socket, new ClientConnection(socket));
    }

    void closed(EndPoint socket) {
        bySocket.remove(socket);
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
