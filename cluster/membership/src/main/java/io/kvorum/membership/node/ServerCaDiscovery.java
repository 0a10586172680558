package io.kvorum.membership.node;

import io.kvorum.membership.TrustedCluster;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ServerToken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the cluster's server CA and verifies it against the token's CA hash. */
public final class ServerCaDiscovery {
    private static final Logger LOG = LoggerFactory.getLogger(ServerCaDiscovery.class);

    private final JoiningNode node;
    private final ServerToken token;
    private final CountDownLatch closing;

    /** @param closing stops the wait for servers */
    public ServerCaDiscovery(JoiningNode node, ServerToken token, CountDownLatch closing) {
        this.node = node;
        this.token = token;
        this.closing = closing;
    }

    /**
     * Reads the CA from disk if it matches the token, or else fetches it from a server, retrying indefinitely.
     *
     * @throws JoinRejected if the server is not in the token's cluster
     */
    public List<X509Certificate> find() throws InterruptedException {
        Optional<String> present = present();
        if (present.isPresent()) {
            return Pem.certificatesIn(present.get());
        }
        String pem = new JoinRetry(closing).until("the cluster CA", this::ask);
        String hash = ServerToken.hash(pem);
        if (token.caHash() == null) {
            LOG.atWarn()
                    .addKeyValue("hash", hash)
                    .log("the token has no CA hash, so the first server that responded is trusted; use the full token "
                            + "from server/token to verify the cluster CA");
        } else if (!token.caHash().equalsIgnoreCase(hash)) {
            throw new JoinRejected(
                    ("%s does not belong to the token's cluster: the token's CA hash is %s, but this CA's hash is %s; "
                                    + "check --server and --token")
                            .formatted(node.server(), token.caHash(), hash));
        }
        CertificateFile.write(node.serverCa(), pem);
        return Pem.certificatesIn(pem);
    }

    private Optional<String> present() {
        Path file = node.serverCa();
        try {
            if (CertificateFile.read(file).isEmpty()) {
                return Optional.empty();
            }
            String pem = Files.readString(file);
            boolean isPinned = token.caHash() == null || token.caHash().equalsIgnoreCase(ServerToken.hash(pem));
            return isPinned ? Optional.of(pem) : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    private String ask() throws IOException {
        String pem = TrustedCluster.unverifiedCa(node.server());
        if (Pem.certificatesIn(pem).isEmpty()) {
            throw new JoinRejected(node.server() + " responded, but is not a cluster server");
        }
        return pem;
    }
}
