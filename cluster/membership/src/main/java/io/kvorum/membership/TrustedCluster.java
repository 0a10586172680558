package io.kvorum.membership;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.pki.InsecureTrustManager;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/**
 * A cluster whose CA was verified with the token. Only servers with a certificate from that CA are trusted, at any address. Immutable.
 *
 * @param server a server of the cluster
 * @param token the token, including the CA hash
 * @param authorityPem the content of {@code /cacerts}
 */
public record TrustedCluster(URI server, ServerToken token, String authorityPem) {
    private static final String OTHER_CLUSTER = "the token is not for the cluster at ";

    /**
     * Fetches the cluster's CA and verifies it against the token.
     *
     * @throws ServerRequestFailed if the server does not respond, or permanently if it has another cluster's CA
     */
    public static TrustedCluster find(URI server, ServerToken token) throws ServerRequestFailed {
        String authorityPem = unverifiedCa(server);
        String hash = ServerToken.hash(authorityPem);
        if (token.caHash() != null && !token.caHash().equalsIgnoreCase(hash)) {
            throw new ServerRequestFailed(
                    403,
                    OTHER_CLUSTER + server + ": ",
                    "the token's CA hash is %s, but the server's is %s. ".formatted(token.caHash(), hash)
                            + "Copy the token again from server/token on a server of the intended cluster, or correct the address");
        }
        return new TrustedCluster(server, new ServerToken(hash, token.user(), token.password()), authorityPem);
    }

    static boolean isOfOtherCluster(ServerRequestFailed failure) {
        return String.valueOf(failure.getMessage()).startsWith(OTHER_CLUSTER);
    }

    /** Fetches {@code /cacerts} from a server that is not trusted yet. */
    public static String unverifiedCa(URI server) throws ServerRequestFailed {
        return unverified(server).send(ServerRequest.get("/cacerts")).text();
    }

    /** Like {@link #unverifiedCa}, but returns empty if no server responds at the address. */
    public static Optional<String> caIfServing(URI server, Duration connectLimit) {
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(server.getHost(), server.getPort()), (int) connectLimit.toMillis());
        } catch (IOException _) {
            return Optional.empty();
        }
        try {
            return Optional.of(unverifiedCa(server)).filter(text -> text.contains("BEGIN CERTIFICATE"));
        } catch (ServerRequestFailed _) {
            return Optional.empty();
        }
    }

    /** Returns a client that trusts any server. It must send no credentials. */
    public static ServerClient unverified(URI server) {
        return new ServerClient(server, Trust.clientContext(new InsecureTrustManager(), null));
    }

    /** Returns a client that sends the token. */
    public ServerClient client() {
        return new ServerClient(server, Trust.forServers(Pem.certificatesIn(authorityPem), null))
                .authorizedBy(token.authorization());
    }
}
