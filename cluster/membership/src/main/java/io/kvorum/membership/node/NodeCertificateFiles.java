package io.kvorum.membership.node;

import io.kvorum.model.SubjectName;
import io.kvorum.pki.ApiServerNames;
import io.kvorum.pki.Identity;
import io.kvorum.pki.KeyPairFiles;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.Trust;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A certificate that a server signed for this node, and its key, in two files. Not thread-safe. */
final class NodeCertificateFiles {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificateFiles.class);
    /** As in K3s, a one-year certificate is renewed in its last four months. */
    private static final Duration RENEW_BEFORE_END = Duration.ofDays(120);

    private final Path certificateFile;
    private final Path keyFile;

    NodeCertificateFiles(Path directory, String name) {
        this.certificateFile = directory.resolve(name + ".crt");
        this.keyFile = directory.resolve(name + ".key");
    }

    /** Like {@link #stored}, unless the certificate has expired. */
    Optional<Identity> present(X509Certificate authority, String commonName, List<String> names, Instant now) {
        return stored(authority, commonName, names).filter(identity -> !hasExpired(identity, now));
    }

    static boolean hasExpired(Identity identity, Instant now) {
        return !now.isBefore(identity.certificate().getNotAfter().toInstant());
    }

    /** Returns the identity on disk if its certificate is signed by this CA and has these names. */
    Optional<Identity> stored(X509Certificate authority, String commonName, List<String> names) {
        new KeyPairFiles(certificateFile, keyFile).completeWrite();
        if (!Files.exists(certificateFile) || !Files.exists(keyFile)) {
            return Optional.empty();
        }
        try {
            KeyPair keys = Pem.ownKeyPair(keyFile);
            List<X509Certificate> chain = Pem.completeChain(certificateFile);
            X509Certificate leaf = chain.getFirst();
            boolean isOurs = leaf.getPublicKey().equals(keys.getPublic())
                    && Trust.isIntact(chain, List.of(authority))
                    && isNamed(leaf, commonName)
                    && holds(leaf, names);
            return isOurs ? Optional.of(new Identity(keys.getPrivate(), chain)) : Optional.empty();
        } catch (PkiException damaged) {
            LOG.atWarn()
                    .addKeyValue("file", certificateFile)
                    .addKeyValue("why", damaged.problem())
                    .log("the certificate on disk is unusable, requesting a new one");
            return Optional.empty();
        }
    }

    private static boolean isNamed(X509Certificate leaf, String commonName) {
        return SubjectName.of(leaf).commonName().equals(commonName);
    }

    static boolean holds(X509Certificate leaf, List<String> names) {
        try {
            Collection<List<?>> present = leaf.getSubjectAlternativeNames();
            return names.isEmpty()
                    || (present != null
                            && present.stream()
                                    .map(each -> String.valueOf(each.get(1)))
                                    .toList()
                                    .containsAll(names.stream()
                                            .map(ApiServerNames::canonical)
                                            .toList()));
        } catch (CertificateParsingException damaged) {
            return false;
        }
    }

    /** Returns true if the certificate is due for renewal. */
    static boolean isDue(Identity identity, Instant now) {
        Instant end = identity.certificate().getNotAfter().toInstant();
        return now.plus(RENEW_BEFORE_END).isAfter(end);
    }

    void write(Identity identity) {
        new KeyPairFiles(certificateFile, keyFile).write(identity.key(), identity.chain());
    }
}
