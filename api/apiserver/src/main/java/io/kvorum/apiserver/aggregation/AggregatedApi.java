package io.kvorum.apiserver.aggregation;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.authz.Authorized;
import io.kvorum.apiserver.proxy.UnreachableService;
import io.kvorum.http.Exchange;
import java.io.IOException;
import java.time.Duration;

/** One aggregated API and the connection to its server. Thread-safe. */
public final class AggregatedApi implements AutoCloseable {
    /** Timeout for discovery documents, which clients request sequentially. */
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final RemoteApi remote;
    private final ExtensionApiServer server;
    private final RemoteDocuments documents;

    AggregatedApi(RemoteApi remote, ExtensionApiServer server) {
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
     * Proxies the request.
     *
     * @throws ApiException 503, naming the APIService, if its server is unavailable
     */
    public void answer(Authorized request, Exchange exchange) throws IOException {
        boolean isDiscovery = !request.request().isResourceRequest();
        try {
            server.pass(exchange, CallerHeaders.of(exchange, request.caller()), isDiscovery ? TIMEOUT : null);
        } catch (UnreachableService e) {
            throw unavailable(remote.name(), e.reason());
        }
    }

    /** Returns the error for an unavailable APIService. The error has no Retry-After, because client-go would silently wait and retry. */
    static ApiException unavailable(String apiService, String reason) {
        return ApiException.unavailable("APIService %s is not available: %s".formatted(apiService, reason), 0);
    }
}
