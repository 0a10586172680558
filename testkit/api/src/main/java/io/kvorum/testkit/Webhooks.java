package io.kvorum.testkit;

import io.kvorum.testkit.process.Session;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** A certificate for 127.0.0.1 and localhost, with which a test serves admission and conversion webhooks. Immutable. */
public final class Webhooks {
    private final Session session;
    private final byte[] key;
    private final String certificatePem;

    Webhooks(Session session) {
        List<String> identity = session.call("webhook-identity");
        this.session = session;
        this.key = Base64.getDecoder().decode(identity.get(0));
        this.certificatePem = identity.get(1);
    }

    /** Returns a TLS context that presents the certificate, for a server such as the JDK's {@code HttpsServer}. */
    public SSLContext sslContext() {
        try {
            char[] password = "in-memory".toCharArray();
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setKeyEntry(
                    "webhook",
                    KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key)),
                    password,
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(
                                    new ByteArrayInputStream(certificatePem.getBytes(StandardCharsets.US_ASCII)))
                            .toArray(Certificate[]::new));
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, password);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), null, null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("failed to create a TLS context for the webhook certificate", e);
        }
    }

    /** Returns the certificate chain in PEM, for a server that is configured with files. */
    public String certificatePem() {
        return certificatePem;
    }

    /** Returns the private key in PEM (PKCS #8). */
    public String privateKeyPem() {
        return "-----BEGIN PRIVATE KEY-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key) + "\n-----END PRIVATE KEY-----\n";
    }

    /** Returns the value for {@code clientConfig.caBundle}: the CA certificate in Base64. */
    public String caBundle() {
        return session.caBundle();
    }

    /**
     * Points webhooks at {@code https://127.0.0.1:port} instead of their Service or URL, keeps their paths, and sets their CA bundle.
     *
     * @param name the name of a ValidatingWebhookConfiguration, a MutatingWebhookConfiguration, or a CustomResourceDefinition with a
     *     conversion webhook
     */
    public void redirect(String name, int port) {
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("the port must be from 1 to 65535, got " + port);
        }
        session.call("redirect-webhooks", name, port, caBundle());
    }
}
