package io.kvorum.membership.formation;

import io.kvorum.http.client.ServerJson;
import io.kvorum.pki.ServerToken;
import io.kvorum.supervisor.RequestRejected;
import io.kvorum.supervisor.Route;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Proves to a new host, or to an agent of another cluster, that this cluster has the token, before that host sends it. Thread-safe. */
public final class TokenProof {
    private final Supplier<String> password;
    private final Supplier<String> caPem;
    private String keyPassword = "";
    private @Nullable SiteKey key;

    public TokenProof(Supplier<String> password, Supplier<String> caPem) {
        this.password = password;
        this.caPem = caPem;
    }

    public Route route() {
        return Route.of(
                SiteKey.PROOF_PATH,
                List.of("GET"),
                Route.Access.ANYBODY,
                exchange -> ServerJson.respondWithText(exchange, 200, key().proofOf(ServerToken.hash(caPem.get()))));
    }

    private synchronized SiteKey key() {
        String current = password.get();
        if (!SiteKey.isStrong(current)) {
            throw new RequestRejected(409, "the cluster's token is too weak to be proved; run k3s token rotate");
        }
        if (key == null || !current.equals(keyPassword)) {
            key = new SiteKey(current);
            keyPassword = current;
        }
        return key;
    }
}
