package io.kvorum.pki;

import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Validates the certificate and key that are to replace a CA. Pure functions. */
public final class CaReplacementCheck {
    private CaReplacementCheck() {}

    /**
     * Returns the error; empty if the files are valid.
     *
     * @param trusted the CAs that the cluster currently trusts; empty if the new CA need not be signed by one
     */
    public static Optional<String> problem(
            List<X509Certificate> bundle, KeyPair keys, List<X509Certificate> trusted, Instant now) {
        if (bundle.isEmpty()) {
            return Optional.of("no certificate found");
        }
        X509Certificate newcomer = bundle.getFirst();
        if (!newcomer.getPublicKey().equals(keys.getPublic())) {
            return Optional.of("the key does not match the first certificate");
        }
        if (newcomer.getBasicConstraints() < 0) {
            return Optional.of("the first certificate is not a CA certificate (basicConstraints CA:TRUE is missing)");
        }
        if (newcomer.getNotAfter().toInstant().isBefore(now)) {
            return Optional.of(
                    "the certificate expired at " + newcomer.getNotAfter().toInstant());
        }
        if (!trusted.isEmpty() && !leadsTo(trusted, newcomer, bundle)) {
            return Optional.of(
                    "the certificate is not signed by a CA that the cluster currently trusts, so existing nodes "
                            + "would reject it");
        }
        return Optional.empty();
    }

    private static boolean leadsTo(
            List<X509Certificate> trusted, X509Certificate newcomer, List<X509Certificate> bundle) {
        X509Certificate current = newcomer;
        for (int steps = 0; steps <= bundle.size(); steps++) {
            X509Certificate child = current;
            if (trusted.stream().anyMatch(anchor -> anchor.equals(child) || Trust.isSignedBy(child, anchor))) {
                return true;
            }
            Optional<X509Certificate> issuer = bundle.stream()
                    .filter(one -> !one.equals(child) && Trust.isSignedBy(child, one))
                    .findFirst();
            if (issuer.isEmpty()) {
                return false;
            }
            current = issuer.get();
        }
        return false;
    }
}
