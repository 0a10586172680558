package io.kvorum.externaletcd;

import io.kvorum.model.OperatorError;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints and credentials of an external etcd cluster.
 *
 * @param endpoints at least one client URL, {@code https://host:port} or {@code http://host:port}
 * @param serverName the value of the election key while this server is the leader
 * @param requestLimit the total timeout of a request
 * @param leaderLease how long a failed leader keeps its leadership
 */
public record ExternalEtcdConfig(
        List<URI> endpoints, TlsFiles tls, String serverName, Duration requestLimit, Duration leaderLease) {
    private static final int DEFAULT_PORT = 2379;
    /** etcd's own request timeout: five seconds for the disk plus two election timeouts. */
    private static final Duration REQUEST_LIMIT = Duration.ofSeconds(7);

    /** The duration of Kubernetes's leader election leases. */
    private static final Duration LEADER_LEASE = Duration.ofSeconds(15);

    public ExternalEtcdConfig {
        endpoints = List.copyOf(endpoints);
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("at least one etcd endpoint is required");
        }
    }

    /**
     * PEM files.
     *
     * @param authority the CA to trust; null means the system's CAs
     * @param certificate the client certificate; set together with its key, or not at all
     */
    public record TlsFiles(
            @Nullable Path authority,
            @Nullable Path certificate,
            @Nullable Path key) {
        public static final TlsFiles NONE = new TlsFiles(null, null, null);

        public TlsFiles {
            if ((certificate == null) != (key == null)) {
                throw new OperatorError(
                        "the etcd client certificate and key must be set together; only one of the two files is set");
            }
        }
    }

    /**
     * Parses the endpoints as K3s does.
     *
     * @param endpoint {@code https://a:2379,https://b:2379}
     * @throws OperatorError if it is not a list of endpoints
     */
    public static ExternalEtcdConfig of(String endpoint, TlsFiles tls, String serverName) {
        List<URI> endpoints = new ArrayList<>();
        for (String each : endpoint.split(",", -1)) {
            if (!each.isBlank()) {
                endpoints.add(address(each.strip()));
            }
        }
        if (endpoints.isEmpty()) {
            throw new OperatorError(
                    "no etcd endpoint is specified; use https://host:2379, and separate several endpoints with commas");
        }
        return new ExternalEtcdConfig(endpoints, tls, serverName, REQUEST_LIMIT, LEADER_LEASE);
    }

    private static URI address(String text) {
        try {
            URI address = new URI(text);
            boolean isKnown = "https".equals(address.getScheme()) || "http".equals(address.getScheme());
            if (isKnown && address.getHost() != null && address.getUserInfo() == null) {
                int port = address.getPort() < 0 ? DEFAULT_PORT : address.getPort();
                return new URI(address.getScheme(), null, address.getHost(), port, null, null, null);
            }
        } catch (URISyntaxException e) {
            // Reported below, like any other invalid endpoint.
        }
        // omits the text, which may contain a password
        throw new OperatorError(
                "--datastore-endpoint: an etcd endpoint must have the form https://host:2379; to authenticate, "
                        + "use --datastore-certfile and --datastore-keyfile");
    }

    public ExternalEtcdConfig withLeaderLease(Duration newLease) {
        return new ExternalEtcdConfig(endpoints, tls, serverName, requestLimit, newLease);
    }
}
