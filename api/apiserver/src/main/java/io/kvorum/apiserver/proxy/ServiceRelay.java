package io.kvorum.apiserver.proxy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.http.Exchange;
import io.kvorum.http.Headers;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Proxies requests over TLS to the pods of one Service. A pod that does not respond is skipped briefly, so that requests do not wait for
 * it. Thread-safe.
 */
public final class ServiceRelay {
    private static final int TRIES = 3;
    private static final long MAX_DOCUMENT_BYTES = 16 << 20;

    /**
     * An attempt to send the request to one backend. If it fails before the backend has received anything, another backend can be tried;
     * any other failure fails the whole request.
     */
    @FunctionalInterface
    private interface Step<T> {
        T with(Backend backend) throws IOException;
    }

    private final ServiceReference service;
    private final ServicePods pods;
    private final BackendClient client;

    /**
     * @param identity the client certificate; null for none
     * @throws io.kvorum.pki.PkiException if the Service's CA bundle is invalid
     */
    public ServiceRelay(ServiceReference service, ServiceBackends backends, @Nullable KeyManager identity) {
        this.service = service;
        this.pods = new ServicePods(service.namespace(), service.name(), service.port(), backends);
        SSLContext tls = Trust.clientContext(service.trust(), identity);
        this.client = new BackendClient(() -> tls, named(service.serverName()), ServicePods.CONNECT_DEADLINE);
    }

    /** Omits SNI if the Service's name is not a valid host name. */
    private static List<SNIServerName> named(String name) {
        try {
            return List.of(new SNIHostName(name));
        } catch (IllegalArgumentException noHostName) {
            return List.of();
        }
    }

    /**
     * Proxies a request, including upgrades.
     *
     * @param headers the headers to send
     * @param timeout timeout for the start of the response; null for none
     * @throws UnreachableService before the response has started
     */
    public void pass(Exchange exchange, Headers headers, @Nullable Duration timeout) throws IOException {
        String path = exchange.rawPath() + (exchange.rawQuery().isEmpty() ? "" : "?" + exchange.rawQuery());
        if (exchange.requestHeaders().first("Upgrade").isPresent()) {
            try (UpgradedConnection connection = first(path, backend -> UpgradedConnection.open(backend, client))) {
                Relay.upgrade(exchange, connection, headers);
            }
        } else {
            HttpRequest.Builder request = request(headers, timeout);
            Relay.copyBody(exchange, request);
            Relay.answer(exchange, BackendResponse.of(first(path, backend -> send(request, backend.uri()))));
        }
    }

    /** Returns the client's headers without hop-by-hop headers and credentials. */
    public static Headers passedOn(Headers asked) {
        return Relay.passedOn(asked);
    }

    /**
     * Fetches a document as the API server itself.
     *
     * @param timeout timeout for the complete response
     * @throws UnreachableService on a timeout, or if the response is too large
     */
    public HttpResponse<byte[]> get(String path, Headers headers, Duration timeout) throws IOException {
        HttpRequest.Builder request = request(headers, timeout);
        return first(path, backend -> whole(request.uri(backend.uri()).build(), timeout));
    }

    private HttpResponse<byte[]> whole(HttpRequest request, Duration timeout) throws IOException {
        var sent =
                client.http().sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_DOCUMENT_BYTES));
        try {
            return sent.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            sent.cancel(true);
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + service.serverName());
        } catch (TimeoutException e) {
            sent.cancel(true);
            throw new HttpTimeoutException("no complete response within " + timeout.toSeconds() + " s");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        }
    }

    private static HttpRequest.Builder request(Headers headers, @Nullable Duration timeout) {
        HttpRequest.Builder request = HttpRequest.newBuilder();
        headers.forEach(request::header);
        return timeout == null ? request : request.timeout(timeout);
    }

    private HttpResponse<InputStream> send(HttpRequest.Builder request, URI uri) throws IOException {
        try {
            return client.http().send(request.uri(uri).build(), BodyHandlers.ofInputStream());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + service.serverName());
        }
    }

    private <T> T first(String path, Step<T> step) throws IOException {
        for (InetSocketAddress pod : candidates()) {
            Backend backend = new Backend(Backend.Kind.POD_HTTPS, pod.getHostString(), pod.getPort(), path);
            try {
                return step.with(backend);
            } catch (InterruptedIOException e) {
                throw e;
            } catch (IOException e) {
                String reason = "%s does not respond: %s"
                        .formatted(
                                backend.authority(),
                                e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage());
                if (e instanceof HttpTimeoutException || isUnconnected(e)) {
                    pods.failed(pod, reason);
                }
                if (!isUnconnected(e)) {
                    throw new UnreachableService(reason);
                }
            }
        }
        throw new UnreachableService(pods.reasons());
    }

    /** Returns true if the backend received nothing, so that another one can be tried. */
    private static boolean isUnconnected(IOException failure) {
        return failure instanceof ConnectException
                || failure instanceof HttpConnectTimeoutException
                || failure instanceof SSLException;
    }

    /** Returns the addresses of the ready pods to try, without pods that have just failed. */
    private List<InetSocketAddress> candidates() throws UnreachableService {
        try {
            return pods.ready().stream()
                    .filter(pod -> !pods.hasJustFailed(pod))
                    .limit(TRIES)
                    .toList();
        } catch (ApiException e) {
            throw new UnreachableService(e.status().message());
        }
    }
}
