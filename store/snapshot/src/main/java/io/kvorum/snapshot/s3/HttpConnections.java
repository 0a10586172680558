package io.kvorum.snapshot.s3;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;

/** Opens connections to a bucket, through a proxy if the settings or the environment specify one. Thread-safe. */
final class HttpConnections implements UrlConnectionFactory {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(10);
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(60);

    private final S3Settings.Connection settings;
    /** The TLS socket factory. Empty if TLS is not used, because reading the host's CAs is slow. */
    private final Optional<SSLSocketFactory> tls;

    /** @throws BucketFailure if the configured CA is invalid */
    HttpConnections(S3Settings.Connection settings) {
        this.settings = settings;
        this.tls = settings.isPlain() && settings.authority().isEmpty() ? Optional.empty() : Optional.of(tls(settings));
    }

    private static SSLSocketFactory tls(S3Settings.Connection settings) {
        TrustManager trusted = settings.isUnverified()
                ? TrustedCertificates.trustingAll()
                : TrustedCertificates.of(settings.authority(), TrustedCertificates.MACHINE);
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {trusted}, null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("TLS is not available in this JVM", e);
        }
    }

    @Override
    public HttpURLConnection createConnection(URI target) {
        Optional<ProxyAddress> proxy = proxy(target);
        HttpURLConnection connection =
                open(target, proxy.map(ProxyAddress::proxy).orElse(Proxy.NO_PROXY));
        connection.setConnectTimeout((int) CONNECT_LIMIT.toMillis());
        connection.setReadTimeout((int) SILENCE_LIMIT.toMillis());
        if (connection instanceof HttpsURLConnection secure) {
            tls.ifPresent(secure::setSSLSocketFactory);
            if (settings.isUnverified()) {
                secure.setHostnameVerifier((host, session) -> true);
            }
        }
        proxy.flatMap(ProxyAddress::credentials).ifPresent(credentials -> authenticate(connection, credentials));
        return connection;
    }

    private Optional<ProxyAddress> proxy(URI target) {
        try {
            return settings.proxies().forTarget(target);
        } catch (IllegalArgumentException e) {
            throw new BucketFailure(String.valueOf(e.getMessage()), e);
        }
    }

    private static HttpURLConnection open(URI target, Proxy proxy) {
        try {
            return (HttpURLConnection) target.toURL().openConnection(proxy);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Authenticates to the proxy. With TLS, sends the credentials only in response to the proxy's challenge, because a request header
     * would go through the tunnel to the bucket. Without TLS, sends the credentials preemptively, because a request body cannot be
     * resent.
     */
    private static void authenticate(HttpURLConnection connection, ProxyAddress.Credentials credentials) {
        if (connection instanceof HttpsURLConnection) {
            connection.setAuthenticator(new SingleUseAuthenticator(credentials));
        } else {
            byte[] text = (credentials.user() + ":" + credentials.password()).getBytes(StandardCharsets.UTF_8);
            connection.setRequestProperty(
                    "Proxy-Authorization", "Basic " + Base64.getEncoder().encodeToString(text));
        }
    }

    /**
     * Sends the proxy credentials only once: a second challenge means that they were rejected, and repeated failures can lock an
     * account.
     */
    private static final class SingleUseAuthenticator extends Authenticator {
        private final ProxyAddress.Credentials credentials;
        private final AtomicBoolean isGiven = new AtomicBoolean();

        SingleUseAuthenticator(ProxyAddress.Credentials credentials) {
            this.credentials = credentials;
        }

        @Override
        protected @Nullable PasswordAuthentication getPasswordAuthentication() {
            return getRequestorType() == RequestorType.PROXY && isGiven.compareAndSet(false, true)
                    ? new PasswordAuthentication(
                            credentials.user(), credentials.password().toCharArray())
                    : null;
        }
    }
}
