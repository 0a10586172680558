package io.kvorum.membership;

import io.kvorum.pki.ClusterCaTrustManager;
import io.kvorum.pki.InsecureTrustManager;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ServerToken;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;

/**
 * A cluster whose CA was verified with the token. Only servers with a certificate from that CA are trusted, at any address. Immutable.
 *
 * @param server a server of the cluster
 * @param token the token, including the CA hash
 * @param authorityPem the content of {@code /cacerts}
 */
record TrustedCluster(URI server, ServerToken token, String authorityPem) {
    /**
     * Fetches the cluster's CA and verifies it against the token.
     *
     * @throws IOException if no server responds; can be retried
     * @throws SupervisorRejected if it is another cluster's CA
     */
    static TrustedCluster find(URI server, ServerToken token) throws IOException {
        String authorityPem;
        try (var anybody = new SupervisorClient(List.of(server), Map.of(), new InsecureTrustManager(), null)) {
            authorityPem = anybody.text("/cacerts", Map.of());
        }
        String hash = ServerToken.hash(authorityPem);
        if (token.caHash() != null && !token.caHash().equalsIgnoreCase(hash)) {
            throw new SupervisorRejected(
                    403,
                    "the token is not for the cluster at %s: the token's CA hash is %s, but the server's is %s. "
                                    .formatted(server, token.caHash(), hash)
                            + "Copy the token again from server/token on a server of the intended cluster, or correct the address");
        }
        return new TrustedCluster(server, new ServerToken(hash, token.user(), token.password()), authorityPem);
    }

    /** The same cluster, reached through another server. */
    TrustedCluster at(URI otherServer) {
        return new TrustedCluster(otherServer, token, authorityPem);
    }

    SupervisorClient client() {
        return new SupervisorClient(
                List.of(server),
                Map.of("Authorization", token.authorization()),
                new ClusterCaTrustManager(Pem.certificatesIn(authorityPem)),
                null);
    }
}
