package io.kvorum.pki;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.SubjectName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A leaf certificate and its key in two files. The certificate is issued if it is missing, and reissued if it is no longer suitable. */
public final class LeafFiles {
    private static final Logger LOG = LoggerFactory.getLogger(LeafFiles.class);
    /** K3s renews leaf certificates that expire in less than 120 days. */
    private static final Duration RENEW_BEFORE_END = Duration.ofDays(120);

    private final Path certificateFile;
    private final Path keyFile;

    public LeafFiles(Path directory, String name) {
        this.certificateFile = directory.resolve(name + ".crt");
        this.keyFile = directory.resolve(name + ".key");
    }

    public Path certificateFile() {
        return certificateFile;
    }

    public Path keyFile() {
        return keyFile;
    }

    /**
     * Returns the identity on disk if this CA signed it, it matches the profile and it does not expire soon; otherwise issues a new one.
     * If the clock is outside the CA's validity period, expiry cannot be judged and the existing one is kept.
     */
    public Identity ensure(CertificateAuthority authority, LeafProfile profile, Instant now) {
        Optional<Identity> present = present().filter(identity -> fits(identity, authority, profile, now));
        if (present.isPresent()) {
            return present.get();
        }
        Identity fresh = authority.issue(profile);
        AtomicFile.write(keyFile, Pem.encode(fresh.key()), "rw-------");
        AtomicFile.write(certificateFile, Pem.encode(fresh.chain()), "rw-r--r--");
        return fresh;
    }

    /**
     * Returns the identity on disk; empty if there is none, or if a crash left its files empty, corrupt or mismatched.
     *
     * @throws PkiException if other users can read the key
     */
    public Optional<Identity> present() {
        if (!Files.exists(certificateFile) || !Files.exists(keyFile)) {
            return Optional.empty();
        }
        SecretFile.rejectIfReadableByOthers(keyFile);
        try {
            KeyPair keys = Pem.ownKeyPair(keyFile);
            List<X509Certificate> chain = Pem.completeChain(certificateFile);
            return keys.getPublic().equals(chain.getFirst().getPublicKey())
                    ? Optional.of(new Identity(keys.getPrivate(), chain))
                    : Optional.empty();
        } catch (PkiException damaged) {
            LOG.atWarn()
                    .addKeyValue("file", certificateFile)
                    .addKeyValue("why", damaged.getMessage())
                    .log("certificate on disk is unusable, issuing a new one");
            return Optional.empty();
        }
    }

    private static boolean fits(Identity present, CertificateAuthority authority, LeafProfile profile, Instant now) {
        X509Certificate leaf = present.certificate();
        return Trust.isIntact(present.chain(), authority.chain())
                && SubjectName.of(leaf).commonName().equals(profile.commonName())
                && (!isPlausible(now, authority) || isInSeason(leaf, now))
                && alternativeNames(leaf).containsAll(canonical(profile.names()));
    }

    private static boolean isPlausible(Instant now, CertificateAuthority authority) {
        return !now.isBefore(authority.certificate().getNotBefore().toInstant())
                && now.isBefore(authority.certificate().getNotAfter().toInstant());
    }

    private static boolean isInSeason(X509Certificate leaf, Instant now) {
        return now.plus(RENEW_BEFORE_END).isBefore(leaf.getNotAfter().toInstant())
                && !now.isBefore(leaf.getNotBefore().toInstant());
    }

    private static Set<String> alternativeNames(X509Certificate leaf) {
        Set<String> names = new HashSet<>();
        try {
            Collection<List<?>> entries = leaf.getSubjectAlternativeNames();
            if (entries != null) {
                entries.forEach(entry -> names.add(entry.get(1).toString()));
            }
        } catch (CertificateParsingException e) {
            throw new PkiException(
                    "the certificate " + leaf.getSubjectX500Principal() + " has malformed subject alternative names",
                    e);
        }
        return canonical(names);
    }

    /** Normalizes IPv6 addresses, which have many notations; other names are unchanged. */
    private static Set<String> canonical(Collection<String> names) {
        Set<String> result = new HashSet<>();
        for (String name : names) {
            boolean isIpv6 = name.indexOf(':') >= 0 && !name.contains("://");
            result.add(isIpv6 ? fullSpelling(name) : name);
        }
        return result;
    }

    private static String fullSpelling(String ipv6) {
        try {
            return java.net.InetAddress.ofLiteral(ipv6).getHostAddress();
        } catch (IllegalArgumentException e) {
            return ipv6;
        }
    }
}
