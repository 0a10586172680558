package io.kvorum.etcdserver.transport;

import io.kvorum.http.Tls;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the TLS context of the etcd port. Uses BoringSSL, which needs no JIT warm-up, or the JDK if its library cannot be loaded.
 * Thread-safe.
 */
final class ServerTls {
    private static final Logger log = LoggerFactory.getLogger(ServerTls.class);

    private ServerTls() {}

    static SslContext context(Tls tls) {
        if (!OpenSsl.isAvailable()) {
            log.atWarn()
                    .addKeyValue("reason", OpenSsl.unavailabilityCause().getMessage())
                    .log("netty's native tls library is unavailable; using java's tls, which needs more cpu time");
        }
        return context(tls, OpenSsl.isAvailable() ? SslProvider.OPENSSL_REFCNT : SslProvider.JDK);
    }

    /**
     * Client certificates are optional in the handshake, so that probes and Prometheus can read the HTTP endpoints; an interceptor
     * rejects gRPC calls without one. HTTP/1.1 is preferred, because gRPC clients offer only h2.
     *
     * <p>The key and trust managers are called for each handshake, so certificates can change at run time.
     */
    static SslContext context(Tls tls, SslProvider provider) {
        ClientAuth clients = switch (tls.clientCertificates()) {
            case NONE -> ClientAuth.NONE;
            case WANTED, NEEDED -> ClientAuth.OPTIONAL;
        };
        ApplicationProtocolConfig protocols = new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                "http/1.1",
                "h2");
        try {
            var builder = SslContextBuilder.forServer(tls.keys());
            if (!tls.rules().cipherSuites().isEmpty()) {
                builder.ciphers(tls.rules().cipherSuites(), SupportedCipherSuiteFilter.INSTANCE);
            }
            return builder.sslProvider(provider)
                    .trustManager(tls.trust())
                    .clientAuth(clients)
                    .applicationProtocolConfig(protocols)
                    .protocols(tls.rules().versions())
                    .build();
        } catch (SSLException e) {
            throw new IllegalArgumentException(
                    "failed to create a TLS context from the keys and certificates of the etcd API", e);
        }
    }
}
