package io.kvorum.snapshot.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the trust store for the S3 endpoint from the configured CAs, the host's and the Java runtime's. Stateless. */
final class TrustedCertificates {
    private static final Logger LOG = LoggerFactory.getLogger(TrustedCertificates.class);

    /** The paths of the host's CA bundle in common distributions. The first one that exists is used. */
    static final List<Path> MACHINE = List.of(
            Path.of("/etc/ssl/certs/ca-certificates.crt"),
            Path.of("/etc/pki/tls/certs/ca-bundle.crt"),
            Path.of("/etc/ssl/ca-bundle.pem"),
            Path.of("/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem"),
            Path.of("/etc/ssl/cert.pem"));

    private TrustedCertificates() {}

    /**
     * @param named a PEM certificate file, PEM text, or base64-encoded PEM; may be empty
     * @throws BucketFailure if it is none of these
     */
    static X509TrustManager of(String named, List<Path> machine) {
        try {
            List<Certificate> authorities = new ArrayList<>();
            if (!named.isEmpty()) {
                authorities.addAll(certificates(bytes(named)));
                if (authorities.isEmpty()) {
                    throw new BucketFailure("--etcd-s3-endpoint-ca contains no certificate");
                }
            }
            authorities.addAll(ofMachine(machine));
            authorities.addAll(List.of(managerOf(null).getAcceptedIssuers()));
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (int i = 0; i < authorities.size(); i++) {
                trusted.setCertificateEntry("authority-" + i, authorities.get(i));
            }
            return managerOf(trusted);
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new BucketFailure(
                    "--etcd-s3-endpoint-ca must be a PEM certificate file or base64-encoded PEM: " + e, e);
        }
    }

    private static Collection<? extends Certificate> ofMachine(List<Path> places) {
        for (Path place : places) {
            if (Files.isReadable(place)) {
                try {
                    return certificates(Files.readAllBytes(place));
                } catch (IOException | GeneralSecurityException e) {
                    LOG.atWarn()
                            .addKeyValue("file", place)
                            .addKeyValue("found", e.toString())
                            .log("failed to read the host's CA certificates; trusting only those of the Java runtime");
                    return List.of();
                }
            }
        }
        return List.of();
    }

    private static Collection<? extends Certificate> certificates(byte[] text) throws GeneralSecurityException {
        return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(text));
    }

    private static byte[] bytes(String named) throws IOException {
        if (named.contains("-----BEGIN")) {
            return named.getBytes(StandardCharsets.UTF_8);
        }
        return named.length() < 4096 && Files.isRegularFile(Path.of(named))
                ? Files.readAllBytes(Path.of(named))
                : Base64.getMimeDecoder().decode(named);
    }

    /** Trusts any server, for {@code --etcd-s3-skip-ssl-verify}. */
    static X509TrustManager trustingAll() {
        return new X509TrustManager() {
            @Override
            public void checkServerTrusted(X509Certificate[] chain, String type) {}

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String type) {}

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }
        };
    }

    private static X509TrustManager managerOf(@Nullable KeyStore store) throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }
}
