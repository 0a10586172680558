package io.kvorum.nodestate.migration;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The name in the kubelet's certificates, for a node without a record of it, as in data of K3s and of formats 1 to 5. Stateless. */
public final class CertifiedName {
    private static final Pattern COMMON_NAME = Pattern.compile("(?:^|,)CN=(?:system:node:)?([a-z0-9.-]+)(?:,|$)");

    private CertifiedName() {}

    /** Accepts only a certificate with a valid signature, because damage can turn the name into another valid one. */
    public static Optional<String> of(Path dataDirectory) {
        return certified(
                        dataDirectory,
                        NodeFile.KUBELET_CLIENT_CERTIFICATE,
                        NodeFile.CLIENT_CA,
                        NodeFile.AGENT_CLIENT_CA)
                .or(() -> certified(
                        dataDirectory,
                        NodeFile.KUBELET_SERVING_CERTIFICATE,
                        NodeFile.SERVER_CA,
                        NodeFile.AGENT_SERVER_CA));
    }

    private static Optional<String> certified(
            Path dataDirectory, NodeFile leaf, NodeFile serversCa, NodeFile agentsCa) {
        return certificates(leaf.in(dataDirectory)).stream()
                .limit(1)
                .filter(certificate -> Stream.of(serversCa, agentsCa, leaf)
                        .flatMap(file -> certificates(file.in(dataDirectory)).stream())
                        .anyMatch(issuer -> isSignedBy(certificate, issuer)))
                .flatMap(certificate -> COMMON_NAME
                        .matcher(certificate.getSubjectX500Principal().getName())
                        .results())
                .map(found -> found.group(1))
                .findFirst();
    }

    private static List<X509Certificate> certificates(Path file) {
        try {
            return Files.exists(file) ? Pem.certificates(file) : List.of();
        } catch (PkiException _) {
            return List.of();
        }
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }
}
