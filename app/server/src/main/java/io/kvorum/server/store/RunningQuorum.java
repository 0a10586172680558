package io.kvorum.server.store;

import io.kvorum.datastore.ClusterReset;
import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.KnownServersFile;
import io.kvorum.membership.MemberDiscovery;
import io.kvorum.membership.TrustedCluster;
import io.kvorum.membership.formation.SiteKey;
import io.kvorum.membership.succession.Standing;
import io.kvorum.model.OperatorError;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.pki.ServerToken;
import io.kvorum.server.config.ServerConfig;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks the servers that this host or a snapshot knows, and those that broadcast on its segment, whether their cluster works. Sends the token
 * only to a server with its CA. Not thread-safe.
 */
final class RunningQuorum implements ClusterReset.QuorumCheck {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
    private static final Duration LIMIT = Duration.ofSeconds(15);
    private static final int MAX_SERVERS = 64;

    private final ServerConfig config;

    private @Nullable List<String> overheard;

    RunningQuorum(ServerConfig config) {
        this.config = config;
    }

    @Override
    public void requireNone(ServerToken token, List<String> addresses) {
        Stream<URI> found = Stream.concat(overheard().stream(), addresses.stream())
                .filter(address -> address.matches("[0-9a-f.:]+"))
                .map(address -> SuccessionStartup.urlOf(config, address));
        List<BoundedCall<Optional<String>>> calls = Stream.of(
                        KnownServersFile.lastKnownServers(config.serverDirectory()).stream(),
                        SuccessionStartup.siteUrls(config).stream(),
                        found)
                .flatMap(Function.identity())
                .distinct()
                .limit(MAX_SERVERS)
                .map(url -> BoundedCall.start(LIMIT, () -> ask(url, token)))
                .toList();
        for (BoundedCall<Optional<String>> call : calls) {
            call.within(LIMIT).flatMap(Function.identity()).ifPresent(obstacle -> {
                throw new OperatorError(
                        "nothing was changed, because %s. To replace the cluster, first stop its other servers with: systemctl stop k3s"
                                .formatted(obstacle));
            });
        }
    }

    private List<String> overheard() {
        if (overheard == null) {
            overheard = BoundedCall.start(
                            LIMIT,
                            () -> MemberDiscovery.overhear(config.controlPlane().peer()))
                    .within(LIMIT)
                    .orElse(List.of());
        }
        return overheard;
    }

    private static Optional<String> ask(URI url, ServerToken token) throws ServerRequestFailed {
        Optional<String> ca = TrustedCluster.caIfServing(url, CONNECT_LIMIT)
                .filter(pem -> ServerToken.hash(pem).equalsIgnoreCase(token.caHash()));
        if (ca.isEmpty()) {
            return Optional.empty();
        }
        ServerClient client = new TrustedCluster(url, token.as("server"), ca.get()).client();
        try {
            boolean hasQuorum = client.get(Standing.PATH, Standing.Signed.class)
                    .unverified()
                    .hasQuorum();
            return hasQuorum ? Optional.of("the cluster still has a quorum at " + url) : Optional.empty();
        } catch (ServerRequestFailed e) {
            if (!e.isPermanent()) {
                throw e;
            }
            // K3s lacks this route. It may keep running during a migration, because nothing can supersede it.
            int status = client.exchange(ServerRequest.get(SiteKey.PROOF_PATH)).status();
            return status == 200 || status == 409
                    ? Optional.of("the server at %s still runs, and would not follow the reset".formatted(url))
                    : Optional.empty();
        }
    }
}
