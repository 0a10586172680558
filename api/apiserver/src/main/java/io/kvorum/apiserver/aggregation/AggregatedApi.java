package io.kvorum.apiserver.aggregation;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.authz.Authorized;
import io.kvorum.apiserver.proxy.UnreachableService;
import io.kvorum.http.Exchange;
import java.io.IOException;
import java.time.Duration;

/** One aggregated API and the connection to its server. Thread-safe. */
public final class AggregatedApi implements AutoCloseable {
    /** For documents of discovery, of which clients ask for one after the other. */
    static final Duration PATIENCE = Duration.ofSeconds(5);

    private final RemoteApi remote;
    private final OtherServer server;
    private final RemoteDocuments documents;

    AggregatedApi(RemoteApi remote, OtherServer server) {
        this.remote = remote;
        this.server = server;
        this.documents = new RemoteDocuments(remote.groupVersion(), server);
        documents.start();
    }

    RemoteApi remote() {
        return remote;
    }

    RemoteDocuments documents() {
        return documents;
    }

    @Override
    public void close() {
        documents.close();
    }

    /**
     * Lets the other server answer.
     *
     * @throws ApiException 503 that names the APIService when nobody is there
     */
    public void answer(Authorized request, Exchange exchange) throws IOException {
        boolean isDiscovery = !request.request().isResourceRequest();
        try {
            server.pass(exchange, CallerHeaders.of(exchange, request.caller()), isDiscovery ? PATIENCE : null);
        } catch (UnreachableService e) {
            throw unavailable(remote.name(), e.reason());
        }
    }

    /** Without a time to retry: Go's client library would wait and ask again by itself. */
    static ApiException unavailable(String apiService, String reason) {
        return ApiException.unavailable("APIService %s is not available: %s".formatted(apiService, reason), 0);
    }
}
