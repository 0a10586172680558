package io.kvorum.etcdctl.wire;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.kvorum.pki.InsecureTrustManager;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** The PEM files named by the TLS flags, read once: the trusted CAs and the client's identity. */
final class TlsFiles {
    private final TrustManager @Nullable [] trust;
    private final KeyManager @Nullable [] identity;

    private TlsFiles(TrustManager @Nullable [] trust, KeyManager @Nullable [] identity) {
        this.trust = trust;
        this.identity = identity;
    }

    static TlsFiles read(ConnectionSettings settings) {
        try {
            TrustManager[] trust = settings.skipVerification()
                    ? new TrustManager[] {new InsecureTrustManager()}
                    : settings.cacert().isEmpty() ? null : new TrustManager[] {trust(settings.cacert())};
            KeyManager[] identity = settings.cert().isEmpty() ? null : new KeyManager[] {identity(settings)};
            return new TlsFiles(trust, identity);
        } catch (IOException | GeneralSecurityException | PkiException e) {
            throw new ConnectionException(
                    ConnectionException.Stage.FILES,
                    (e instanceof PkiException ? e.getCause() : e) instanceof NoSuchFileException missing
                            ? "open " + missing.getFile() + ": no such file or directory"
                            : "cannot use the TLS files: " + e.getMessage());
        }
    }

    /** Returns the TLS credentials for regular gRPC channels. */
    ChannelCredentials credentials() {
        TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
        if (trust != null) {
            tls.trustManager(trust);
        }
        if (identity != null) {
            tls.keyManager(identity);
        }
        return tls.build();
    }

    /** Creates the TLS context for sockets. */
    SSLContext context() throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(identity, trust, null);
        return context;
    }

    private static ServerTrustManager trust(String file) throws IOException, GeneralSecurityException {
        Set<TrustAnchor> anchors = new HashSet<>();
        for (Certificate each : certificates(file)) {
            anchors.add(new TrustAnchor((X509Certificate) each, null));
        }
        if (anchors.isEmpty()) {
            throw new CertificateException(file + " contains no certificate");
        }
        PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, new X509CertSelector());
        parameters.setRevocationEnabled(false);
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(new CertPathTrustManagerParameters(parameters));
        return new ServerTrustManager((X509ExtendedTrustManager) factory.getTrustManagers()[0]);
    }

    private static KeyManager identity(ConnectionSettings settings) throws IOException, GeneralSecurityException {
        List<X509Certificate> chain = upToRoot(certificates(settings.cert()));
        if (chain.isEmpty()) {
            throw new CertificateException(settings.cert() + " contains no certificate");
        }
        return new ClientKeyManager(chain, Pem.firstPrivateKey(Path.of(settings.key())));
    }

    /** Returns the leaf's chain up to its root. The file may contain more CAs after that chain, for example after a CA rotation. */
    private static List<X509Certificate> upToRoot(Collection<? extends Certificate> file) {
        List<X509Certificate> chain = new ArrayList<>();
        for (Certificate each : file) {
            X509Certificate next = (X509Certificate) each;
            if (!chain.isEmpty() && !chain.getLast().getIssuerX500Principal().equals(next.getSubjectX500Principal())) {
                break;
            }
            chain.add(next);
        }
        return chain;
    }

    private static Collection<? extends Certificate> certificates(String file)
            throws IOException, GeneralSecurityException {
        byte[] pem = Files.readAllBytes(Path.of(file));
        return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem));
    }
}
