package io.kvorum.testcluster;

import io.kvorum.http.Endpoint;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.model.task.Threads;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Opens the HTTPS listener on a free loopback port while the caller starts the API server, which needs to know the port. Thread-safe. */
final class BackgroundListener implements AutoCloseable {
    private final InetSocketAddress address;
    private final CompletableFuture<HttpsServer> server;

    BackgroundListener(Supplier<Credentials> credentials, Endpoint endpoint) {
        ServerSocket reservation = reservePort();
        this.address = new InetSocketAddress(reservation.getInetAddress(), reservation.getLocalPort());
        this.server = CompletableFuture.supplyAsync(
                () -> listen(reservation, credentials, endpoint),
                work -> Threads.startPlatform("kvorum-listener", work));
    }

    private static ServerSocket reservePort() {
        try {
            return new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
        } catch (IOException e) {
            throw new UncheckedIOException("failed to listen on 127.0.0.1", e);
        }
    }

    private HttpsServer listen(ServerSocket reservation, Supplier<Credentials> sharedCredentials, Endpoint endpoint) {
        HttpsServer created;
        try (reservation) {
            Credentials credentials = sharedCredentials.get();
            created = new HttpsServer(
                    HttpConfig.listeningOn(address),
                    new Tls(
                            new ReloadableKeyManager(credentials.serving()),
                            Trust.in(credentials.ca().chain()),
                            Tls.ClientCertificates.WANTED),
                    endpoint);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        created.start();
        return created;
    }

    int port() {
        return address.getPort();
    }

    void awaitStart() throws InterruptedException {
        try {
            server.get(ClusterReader.COMPONENT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("failed to listen on " + address, e);
        }
    }

    /** Stops the listener now if it runs, and otherwise as soon as it has started. */
    @Override
    public void close() {
        server.thenAccept(started -> started.stop(Duration.ZERO));
    }
}
