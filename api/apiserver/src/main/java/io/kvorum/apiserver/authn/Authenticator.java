package io.kvorum.apiserver.authn;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.http.RequestNotes;
import io.kvorum.http.Exchange;
import io.kvorum.pki.revocation.RevokedNodes;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authenticates a request by client certificate, then by bearer token, and otherwise as anonymous if allowed. Thread-safe. */
public final class Authenticator implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Authenticator.class);
    private static final String BEARER = "bearer ";
    private static final String NODE_NAME = "authentication.kubernetes.io/node-name";
    private static final String POD_UID = "authentication.kubernetes.io/pod-uid";

    private final AuthenticationConfig config;
    private final ClientCertificates certificates;
    private final List<TokenAuthenticator> tokens;
    private final Impersonation impersonation;
    private final RevokedNodes revoked = new RevokedNodes();

    public Authenticator(
            AuthenticationConfig config,
            ServiceAccountAuthenticator serviceAccounts,
            ClusterObjects objects,
            ImpersonationRule rule,
            InstantSource clock) {
        this.config = config;
        this.certificates = new ClientCertificates(config.clientTrust(), clock);
        this.tokens = new ArrayList<>(List.of(serviceAccounts));
        if (config.hasBootstrapTokens()) {
            this.tokens.add(new BootstrapTokens(objects, clock));
        }
        this.tokens.addAll(config.others());
        this.impersonation = new Impersonation(rule);
    }

    /** Returns the revocations that apply to tokens. */
    public RevokedNodes revokedNodes() {
        return revoked;
    }

    /** @throws ApiException 401 if authentication fails */
    public Authenticated authenticate(RequestInfo request, Exchange exchange) {
        return new AuthenticatedRequest(request, caller(request, exchange), new RequestNotes());
    }

    /**
     * Applies the impersonation headers, if any.
     *
     * @throws ApiException 403 if impersonation is not allowed
     */
    public Authenticated impersonate(Authenticated known, Exchange exchange) {
        Caller other = impersonation.apply(known.caller(), exchange.requestHeaders(), known.request());
        if (!other.user().equals(known.caller().user())) {
            known.notes().impersonatedBy(known.caller().user());
        }
        return new AuthenticatedRequest(known.request(), other, known.notes());
    }

    /** @param audiences the accepted audiences; empty for the API server's own */
    public TokenResult check(String token, List<String> audiences) {
        return unlessRevoked(verify(token, audiences));
    }

    private TokenResult unlessRevoked(TokenResult result) {
        return result instanceof TokenResult.Known(Caller caller, var _)
                        && revoked.rejectsToken(extra(caller, NODE_NAME), extra(caller, POD_UID))
                ? new TokenResult.Rejected(
                        "the token is bound to node %s, which has been revoked".formatted(extra(caller, NODE_NAME)))
                : result;
    }

    private static String extra(Caller caller, String key) {
        List<String> values = caller.extra().getOrDefault(key, List.of());
        return values.isEmpty() ? "" : values.getFirst();
    }

    private TokenResult verify(String token, List<String> audiences) {
        List<String> wanted = audiences.isEmpty() ? config.apiAudiences() : audiences;
        List<String> reasons = new ArrayList<>();
        for (TokenAuthenticator each : tokens) {
            switch (each.check(token, wanted).orElse(null)) {
                case null -> {}
                case TokenResult.Rejected(String reason) -> reasons.add(reason);
                case TokenResult.Known(Caller caller, List<String> named) -> {
                    List<String> granted = named.isEmpty()
                            ? wanted.stream()
                                    .filter(config.apiAudiences()::contains)
                                    .toList()
                            : named;
                    if (!granted.isEmpty()) {
                        return new TokenResult.Known(authenticated(caller), granted);
                    }
                    reasons.add("the token is for %s, not for %s".formatted(config.apiAudiences(), wanted));
                }
            }
        }
        return new TokenResult.Rejected(
                reasons.isEmpty() ? "the token was not issued by this cluster" : String.join(", ", reasons));
    }

    private Caller caller(RequestInfo request, Exchange exchange) {
        if (!exchange.peerCertificates().isEmpty()) {
            Optional<Caller> byCertificate = certificates.caller(exchange.peerCertificates());
            if (byCertificate.isPresent()) {
                return authenticated(byCertificate.get());
            }
        }
        Optional<String> token = bearerToken(exchange);
        if (token.isPresent()) {
            return byToken(token.get(), exchange);
        }
        if (!exchange.peerCertificates().isEmpty() || !config.anonymous().isAllowed(request.path())) {
            throw ApiException.unauthorized();
        }
        return Caller.ANONYMOUS;
    }

    private Caller byToken(String token, Exchange exchange) {
        TokenResult result = verify(token, List.of());
        if (result instanceof TokenResult.Known(Caller caller, var _)
                && caller.extra().containsKey(NODE_NAME)) {
            // Tag first, so that a concurrent revocation either rejects the request or closes its connection.
            exchange.connection().ifPresent(open -> open.tag(RevokedNodes.connectionTag(extra(caller, NODE_NAME))));
        }
        return switch (unlessRevoked(result)) {
            case TokenResult.Known known -> known.caller();
            case TokenResult.Rejected rejected -> {
                log.atDebug()
                        .addKeyValue("reason", rejected.reason())
                        .addKeyValue("from", exchange.remoteAddress())
                        .log("bearer token rejected");
                throw ApiException.unauthorized();
            }
        };
    }

    private static Optional<String> bearerToken(Exchange exchange) {
        return exchange.requestHeaders()
                .first("Authorization")
                .filter(value -> value.toLowerCase(Locale.ROOT).startsWith(BEARER))
                .map(value -> value.substring(BEARER.length()).strip())
                .filter(token -> !token.isEmpty());
    }

    private static Caller authenticated(Caller caller) {
        List<String> groups = new ArrayList<>(caller.groups());
        if (!groups.contains("system:authenticated")) {
            groups.add("system:authenticated");
        }
        return new Caller(caller.user(), caller.uid(), groups, caller.extra());
    }

    @Override
    public void close() {
        tokens.forEach(TokenAuthenticator::close);
    }
}
