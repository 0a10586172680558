package io.kvorum.sql.dialect;

import io.kvorum.pki.Identity;
import io.kvorum.pki.InsecureTrustManager;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Properties;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.postgresql.ssl.WrappedFactory;

/**
 * The TLS socket factory that the driver instantiates by name. Unlike the driver's own, it reads keys and certificates in every PEM
 * format. Hostname verification is left to the driver.
 */
public final class PostgresTls extends WrappedFactory {
    static final String AUTHORITY = "sslrootcert";
    static final String CERTIFICATE = "sslcert";
    static final String KEY = "sslkey";

    /** @param properties the connection properties */
    public PostgresTls(Properties properties) throws IOException, GeneralSecurityException {
        String certificate = properties.getProperty(CERTIFICATE);
        String key = properties.getProperty(KEY);
        KeyManager identity = certificate == null || key == null
                ? null
                : new ReloadableKeyManager(new Identity(
                        Pem.keyPairIn(Files.readString(Path.of(key))).getPrivate(),
                        Pem.certificates(Path.of(certificate))));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                identity == null ? null : new KeyManager[] {identity},
                trust(properties.getProperty(AUTHORITY), properties.getProperty("sslmode", "prefer")),
                null);
        factory = context.getSocketFactory();
    }

    /** As in libpq, a configured CA is always used, and the system's CAs only if verification is requested. */
    private static TrustManager @Nullable [] trust(@Nullable String authority, String mode) {
        if (authority != null) {
            return new TrustManager[] {Trust.in(Pem.certificates(Path.of(authority)))};
        }
        return mode.startsWith("verify") ? null : new TrustManager[] {new InsecureTrustManager()};
    }
}
