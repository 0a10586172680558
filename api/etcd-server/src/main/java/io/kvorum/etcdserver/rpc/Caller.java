package io.kvorum.etcdserver.rpc;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.kvorum.etcdserver.backend.LeaderMonitor;
import io.kvorum.model.SubjectName;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The credentials of a client.
 *
 * @param token its auth token; empty for none
 * @param commonName of its client certificate; empty for none
 * @param requiresLeader true if it wants an error instead of a wait while there is no leader
 */
public record Caller(String token, String commonName, boolean requiresLeader) {
    static final Context.Key<Caller> KEY = Context.key("caller");

    /** Set on a connection with a client certificate. */
    public static final Attributes.Key<String> COMMON_NAME = Attributes.Key.create("common-name");

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> NEEDS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    static Caller current() {
        return KEY.get();
    }

    @Override
    public String toString() {
        return "caller " + commonName;
    }

    /**
     * Records the client's credentials. Rejects calls without a required certificate, and require-leader calls while there is no leader.
     */
    public record Desk(LeaderMonitor leader, boolean needsCertificate) implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            String commonName = call.getAttributes().get(COMMON_NAME);
            if (needsCertificate && commonName == null) {
                return reject(call, EtcdError.NO_CERTIFICATE);
            }
            boolean wantsLeader = "true".equals(headers.get(NEEDS_LEADER));
            if (wantsLeader && !leader.hasLeader()) {
                return reject(call, EtcdError.NO_LEADER);
            }
            Caller caller = new Caller(token(headers), commonName == null ? "" : commonName, wantsLeader);
            Context context = Context.current().withValue(KEY, caller);
            boolean isLed = wantsLeader && !call.getMethodDescriptor().getType().serverSendsOneMessage();
            return Contexts.interceptCall(
                    context,
                    call,
                    headers,
                    isLed ? (kept, metadata) -> RequireLeaderCall.start(kept, leader, metadata, next) : next);
        }

        private static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, EtcdError problem) {
            call.close(problem.exception().getStatus(), new Metadata());
            return new ServerCall.Listener<>() {};
        }

        private static String token(Metadata headers) {
            String token = headers.get(TOKEN);
            if (token == null) {
                token = headers.get(AUTHORIZATION);
            }
            return token == null ? "" : token;
        }
    }

    /** Returns the client certificate's common name. Read once per connection, because parsing it costs more than a small response. */
    public static Optional<String> commonName(SSLSession session) {
        try {
            return session.getPeerCertificates()[0] instanceof X509Certificate leaf
                    ? Optional.of(SubjectName.of(leaf).commonName())
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }
}
