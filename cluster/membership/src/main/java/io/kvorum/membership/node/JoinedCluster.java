package io.kvorum.membership.node;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.Sha256;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.history.NodeIdentity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** The files that an agent keeps of the cluster that it has joined. Used by one thread at a time. */
record JoinedCluster(JoiningNode node, NodeIdentity identity) {
    /** The serving certificate is last, because it identifies the cluster of the others. */
    private static final List<String> LEAVES =
            List.of("client-kubelet", "client-kube-proxy", "client-k3s-controller", "serving-kubelet");

    /** Returns true if one CA bundle continues the other, as after a rotation. */
    static boolean isSameCluster(List<X509Certificate> previous, List<X509Certificate> present) {
        return previous.stream()
                .anyMatch(old -> present.stream()
                        .anyMatch(
                                each -> each.getPublicKey().equals(old.getPublicKey()) || Trust.isSignedBy(each, old)));
    }

    Optional<String> serverCa() {
        Path file = node.serverCa();
        try {
            return CertificateFile.read(file).isEmpty() ? Optional.empty() : Optional.of(Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /**
     * Returns true if the node has joined a cluster other than the one with these server CAs. The serving certificate decides, because the
     * stored CA may have been deleted, or replaced by release 1.1.0 without the credentials.
     */
    boolean isOtherThan(List<X509Certificate> authorities) {
        return servingIssuers()
                .or(this::storedAuthorities)
                .filter(previous -> !isSameCluster(previous, authorities))
                .isPresent();
    }

    /** A CA without credentials is left from a join that was rejected. */
    private Optional<List<X509Certificate>> storedAuthorities() {
        try {
            return identity.serverCa()
                    .filter(_ -> identity.hasRunKubelet())
                    .map(Pem::certificatesIn)
                    .filter(all -> !all.isEmpty());
        } catch (PkiException damaged) {
            return Optional.empty();
        }
    }

    private Optional<List<X509Certificate>> servingIssuers() {
        try {
            List<X509Certificate> chain = Pem.completeChain(node.directory().resolve(LEAVES.getLast() + ".crt"));
            return chain.size() > 1 && Trust.isSignedBy(chain.get(0), chain.get(1))
                    ? Optional.of(chain.subList(1, chain.size()))
                    : Optional.empty();
        } catch (PkiException missingOrDamaged) {
            return Optional.empty();
        }
    }

    /** Deletes all but the server CA. The node password stays, so that the node can return under its name. */
    void discard() {
        List.of(NodeFile.SERVER_LIST, NodeFile.CLUSTER_SETTINGS, NodeFile.AGENT_CLIENT_CA)
                .forEach(row -> node.record(row).delete());
        for (String leaf : LEAVES) {
            for (String suffix : List.of(".crt.pending", ".key", ".crt")) {
                AtomicFile.delete(node.directory().resolve(leaf + suffix));
            }
        }
    }

    /** Returns true if the administrator has changed the server address or the token since the last start. */
    boolean hasOtherSettings(ServerToken token) {
        return node.record(NodeFile.JOIN_SETTINGS)
                .read()
                .filter(stored -> !stored.equals(hash(token)))
                .isPresent();
    }

    void saveSettings(ServerToken token) {
        node.record(NodeFile.JOIN_SETTINGS).update(hash(token));
    }

    private String hash(ServerToken token) {
        return Sha256.hmacHex(token.password(), node.server().toString());
    }
}
