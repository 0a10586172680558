package io.kvorum.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.eclipse.jetty.alpn.server.ALPNServerConnectionFactory;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.http2.HTTP2Cipher;
import org.eclipse.jetty.http2.server.HTTP2ServerConnectionFactory;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.RateControl;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.component.Graceful;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configures and runs a Jetty server; no other class sets Jetty's options. Started and stopped once. */
final class JettyListener {
    private static final Logger log = LoggerFactory.getLogger(JettyListener.class);
    /**
     * The maximum number of streams per connection. An API client uses one connection with a stream per watch, and upstream's limit of
     * 250 is low for dashboards.
     */
    private static final int MAX_STREAMS = 1000;

    private static final int RESPONSE_HEADER_BYTES = 32 * 1024;
    private static final Duration LAST_WORDS = Duration.ofSeconds(2);

    private static final Duration ACCEPTOR_LIMIT = Duration.ofSeconds(5);

    private final HttpConfig config;
    private final InFlightRequests running = new InFlightRequests();
    private final ClientConnections connections;
    private final LongAdder failedHandshakes = new LongAdder();
    private final Server server;
    /** Each acceptor holds the read lock while it waits for a connection. */
    private final ReadWriteLock accepting = new ReentrantReadWriteLock();

    private final List<ServerConnector> connectors = new ArrayList<>();

    JettyListener(HttpConfig config, @Nullable Tls tls, Endpoint endpoint) {
        this(config, tls, endpoint, ClientLimits.STANDARD);
    }

    JettyListener(HttpConfig config, @Nullable Tls tls, Endpoint endpoint, ClientLimits limits) {
        this.config = config;
        this.server = new Server(threads(config.listen().size()));
        this.connections = new ClientConnections(config, limits, server.getScheduler());
        for (InetSocketAddress address : config.listen()) {
            connectors.add(connector(address, tls));
        }
        connectors.forEach(server::addConnector);
        // The budgets of ClientConnections add up to less. This bounds the sockets that it has not seen yet.
        server.addBean(new NetworkConnectionLimit(3 * config.maxConnections(), server));
        server.setHandler(new EndpointHandler(endpoint, config, running, connections));
        server.setErrorHandler(JettyListener::sendPlainError);
        server.setStopTimeout(0);
    }

    void start() {
        for (ServerConnector connector : connectors) {
            open(connector);
        }
        try {
            server.start();
        } catch (Exception e) {
            closeConnectors();
            throw new IllegalStateException("failed to start the HTTP server: " + e.getMessage(), e);
        }
    }

    List<InetSocketAddress> addresses() {
        return connectors.stream()
                .map(connector -> new InetSocketAddress(connector.getHost(), connector.getLocalPort()))
                .toList();
    }

    long failedHandshakes() {
        return failedHandshakes.sum();
    }

    int closeConnections(Predicate<ClientConnection> filter) {
        return connections.abort(filter);
    }

    /** Releases the ports. Sends GOAWAY on HTTP/2 connections, and closes those of HTTP/1.1 after their next response. */
    void rejectNew() {
        closeConnectors();
        connectors.forEach(connector -> {
            var _ = Graceful.shutdown(connector);
        });
        awaitAcceptors();
    }

    /** The kernel keeps a closed socket bound until the thread that waits in accept(2) has returned. */
    private void awaitAcceptors() {
        try {
            if (accepting.writeLock().tryLock(ACCEPTOR_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                accepting.writeLock().unlock();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    boolean stop(Duration deadline) {
        rejectNew();
        running.closeGate();
        boolean isQuiet = running.awaitNone(deadline);
        if (!isQuiet) {
            running.interruptAll();
            running.awaitNone(LAST_WORDS);
        }
        try {
            server.stop();
        } catch (Exception e) {
            log.atWarn().setCause(e).log("failed to stop the HTTP server");
        }
        return isQuiet;
    }

    private void open(ServerConnector connector) {
        try {
            connector.open();
        } catch (Exception e) {
            closeConnectors();
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new BindFailed(new InetSocketAddress(connector.getHost(), connector.getPort()), cause);
        }
    }

    private void closeConnectors() {
        connectors.forEach(ServerConnector::close);
    }

    /** Creates the I/O thread pool, of which each connector occupies two threads. Requests run on virtual threads. */
    private static QueuedThreadPool threads(int listeners) {
        QueuedThreadPool pool = new QueuedThreadPool(2 * listeners + 8, 2 * listeners + 1);
        pool.setName("http");
        pool.setDaemon(true);
        pool.setReservedThreads(0);
        return pool;
    }

    private ServerConnector connector(InetSocketAddress address, @Nullable Tls tls) {
        HttpConfiguration http = httpConfiguration();
        ConnectionFactory[] factories =
                tls == null ? new ConnectionFactory[] {new EagerChunkTermination(http)} : secure(http, tls);
        ServerConnector connector = new ServerConnector(server, 1, 1, factories) {
            @Override
            public void accept(int acceptor) throws IOException {
                accepting.readLock().lock();
                try {
                    super.accept(acceptor);
                } finally {
                    accepting.readLock().unlock();
                }
            }

            @Override
            protected void onEndPointOpened(EndPoint socket) {
                super.onEndPointOpened(socket);
                connections.opened(socket);
            }

            @Override
            protected void onEndPointClosed(EndPoint socket) {
                connections.closed(socket);
                super.onEndPointClosed(socket);
            }
        };
        connector.setHost(address.getHostString());
        connector.setPort(address.getPort());
        connector.setIdleTimeout(config.idleTimeout().toMillis());
        connector.setShutdownIdleTimeout(config.idleTimeout().toMillis());
        connector.setAcceptQueueSize(4096);
        connector.addBean(new SslHandshakeListener() {
            @Override
            public void handshakeSucceeded(Event event) {
                connections.find(event.getEndPoint()).ifPresent(ClientConnection::handshakeSucceeded);
            }

            @Override
            public void handshakeFailed(Event event, Throwable failure) {
                failedHandshakes.increment();
            }
        });
        return connector;
    }

    private HttpConfiguration httpConfiguration() {
        HttpConfiguration http = new HttpConfiguration();
        http.setSendServerVersion(false);
        http.setRequestHeaderSize(config.headerLimitBytes());
        http.setResponseHeaderSize(RESPONSE_HEADER_BYTES);
        // The time to collect HTTP/2 frames up to this size is quadratic in their number. The size must exceed
        // one full frame, which would otherwise be sent alone, with its last 9 bytes in a second TLS record.
        http.setOutputBufferSize(17 * 1024);
        http.setHeaderCacheSize(0); // It takes 100 KB for each HTTP/1.1 connection.
        // Jetty does not route by path here: routing and authorization use only the decoded path of Exchange.
        http.setUriCompliance(UriCompliance.UNSAFE);
        return http;
    }

    private static ConnectionFactory[] secure(HttpConfiguration http, Tls tls) {
        http.addCustomizer(new SecureRequestCustomizer(false));
        HTTP2ServerConnectionFactory http2 = new HTTP2ServerConnectionFactory(http);
        http2.setMaxConcurrentStreams(MAX_STREAMS);
        http2.setInitialStreamRecvWindow(RequestBody.WINDOW_BYTES);
        http2.setStreamIdleTimeout(0);
        http2.setRateControlFactory(new RateControl.Factory() {
            @Override
            public RateControl newRateControl(EndPoint endPoint) {
                return new FrameRateLimit(() -> endPoint.getConnection().getBytesOut());
            }
        });
        ALPNServerConnectionFactory alpn = new ALPNServerConnectionFactory("h2", "http/1.1");
        alpn.setDefaultProtocol("http/1.1");
        SslConnectionFactory ssl = new CoalescingTls(sslFactory(tls), alpn.getProtocol());
        return new ConnectionFactory[] {ssl, alpn, http2, new EagerChunkTermination(http)};
    }

    private static SslContextFactory.Server sslFactory(Tls tls) {
        SslContextFactory.Server factory = new SslContextFactory.Server();
        factory.setSslContext(sslContext(tls));
        factory.setIncludeProtocols(tls.rules().versions().toArray(String[]::new));
        if (!tls.rules().cipherSuites().isEmpty()) {
            factory.setIncludeCipherSuites(tls.rules().cipherSuites().toArray(String[]::new));
        }
        factory.setCipherComparator(HTTP2Cipher.COMPARATOR);
        factory.setSniRequired(false);
        factory.setWantClientAuth(tls.clientCertificates() == Tls.ClientCertificates.WANTED);
        factory.setNeedClientAuth(tls.clientCertificates() == Tls.ClientCertificates.NEEDED);
        return factory;
    }

    private static SSLContext sslContext(Tls tls) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {tls.keys()}, new TrustManager[] {tls.trust()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support TLS", e);
        }
    }

    /** Sends a plain error response for a request that Jetty itself rejects, such as a malformed one. */
    private static boolean sendPlainError(Request request, Response response, Callback callback) {
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/plain");
        Content.Sink.write(response, true, HttpStatus.getMessage(response.getStatus()) + "\n", callback);
        return true;
    }
}
