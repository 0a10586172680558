package io.kvorum.pki;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Creates TLS settings that trust only the given CAs. */
public final class Trust {
    private Trust() {}

    public static X509ExtendedTrustManager in(List<X509Certificate> authorities) {
        return in(authorities, InstantSource.system());
    }

    /**
     * Returns a trust manager that tolerates a clock that is behind. It accepts certificates that are not valid yet, because the
     * cluster's own CA must have issued them before they were presented.
     */
    public static X509ExtendedTrustManager in(List<X509Certificate> authorities, InstantSource clock) {
        return new ClockSkewTrustManager(authorities, clock);
    }

    /** Returns a client TLS context that trusts these CAs and presents the identity, if any. */
    public static SSLContext clientContext(List<X509Certificate> authorities, @Nullable KeyManager identity) {
        return clientContext(in(authorities), identity);
    }

    /** Returns a client TLS context with a custom trust manager. */
    public static SSLContext clientContext(X509ExtendedTrustManager trust, @Nullable KeyManager identity) {
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(identity == null ? null : new KeyManager[] {identity}, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new PkiException("cannot set up TLS", e);
        }
    }

    /** Returns a client TLS context that trusts the cluster's API servers at any address. */
    public static SSLContext forServers(List<X509Certificate> authorities, @Nullable KeyManager identity) {
        return clientContext(new ClusterCaTrustManager(authorities), identity);
    }

    /** Like {@link #forServers}, with the CA and the administrator's certificate in a local server's {@code tls} directory. */
    public static SSLContext forLocalAdmin(Path directory) {
        var admin = new ReloadableKeyManager(Identity.localAdmin(directory));
        return forServers(Pem.certificates(directory.resolve("server-ca.crt")), admin);
    }

    /** Returns true if a certificate names this issuer and bears its signature. */
    public static boolean isSignedBy(X509Certificate child, X509Certificate issuer) {
        if (!child.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
            return false;
        }
        try {
            child.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Returns true if the first CA certificate signed the leaf, and the leaf's chain has no damaged copy of a CA certificate. */
    public static boolean isIntact(List<X509Certificate> chain, List<X509Certificate> authorities) {
        return isSignedBy(chain.getFirst(), authorities.getFirst())
                && chain.stream()
                        .skip(1)
                        .filter(each -> !authorities.contains(each))
                        .noneMatch(each -> authorities.stream().anyMatch(original -> isCopy(each, original)));
    }

    /** Local damage leaves the signature, or else the serial number and the validity. */
    private static boolean isCopy(X509Certificate one, X509Certificate other) {
        return Arrays.equals(one.getSignature(), other.getSignature())
                || (one.getSerialNumber().equals(other.getSerialNumber())
                        && one.getNotAfter()
                                .toInstant()
                                .equals(other.getNotAfter().toInstant()));
    }
}
