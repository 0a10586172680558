package io.kvorum.supervisor;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.model.SubjectName;
import io.kvorum.pki.revocation.NodeBinding;
import java.io.IOException;

/**
 * The API of a server with {@code --disable-apiserver}. It serves this host, as K3s does through its load balancer, and the agents that
 * joined through this server. Other clients and health checks get a 503. Thread-safe.
 */
public record RestrictedApi(Endpoint api) implements Endpoint {
    @Override
    public void handle(Exchange exchange) throws IOException {
        boolean isLocal = exchange.remoteAddress().matches("(127\\.[0-9.]+|0:0:0:0:0:0:0:1):\\d+");
        boolean isAgent = exchange.peerCertificates().stream()
                .limit(1)
                .map(certificate -> SubjectName.of(certificate).commonName())
                .anyMatch(name -> name.startsWith("system:node:") || NodeBinding.SHARED_USERS.contains(name));
        if (isLocal || isAgent) {
            api.handle(exchange);
        } else {
            Replies.rejection(exchange, new RequestRejected(503, "apiserver disabled"));
        }
    }
}
