package io.kvorum.testcluster.request;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authn.TokenAuthenticator;
import io.kvorum.apiserver.authn.TokenResult;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.http.RequestParser;
import io.kvorum.apiserver.http.StatusResponse;
import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Passes requests from the HTTPS listener to the API server. Injects faults, tracks watches so that a test can close them, and rejects requests
 * that need a container. The built-in controllers call the API server directly, so faults do not affect them. Thread-safe.
 */
public final class RequestFilter implements Endpoint {
    private static final String BEARER = "Bearer ";
    private static final Caller ADMINISTRATOR = new Caller("system:admin", "", List.of("system:masters"), Map.of());
    private static final List<String> CONNECTIONS = List.of("log", "exec", "attach", "portforward", "proxy");
    private static final List<String> WRITES = List.of("create", "update", "patch", "delete", "deletecollection");
    private static final List<String> CONNECTABLE = List.of("pods", "nodes");

    private record OpenWatch(Thread thread, String namespace, String token) {}

    private final OpenScopes scopes = new OpenScopes();
    private final List<InjectedFault> faults = new CopyOnWriteArrayList<>();
    private final Set<OpenWatch> watches = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Endpoint api;

    /** Starts serving. Until then, requests get status 503. */
    public void forwardTo(Endpoint server) {
        api = server;
    }

    /** Returns the authenticator of the tokens of open scopes. */
    public TokenAuthenticator tokens() {
        return (token, _) ->
                scopes.accepts(token) ? Optional.of(new TokenResult.Known(ADMINISTRATOR, List.of())) : Optional.empty();
    }

    public OpenScopes scopes() {
        return scopes;
    }

    /** Revokes the scope's token and ends its faults. */
    public void close(Scope scope) {
        scopes.close(scope);
        List<InjectedFault> own =
                faults.stream().filter(fault -> fault.scope().equals(scope)).toList();
        own.forEach(InjectedFault::end);
        faults.removeAll(own);
    }

    public void add(InjectedFault fault) {
        faults.add(fault);
    }

    /** Ends the open watches of the scope, as a restart of the API server does. */
    public void closeWatches(Scope scope) {
        watches.stream()
                .filter(watch -> scopes.covers(scope, watch.namespace(), watch.token()))
                .forEach(watch -> watch.thread().interrupt());
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        Endpoint server = api;
        if (server == null) {
            reject(
                    exchange,
                    ApiException.unavailable("the API server is starting", 1).status());
            return;
        }
        try {
            serve(exchange, RequestParser.parse(exchange), server);
        } catch (ApiException e) {
            reject(exchange, e.status());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the client disconnected during an injected delay");
        }
    }

    private void serve(Exchange exchange, RequestInfo request, Endpoint server)
            throws IOException, InterruptedException {
        rejectConnections(request);
        String token = exchange.requestHeaders()
                .first("Authorization")
                .filter(value -> value.startsWith(BEARER))
                .map(value -> value.substring(BEARER.length()))
                .orElse("");
        if (WRITES.contains(request.verb())) {
            scopes.recordWrite(request.namespace(), token);
        }
        for (InjectedFault fault : faults) {
            boolean applies = scopes.covers(fault.scope(), request.namespace(), token) && fault.claim(request);
            Optional<ApiStatus> failure = applies ? fault.inject(request) : Optional.empty();
            if (failure.isPresent()) {
                throw new ApiException(failure.get());
            }
        }
        var watch = new OpenWatch(Thread.currentThread(), request.namespace(), token);
        if (request.verb().equals("watch")) {
            watches.add(watch);
        }
        try {
            server.handle(exchange);
        } finally {
            watches.remove(watch);
        }
    }

    /** Also keeps the API server from connecting to the simulated address of a pod or node. */
    private static void rejectConnections(RequestInfo request) {
        GroupVersionResource resource = request.resource();
        if (resource != null
                && CONNECTABLE.contains(resource.qualified())
                && CONNECTIONS.contains(request.subresource())) {
            throw ApiException.badRequest(
                    "%s/%s is not available: the nodes of a test cluster are simulated and run no containers"
                            .formatted(resource.resource(), request.subresource()));
        }
    }

    private static void reject(Exchange exchange, ApiStatus status) throws IOException {
        exchange.body().transferTo(OutputStream.nullOutputStream()); // otherwise the connection could not be reused
        StatusResponse.send(exchange, status);
    }
}
