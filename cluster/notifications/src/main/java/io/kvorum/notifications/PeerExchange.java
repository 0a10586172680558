package io.kvorum.notifications;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerResponse;
import io.kvorum.model.UrlHost;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import io.kvorum.status.ClusterStatus;
import java.io.IOException;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends this server's state to the other servers, which respond with theirs. Not thread-safe. */
final class PeerExchange {
    static final String PATH = "/v1-k3s/notification-state";

    private static final Logger LOG = LoggerFactory.getLogger(PeerExchange.class);
    private static final Duration CONNECT_LIMIT = Duration.ofMillis(1500);
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final NotificationService.LocalServer server;
    private final ReloadableKeyManager identity;
    private List<X509Certificate> authorities = List.of();
    private @Nullable SSLContext tls;

    PeerExchange(NotificationService.LocalServer server) {
        this.server = server;
        this.identity = server.certificates().live(server.certificates().supervisor());
    }

    /** Returns the states of the servers that respond. */
    List<PeerState> exchange(PeerState own, List<ClusterStatus.Server> servers) {
        ServerRequest request = ServerRequest.post(PATH, own).within(LIMIT).connectingWithin(CONNECT_LIMIT, LIMIT);
        SSLContext context = tls();
        List<BoundedCall<PeerState>> calls = servers.stream()
                .filter(peer ->
                        !peer.name().equals(server.name()) && !peer.address().isEmpty())
                .map(peer -> BoundedCall.start(LIMIT, () -> send(peer, request, context)))
                .toList();
        List<PeerState> states = new ArrayList<>();
        for (BoundedCall<PeerState> call : calls) {
            try {
                states.add(call.result());
            } catch (ExecutionException e) {
                LOG.atDebug().addKeyValue("reason", e.getMessage()).log("failed to exchange the notification state");
            }
        }
        return states;
    }

    private PeerState send(ClusterStatus.Server peer, ServerRequest request, SSLContext context) throws IOException {
        URI url = URI.create("https://" + UrlHost.of(peer.address()) + ":" + server.port());
        ServerResponse response = new ServerClient(url, context).exchange(request);
        // A witness has no such route. It gets a constant run ID, so it is assumed to have kept running.
        return response.status() == 404
                ? new PeerState(peer.name(), "", false, Map.of())
                : response.requireSuccess().read(PeerState.class);
    }

    /** Keeps the context until the CAs change, so that TLS sessions are resumed. */
    private SSLContext tls() {
        List<X509Certificate> current = server.certificates().serverAuthorities();
        if (tls == null || !current.equals(authorities)) {
            authorities = current;
            tls = Trust.forServers(current, identity);
        }
        return tls;
    }
}
