package io.kvorum.apiserver.proxy;

import io.kvorum.pki.InsecureTrustManager;
import io.kvorum.pki.Pem;
import io.kvorum.pki.Trust;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Arrays;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * A Service that the API server itself calls over TLS, as an APIService or a webhook names it.
 *
 * @param port the Service's, not its pods'
 */
public record ServiceReference(String namespace, String name, int port, Proof proof) {
    /** The way to verify the server's certificate. */
    public sealed interface Proof {
        /** Verify against these CAs, in PEM. */
        record By(String authorities) implements Proof {}

        /** Verify against the host's trusted CAs. */
        record ByMachine() implements Proof {}

        /** Skip verification. */
        record None() implements Proof {}
    }

    public ServiceReference provenBy(Proof other) {
        return new ServiceReference(namespace, name, port, other);
    }

    /** Returns the DNS name that the Service's certificate must match. */
    String serverName() {
        return name + "." + namespace + ".svc";
    }

    /** @throws io.kvorum.pki.PkiException if the CA bundle is invalid */
    X509ExtendedTrustManager trust() {
        return switch (proof) {
            case Proof.By by -> new ServiceCertificate(Trust.in(Pem.certificatesIn(by.authorities())), serverName());
            case Proof.ByMachine _ -> new ServiceCertificate(trustOfMachine(), serverName());
            case Proof.None _ -> new InsecureTrustManager();
        };
    }

    private static X509TrustManager trustOfMachine() {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            return Arrays.stream(factory.getTrustManagers())
                    .filter(X509TrustManager.class::isInstance)
                    .map(X509TrustManager.class::cast)
                    .findFirst()
                    .orElseThrow();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no trusted CAs", e);
        }
    }
}
