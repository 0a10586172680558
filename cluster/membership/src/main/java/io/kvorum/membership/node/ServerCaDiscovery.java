package io.kvorum.membership.node;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.membership.TrustedCluster;
import io.kvorum.nodestate.history.NodeHistory;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.Trust;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the server CA of the token's cluster. If the node has joined another cluster, it leaves that one, but only after the token has
 * identified the new CA and the new cluster has accepted the token. The new CA is stored last, so a start after a power loss repeats the
 * steps. Not thread-safe.
 */
public final class ServerCaDiscovery {
    private static final Logger LOG = LoggerFactory.getLogger(ServerCaDiscovery.class);

    private final JoiningNode node;
    private final ServerToken token;
    private final CountDownLatch closing;
    private final JoinedCluster joined;
    private final ForeignServer foreignServer;

    /** Removes what the previous cluster runs on this node. Must be idempotent. */
    public interface Departure {
        void run() throws InterruptedException;
    }

    /** @param closing stops the wait for servers */
    public ServerCaDiscovery(JoiningNode node, NodeHistory history, ServerToken token, CountDownLatch closing) {
        this.node = node;
        this.token = token;
        this.closing = closing;
        this.joined = new JoinedCluster(node, history.identity());
        this.foreignServer = new ForeignServer(node, token);
    }

    /**
     * Reads the CA from disk if it is that of the token's cluster, or else fetches it from a server, retrying indefinitely.
     *
     * @throws JoinRejected if the server is not in the token's cluster, or rejects the token; no file has changed then
     */
    public List<X509Certificate> find(Departure departure) throws InterruptedException {
        Optional<String> stored = joined.serverCa();
        boolean isCorrected = !joined.identity().hasRunKubelet() && joined.hasOtherSettings(token);
        String pem = stored.filter(each -> !isCorrected && matchesToken(each)).isPresent()
                ? keptOrReplaced(stored.get())
                : download();
        List<X509Certificate> authorities = Pem.certificatesIn(pem);
        if (joined.isOtherThan(authorities)) {
            requireAcceptedToken(authorities);
            LOG.atWarn()
                    .addKeyValue("server", node.server())
                    .log(
                            "the token is for another cluster; removing the previous cluster's pods and credentials, and keeping the volumes' data");
            departure.run();
            joined.discard();
        }
        if (!stored.equals(Optional.of(pem))) {
            CertificateFile.write(node.serverCa(), pem);
        }
        joined.saveSettings(token);
        return authorities;
    }

    private boolean matchesToken(String pem) {
        return token.caHash() == null || token.caHash().equalsIgnoreCase(ServerToken.hash(pem));
    }

    /** Only the server can tell which cluster a short token is for. */
    private String keptOrReplaced(String stored) {
        if (token.caHash() != null) {
            return stored;
        }
        return switch (foreignServer.judge(Pem.certificatesIn(stored), joined.hasOtherSettings(token))) {
            case ForeignServer.None _ -> stored;
            case ForeignServer.Successor successor -> successor.caPem();
            case ForeignServer.Ignored ignored -> {
                ignored.log();
                yield stored;
            }
        };
    }

    private String download() throws InterruptedException {
        String pem = new JoinRetry(closing).until("the cluster CA", () -> TrustedCluster.unverifiedCa(node.server()));
        List<X509Certificate> authorities = Pem.certificatesIn(pem);
        String hash = ServerToken.hash(pem);
        if (authorities.isEmpty()) {
            throw new JoinRejected(node.server() + " responded, but is not a cluster server");
        }
        if (!matchesToken(pem)) {
            throw new JoinRejected(
                    ("%s does not belong to the token's cluster: the token's CA hash is %s, but this CA's hash is %s; "
                                    + "check --server and --token")
                            .formatted(node.server(), token.caHash(), hash));
        }
        if (token.caHash() == null && joined.isOtherThan(authorities)) {
            foreignServer.requireProof(pem);
        } else if (token.caHash() == null) {
            LOG.atWarn()
                    .addKeyValue("hash", hash)
                    .log("the token has no CA hash, so the first server that responded is trusted; use the full token "
                            + "from server/token to verify the cluster CA");
        }
        return pem;
    }

    private void requireAcceptedToken(List<X509Certificate> authorities) throws InterruptedException {
        ServerClient client = new ServerClient(node.server(), Trust.forServers(authorities, null))
                .authorizedBy(token.as("node").authorization());
        var _ = new JoinRetry(closing)
                .until("the client CA", () -> client.send(ServerRequest.get("/v1-k3s/client-ca.crt")));
    }
}
