package io.kvorum.kubelet.image;

import io.kvorum.client.image.ImageReferences;
import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** Notices within a second or two that a registry is away, for which the runtime needs half a minute or more. Thread-safe. */
public final class RegistryProbe {
    /** For the name lookup and the connection. It grows for a registry that has needed longer. */
    private static final Duration QUICK = Duration.ofMillis(1500);

    private static final Duration PATIENT = Duration.ofSeconds(10);
    /** A result serves the containers that start together. */
    private static final Duration LIFETIME = Duration.ofSeconds(3);

    private static final int MAX_REGISTRIES = 64;

    private final Function<String, List<URI>> endpoints;
    private final Map<String, Round> rounds = new ConcurrentHashMap<>();

    /** @param endpoints returns those that the runtime tries for a registry; empty if they are unknown */
    public RegistryProbe(Function<String, List<URI>> endpoints) {
        this.endpoints = endpoints;
    }

    /** Starts a probe whose result will be needed soon. */
    void prepare(String image) {
        var _ = round(image, false);
    }

    /** Returns false also if the registry cannot be probed. */
    boolean isAway(String image, boolean isPatient) throws InterruptedException {
        Optional<Round> round = round(image, isPatient);
        return round.isPresent() && round.get().isAway(isPatient);
    }

    private Optional<Round> round(String image, boolean isPatient) {
        String registry = ImageReferences.registry(image);
        if (rounds.size() >= MAX_REGISTRIES) {
            rounds.values().removeIf(round -> round.isOlderThan(PATIENT));
        }
        List<URI> urls = rounds.size() >= MAX_REGISTRIES ? List.of() : endpoints.apply(registry);
        return urls.isEmpty()
                ? Optional.empty()
                : Optional.of(rounds.compute(
                        registry,
                        (_, last) -> last != null && last.isCurrent(isPatient)
                                ? last
                                : new Round(urls, last == null ? 0 : last.connectNanos)));
    }

    /** One probe of each endpoint. */
    private static final class Round {
        private final long startNanos = System.nanoTime();
        private final long quickNanos;
        /** Each also opens when all endpoints have failed. */
        private final CountDownLatch connected = new CountDownLatch(1);

        private final CountDownLatch responded = new CountDownLatch(1);
        private volatile boolean isAlive;
        private volatile long connectNanos;

        Round(List<URI> urls, long lastConnectNanos) {
            this.connectNanos = lastConnectNanos;
            this.quickNanos = Math.clamp(2 * lastConnectNanos, QUICK.toNanos(), PATIENT.toNanos());
            var pending = new AtomicInteger(urls.size());
            // A name lookup would block the carrier of a virtual thread.
            urls.forEach(url -> Threads.startPlatform("registry-probe", () -> {
                if (responds(url)) {
                    isAlive = true;
                }
                if (pending.decrementAndGet() == 0 || isAlive) {
                    connected.countDown();
                    responded.countDown();
                }
            }));
        }

        /** After a boot, a sandbox can take longer than the lifetime, and a connection attempt that still waits has the answer. */
        boolean isCurrent(boolean isPatient) {
            return !isOlderThan(!isPatient && connected.getCount() > 0 ? PATIENT : LIFETIME);
        }

        boolean isOlderThan(Duration age) {
            return System.nanoTime() - startNanos > age.toNanos();
        }

        boolean isAway(boolean isPatient) throws InterruptedException {
            return !(opens(connected, isPatient ? PATIENT.toNanos() : quickNanos)
                    && opens(responded, 2 * PATIENT.toNanos())
                    && isAlive);
        }

        private boolean opens(CountDownLatch latch, long limitNanos) throws InterruptedException {
            return latch.await(limitNanos - (System.nanoTime() - startNanos), TimeUnit.NANOSECONDS);
        }

        /** Any response counts, also a certificate that only the runtime trusts. */
        private boolean responds(URI url) {
            boolean isTls = !"http".equals(url.getScheme());
            int port = url.getPort() > 0 ? url.getPort() : isTls ? 443 : 80;
            try (var socket = new Socket()) {
                socket.connect(new InetSocketAddress(url.getHost(), port), (int) PATIENT.toMillis());
                connectNanos = System.nanoTime() - startNanos;
                connected.countDown();
                socket.setSoTimeout((int) PATIENT.toMillis());
                return exchanges(socket, url, isTls);
            } catch (IOException | IllegalArgumentException _) {
                return false;
            }
        }

        private static boolean exchanges(Socket socket, URI url, boolean isTls) {
            try {
                if (isTls) {
                    var sockets = (SSLSocketFactory) SSLSocketFactory.getDefault();
                    try (var secure = (SSLSocket) sockets.createSocket(socket, url.getHost(), socket.getPort(), true)) {
                        secure.startHandshake();
                    }
                } else {
                    socket.getOutputStream().write("HEAD /v2/ HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                    var _ = socket.getInputStream().read();
                }
                return true;
            } catch (IOException e) {
                return !(e instanceof SocketTimeoutException);
            }
        }
    }
}
