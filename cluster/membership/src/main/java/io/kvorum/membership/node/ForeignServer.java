package io.kvorum.membership.node;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.TrustedCluster;
import io.kvorum.membership.formation.SiteKey;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ServerToken;
import io.kvorum.serverconnection.balancer.ServerList;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether an agent follows a server of another cluster that responds at its {@code --server} address. Sends no credentials to that
 * server. Not thread-safe.
 */
public final class ForeignServer {
    private static final Logger LOG = LoggerFactory.getLogger(ForeignServer.class);
    private static final Duration LIMIT = Duration.ofSeconds(3);
    private static final String REMEDY =
            "To join that cluster, give this agent the full token from server/token of that server."
                    + " k3s-agent-uninstall.sh also ends the membership, but sets the volumes aside";

    private final JoiningNode node;
    private final ServerToken token;
    private Verdict reported = new None();

    sealed interface Verdict {}

    /** The address has a server of the node's own cluster, or none. */
    record None() implements Verdict {}

    /** The server has proved that its cluster has the token, and has replaced the node's cluster. */
    record Successor(String caPem) implements Verdict {}

    record Ignored(String reason) implements Verdict {
        void log() {
            LOG.atError()
                    .addKeyValue("reason", reason)
                    .addKeyValue("remedy", REMEDY)
                    .log("the server belongs to another cluster; this node stays in its own");
        }
    }

    public ForeignServer(JoiningNode node, ServerToken token) {
        this.node = node;
        this.token = token;
    }

    /**
     * Checks the address of a running node, if no server of its cluster responds.
     *
     * @param restart makes the node start again for the given reason, and thereby join the other cluster
     */
    public void check(ServerClient servers, List<X509Certificate> authorities, Consumer<String> restart) {
        Verdict verdict = fetch(servers, "/ping").isPresent() ? new None() : judge(authorities, false);
        switch (verdict) {
            case None _ -> {}
            case Successor _ -> restart.accept("the server was installed again with this node's token");
            case Ignored ignored -> {
                if (!ignored.equals(reported)) {
                    ignored.log();
                }
            }
        }
        reported = verdict;
    }

    /**
     * @param authorities the server CAs of the node's cluster
     * @param isReconfigured true if the address or the token is new, so that the administrator expects a change
     * @throws JoinRejected if the node is reconfigured, cannot verify the server, and finds no server of its own cluster
     */
    Verdict judge(List<X509Certificate> authorities, boolean isReconfigured) {
        Optional<String> foreign = caOf(node.server()).filter(pem -> !isOf(authorities, pem));
        if (foreign.isEmpty()) {
            return new None();
        }
        Optional<String> doubt = doubt(foreign.get());
        List<Optional<String>> known = new ServerList(
                        node.serverList(), node.server().toString())
                .read().stream()
                        .map(address -> caOf(URI.create("https://" + address.authority())))
                        .toList();
        boolean isAlive = known.stream().flatMap(Optional::stream).anyMatch(pem -> isOf(authorities, pem));
        if (doubt.isPresent()) {
            if (isReconfigured && !isAlive) {
                throw rejection(doubt.get());
            }
            return new Ignored("%s has another CA, and %s".formatted(node.server(), doubt.get()));
        }
        boolean mayReturn = known.size() > 1 && !known.stream().allMatch(foreign::equals);
        if (!isReconfigured && (isAlive || mayReturn)) {
            return new Ignored("%s has another CA and this node's token, but other servers of this node's cluster %s"
                    .formatted(node.server(), isAlive ? "still run" : "may return"));
        }
        return new Successor(foreign.get());
    }

    /** @throws JoinRejected unless the server proves that the cluster with this CA has the token */
    void requireProof(String caPem) {
        doubt(caPem).ifPresent(doubt -> {
            throw rejection(doubt);
        });
    }

    private JoinRejected rejection(String doubt) {
        return new JoinRejected("%s belongs to another cluster than the one that this node has joined, and %s. %s"
                .formatted(node.server(), doubt, REMEDY));
    }

    /** Returns the reason why the cluster with this CA is not known to be the token's. */
    private Optional<String> doubt(String caPem) {
        if (token.caHash() != null) {
            return Optional.of("the token has the CA hash of this node's cluster");
        }
        if (!SiteKey.isStrong(token.password())) {
            return Optional.of("a short token of fewer than 32 random characters cannot verify it");
        }
        try {
            String proof = TrustedCluster.unverified(node.server())
                    .send(ServerRequest.get(SiteKey.PROOF_PATH).within(LIMIT))
                    .read(ServerJson.Message.class)
                    .message();
            return new SiteKey(token.password()).proves(ServerToken.hash(caPem), proof)
                    ? Optional.empty()
                    : Optional.of("its server token is not this node's token");
        } catch (ServerRequestFailed failure) {
            return Optional.of("it has not proved that it has the token: " + failure.reason());
        }
    }

    private static boolean isOf(List<X509Certificate> authorities, String caPem) {
        return JoinedCluster.isSameCluster(authorities, Pem.certificatesIn(caPem));
    }

    private static Optional<String> caOf(URI server) {
        try {
            return fetch(TrustedCluster.unverified(server), "/cacerts")
                    .filter(pem -> !Pem.certificatesIn(pem).isEmpty());
        } catch (PkiException malformed) {
            return Optional.empty();
        }
    }

    private static Optional<String> fetch(ServerClient client, String path) {
        try {
            return Optional.of(
                    client.send(ServerRequest.get(path).within(LIMIT)).text());
        } catch (ServerRequestFailed _) {
            return Optional.empty();
        }
    }
}
