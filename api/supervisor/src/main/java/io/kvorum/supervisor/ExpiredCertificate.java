package io.kvorum.supervisor;

import io.kvorum.http.Exchange;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.Trust;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * The expired client certificate of a kubelet, with which its agent asks for a new one after a long time without power. It is sent in a
 * header, because a TLS handshake rejects it. Stateless.
 */
public final class ExpiredCertificate {
    public static final String PATH = "/v1-k3s/expired-client-kubelet.crt";
    public static final String HEADER = "Kvorum-Expired-Certificate";

    private ExpiredCertificate() {}

    public static String headerValue(List<X509Certificate> chain) {
        return Base64.getEncoder().encodeToString(Pem.encode(chain).getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Returns the certificate in the request, if one of these CAs issued it to a client for this key. The caller has proved that it has
     * the key by signing its certificate request.
     */
    static Optional<X509Certificate> verified(Exchange exchange, PublicKey key, List<X509Certificate> authorities) {
        try {
            byte[] pem = Base64.getDecoder()
                    .decode(exchange.requestHeaders().first(HEADER).orElse(""));
            List<X509Certificate> chain = Pem.certificatesIn(new String(pem, StandardCharsets.US_ASCII));
            if (chain.isEmpty() || !chain.getFirst().getPublicKey().equals(key)) {
                return Optional.empty();
            }
            Instant whileValid = chain.getFirst().getNotBefore().toInstant();
            Trust.in(authorities, InstantSource.fixed(whileValid))
                    .checkClientTrusted(chain.toArray(X509Certificate[]::new), key.getAlgorithm());
            return Optional.of(chain.getFirst());
        } catch (IllegalArgumentException | PkiException | CertificateException _) {
            return Optional.empty();
        }
    }
}
