package io.kvorum.apiserver.authn;

import io.kvorum.model.ExpiringCache;
import io.kvorum.model.Sha256;
import io.kvorum.model.SubjectName;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.X509TrustManager;

/** Authenticates client certificates: the common name is the user, and each organization is a group. Thread-safe. */
final class ClientCertificates {
    /** How long a verified chain is cached. Verification costs more than the rest of a small request. */
    private static final Duration REMEMBERED = Duration.ofMinutes(5);

    private final X509TrustManager trust;
    private final InstantSource clock;
    private final ExpiringCache<X509Certificate, Caller> verified;

    ClientCertificates(X509TrustManager trust, InstantSource clock) {
        this.trust = trust;
        this.clock = clock;
        this.verified = new ExpiringCache<>(clock);
    }

    /** Returns the caller that the certificate chain identifies; empty for a chain that no client CA signed. */
    Optional<Caller> caller(List<X509Certificate> chain) {
        X509Certificate leaf = chain.getFirst();
        Optional<Caller> known = verified.find(leaf);
        if (known.isPresent()) {
            return known;
        }
        Optional<Caller> caller = verify(chain);
        caller.ifPresent(each -> verified.keep(
                leaf,
                each,
                earlier(clock.instant().plus(REMEMBERED), leaf.getNotAfter().toInstant())));
        return caller;
    }

    private Optional<Caller> verify(List<X509Certificate> chain) {
        try {
            trust.checkClientTrusted(
                    chain.toArray(X509Certificate[]::new),
                    chain.getFirst().getPublicKey().getAlgorithm());
            return named(chain.getFirst());
        } catch (CertificateException untrusted) {
            return Optional.empty();
        }
    }

    private static Optional<Caller> named(X509Certificate leaf) throws CertificateEncodingException {
        SubjectName subject = SubjectName.of(leaf);
        Map<String, List<String>> extra =
                Map.of("authentication.kubernetes.io/credential-id", List.of("X509SHA256=" + fingerprint(leaf)));
        return subject.commonName().isEmpty()
                ? Optional.empty()
                : Optional.of(new Caller(subject.commonName(), "", subject.organizations(), extra));
    }

    private static String fingerprint(X509Certificate leaf) throws CertificateEncodingException {
        return Sha256.hex(leaf.getEncoded());
    }

    private static Instant earlier(Instant one, Instant other) {
        return one.isBefore(other) ? one : other;
    }
}
