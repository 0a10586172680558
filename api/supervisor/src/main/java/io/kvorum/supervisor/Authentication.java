package io.kvorum.supervisor;

import io.kvorum.http.Exchange;
import io.kvorum.model.SubjectName;
import io.kvorum.supervisor.SupervisorCaller.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;

/** Authenticates join tokens, and the client certificates of nodes and administrators. Thread-safe. */
final class Authentication {
    private static final String BASIC = "basic ";
    private static final String BEARER = "bearer ";
    private static final String NODE_USER = "system:node:";
    private static final String NODES = "system:nodes";
    private static final String ADMINISTRATORS = "system:masters";

    private final JoinTokens tokens;
    private final BootstrapTokens bootstrapTokens;

    Authentication(JoinTokens tokens, BootstrapTokens bootstrapTokens) {
        this.tokens = tokens;
        this.bootstrapTokens = bootstrapTokens;
    }

    /** Returns the authenticated caller; empty if the request has no valid credentials. */
    Optional<SupervisorCaller> caller(Exchange exchange) throws IOException {
        Optional<String> shown = exchange.requestHeaders().first("Authorization");
        if (shown.isEmpty()) {
            return byCertificate(exchange);
        }
        String kind = shown.get().toLowerCase(Locale.ROOT);
        if (kind.startsWith(BASIC)) {
            return byPassword(shown.get().substring(BASIC.length()).strip());
        }
        if (kind.startsWith(BEARER)
                && bootstrapTokens.isValid(
                        shown.get().substring(BEARER.length()).strip())) {
            return Optional.of(new SupervisorCaller(Role.AGENT, null));
        }
        return Optional.empty();
    }

    /** Names the token of an authenticated request: {@code server}, {@code agent} or {@code bootstrap:ID}; empty if it has none. */
    static String tokenName(Exchange exchange, JoinTokens tokens) {
        String header = exchange.requestHeaders().first("Authorization").orElse("");
        String value = header.substring(header.indexOf(' ') + 1).strip();
        if (!header.toLowerCase(Locale.ROOT).startsWith(BASIC)) {
            return header.isEmpty() ? "" : "bootstrap:" + value.substring(0, value.indexOf('.'));
        }
        String pair = new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8);
        return tokens.isServers(pair.substring(pair.indexOf(':') + 1)) ? "server" : "agent";
    }

    private Optional<SupervisorCaller> byPassword(String encoded) {
        String pair;
        try {
            pair = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        int colon = pair.indexOf(':');
        String password = pair.substring(colon + 1);
        return switch (colon < 0 ? "" : pair.substring(0, colon)) {
            case "server" ->
                tokens.isServers(password) ? Optional.of(new SupervisorCaller(Role.SERVER, null)) : Optional.empty();
            case "node" ->
                tokens.isAgents(password) ? Optional.of(new SupervisorCaller(Role.AGENT, null)) : Optional.empty();
            default -> Optional.empty();
        };
    }

    /** Identifies the caller by its client certificate, whose chain the listener has already verified. */
    static Optional<SupervisorCaller> byCertificate(Exchange exchange) {
        return exchange.peerCertificates().stream().findFirst().flatMap(Authentication::byCertificate);
    }

    static Optional<SupervisorCaller> byCertificate(X509Certificate certificate) {
        SubjectName subject = SubjectName.of(certificate);
        if (subject.organizations().contains(ADMINISTRATORS)) {
            return Optional.of(new SupervisorCaller(Role.ADMINISTRATOR, null));
        }
        return subject.organizations().contains(NODES) && subject.commonName().startsWith(NODE_USER)
                ? Optional.of(
                        new SupervisorCaller(Role.NODE, subject.commonName().substring(NODE_USER.length())))
                : Optional.empty();
    }
}
