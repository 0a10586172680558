package io.kvorum.server.health;

import io.kvorum.http.Endpoint;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.model.TlsRules;
import io.kvorum.pki.Identity;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The HTTPS server to which {@link MetricsListeners} forwards connections. It starts with the first connection, on a free loopback
 * port. Its certificate is signed by the server CA and kept only in memory. Thread-safe.
 */
final class ComponentHttpsServer implements AutoCloseable {
    private static final Duration REISSUE_AFTER = Duration.ofDays(1);

    private record Running(HttpsServer server, ReloadableKeyManager keys) {}

    private final Endpoint endpoint;
    private final ServerCertificates certificates;
    private final List<String> names;
    private final TlsRules rules;
    private final InstantSource clock;
    private @Nullable Running running;
    private Instant issued = Instant.EPOCH;
    private boolean isClosed;

    /** @param nodeNames the certificate's SANs in addition to the loopback names */
    ComponentHttpsServer(
            Endpoint endpoint,
            ServerCertificates certificates,
            List<String> nodeNames,
            TlsRules rules,
            InstantSource clock) {
        this.endpoint = endpoint;
        this.certificates = certificates;
        this.names = Stream.concat(Stream.of("localhost", "127.0.0.1", "::1"), nodeNames.stream())
                .distinct()
                .toList();
        this.rules = rules;
        this.clock = clock;
    }

    /** Starts the server or reissues its certificate if necessary, and returns its address. */
    synchronized InetSocketAddress prepareConnection() {
        if (isClosed) {
            throw new IllegalStateException("the metrics listeners are closed");
        }
        if (running == null) {
            running = start();
        } else if (Duration.between(issued, clock.instant()).abs().compareTo(REISSUE_AFTER) > 0) {
            running.keys().replace(issue());
        }
        return running.server().addresses().getFirst();
    }

    private Running start() {
        var keys = new ReloadableKeyManager(issue());
        var server = new HttpsServer(
                HttpConfig.listeningOn(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                new Tls(keys, Trust.in(certificates.clientAuthorities()), Tls.ClientCertificates.WANTED, rules),
                endpoint);
        server.start();
        return new Running(server, keys);
    }

    private Identity issue() {
        Identity identity = certificates.serverCa().issue(LeafProfile.server("control-plane-metrics", names));
        issued = clock.instant();
        return identity;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (running != null) {
            running.server().stop(Duration.ZERO);
        }
    }
}
