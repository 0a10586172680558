package io.kvorum.jraft.wire;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.GrpcSslContexts;
import io.kvorum.raft.MemberId;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Authenticates the peer of a connection. Thread-safe. */
final class Authentication {
    private final PeerSecurity security;

    Authentication(PeerSecurity security) {
        this.security = security;
    }

    /** Returns the server's TLS context; empty if TLS is not used. */
    Optional<SslContext> forServer() {
        return switch (security) {
            case PeerSecurity.PlainOnLoopback _ -> Optional.empty();
            case PeerSecurity.MutualTls tls -> {
                var builder = SslContextBuilder.forServer(tls.keys()).clientAuth(ClientAuth.REQUIRE);
                yield Optional.of(build(builder, tls));
            }
        };
    }

    Optional<SslContext> forClient() {
        return switch (security) {
            case PeerSecurity.PlainOnLoopback _ -> Optional.empty();
            case PeerSecurity.MutualTls tls ->
                Optional.of(build(SslContextBuilder.forClient().keyManager(tls.keys()), tls));
        };
    }

    private static SslContext build(SslContextBuilder builder, PeerSecurity.MutualTls tls) {
        try {
            GrpcSslContexts.configure(builder);
            if (OpenSsl.isAvailable()) {
                // frees a connection's native memory on close, not at the next garbage collection
                builder.sslProvider(SslProvider.OPENSSL_REFCNT);
            }
            if (!tls.rules().cipherSuites().isEmpty()) {
                builder.ciphers(tls.rules().cipherSuites(), SupportedCipherSuiteFilter.INSTANCE);
            }
            return builder.trustManager(new ChainOnlyTrust(tls.trust()))
                    .protocols(tls.rules().versions())
                    .build();
        } catch (SSLException e) {
            throw new IllegalArgumentException("failed to create a TLS context from the peer keys and certificates", e);
        }
    }

    /** Returns true if the peer of the connection is authenticated as the member. */
    boolean isProven(Attributes connection, MemberId member) {
        return switch (security) {
            case PeerSecurity.PlainOnLoopback _ -> true;
            case PeerSecurity.MutualTls tls -> speaksFor(tls.identity(), connection, member);
        };
    }

    private static boolean speaksFor(PeerIdentity identity, Attributes connection, MemberId member) {
        SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        if (session == null) {
            return false;
        }
        try {
            Certificate[] chain = session.getPeerCertificates();
            return chain.length > 0 && chain[0] instanceof X509Certificate leaf && identity.speaksFor(leaf, member);
        } catch (SSLPeerUnverifiedException e) {
            return false;
        }
    }
}
