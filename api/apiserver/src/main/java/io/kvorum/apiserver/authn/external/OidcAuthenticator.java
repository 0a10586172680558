package io.kvorum.apiserver.authn.external;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.authn.TokenAuthenticator;
import io.kvorum.apiserver.authn.TokenResult;
import io.kvorum.pki.Trust;
import io.kvorum.pki.token.JsonWebKeys;
import io.kvorum.pki.token.SignedToken;
import java.io.IOException;
import java.net.URI;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Authenticates the tokens of one OpenID Connect provider. Thread-safe. */
final class OidcAuthenticator implements TokenAuthenticator {
    private static final Logger log = LoggerFactory.getLogger(OidcAuthenticator.class);
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    /** Leeway for {@code nbf}, as upstream. */
    private static final Duration LEEWAY = Duration.ofMinutes(5);

    private static final Duration LOG_PAUSE = Duration.ofSeconds(10);

    private final OpenIdIssuer issuer;
    private final InstantSource clock;
    private final JsonCalls calls;
    private final IssuerKeys keys;
    private final AtomicLong lastLogged = new AtomicLong(System.nanoTime() - LOG_PAUSE.toNanos());

    private OidcAuthenticator(OpenIdIssuer issuer, Optional<JsonWebKeys> known, InstantSource clock) {
        this.issuer = issuer;
        this.clock = clock;
        this.calls = new JsonCalls(tls(issuer), DEADLINE);
        this.keys = new IssuerKeys(issuer.url(), known, this::fetch);
    }

    /** Starts fetching the issuer's keys in the background. */
    static OidcAuthenticator of(OpenIdIssuer issuer, InstantSource clock) {
        return of(issuer, Optional.empty(), clock);
    }

    /** @param known the keys to trust until the first fetch succeeds */
    static OidcAuthenticator of(OpenIdIssuer issuer, Optional<JsonWebKeys> known, InstantSource clock) {
        OidcAuthenticator tokens = new OidcAuthenticator(issuer, known, clock);
        tokens.keys.start();
        return tokens;
    }

    /** Returns the cached keys if {@code other} is the same issuer, otherwise empty. */
    Optional<JsonWebKeys> keysOf(OpenIdIssuer other) {
        boolean isSame = issuer.url().equals(other.url())
                && issuer.discovery().equals(other.discovery())
                && issuer.authorities().equals(other.authorities());
        return isSame ? keys.known() : Optional.empty();
    }

    private static SSLContext tls(OpenIdIssuer issuer) {
        try {
            return issuer.authorities().isEmpty()
                    ? SSLContext.getDefault()
                    : Trust.clientContext(issuer.authorities(), null);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM does not support TLS", e);
        }
    }

    private JsonWebKeys fetch() throws IOException, InterruptedException {
        JsonNode description = calls.get(issuer.discovery());
        String name = Tree.text(description, "issuer");
        if (!name.equals(issuer.url())) {
            throw new IOException("%s reports the issuer \"%s\"".formatted(issuer.discovery(), name));
        }
        URI place = URI.create(Tree.text(description, "jwks_uri"));
        if (!place.isAbsolute()) {
            throw new IOException(issuer.discovery() + " has no jwks_uri");
        }
        JsonWebKeys found = JsonWebKeys.read(calls.get(place));
        if (found.isEmpty()) {
            throw new IOException(place + " contains no signing key");
        }
        return found;
    }

    @Override
    public Optional<TokenResult> check(String token, List<String> audiences) {
        return SignedToken.parse(token)
                .filter(signed -> Tree.text(signed.claims(), "iss").equals(issuer.url()))
                .map(this::check);
    }

    private TokenResult check(SignedToken token) {
        try {
            requireValidity(token.claims());
            requireSignature(token);
            return new TokenResult.Known(issuer.users().caller(token.claims()), List.of());
        } catch (TokenRejected e) {
            log(e);
            return new TokenResult.Rejected(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Logs a rejected token, which helps administrators to set up an issuer. The log is rate-limited, so that repeated invalid tokens
     * cannot fill the disk.
     */
    private void log(TokenRejected rejection) {
        long now = System.nanoTime();
        long before = lastLogged.get();
        boolean isDue = now - before > LOG_PAUSE.toNanos() && lastLogged.compareAndSet(before, now);
        log.atLevel(isDue ? Level.INFO : Level.DEBUG)
                .addKeyValue("issuer", issuer.url())
                .addKeyValue("reason", rejection.getMessage())
                .log("oidc token rejected");
    }

    private void requireValidity(ObjectNode claims) throws TokenRejected {
        JsonNode audience = Tree.at(claims, "aud");
        List<String> named = audience.isString() ? List.of(audience.stringValue()) : Tree.texts(claims, "aud");
        if (named.stream().noneMatch(issuer.audiences()::contains)) {
            throw new TokenRejected(
                    "oidc: verify token: oidc: expected audience in %s got %s".formatted(issuer.audiences(), named));
        }
        Instant now = clock.instant();
        Instant expiry = time(claims, "exp");
        if (!now.isBefore(expiry)) {
            throw new TokenRejected("oidc: verify token: oidc: token is expired (Token Expiry: %s)".formatted(expiry));
        }
        Instant begin = time(claims, "nbf");
        if (now.plus(LEEWAY).isBefore(begin)) {
            throw new TokenRejected("oidc: verify token: oidc: current time %s before the nbf (not before) time: %s"
                    .formatted(now, begin));
        }
    }

    /** Returns the time in a claim, or the epoch if the claim is missing. */
    private static Instant time(ObjectNode claims, String claim) {
        long seconds = (long) claims.path(claim).asDouble(0);
        return Instant.ofEpochSecond(Math.clamp(seconds, 0, Instant.MAX.getEpochSecond()));
    }

    /** Verifies the token's signature. Refetches the keys if no key matches, because the issuer may have rotated its keys. */
    private void requireSignature(SignedToken token) throws TokenRejected {
        if (issuer.algorithms().stream().noneMatch(each -> each.name().equals(token.algorithm()))) {
            throw new TokenRejected(
                    "oidc: verify token: oidc: id token signed with unsupported algorithm, expected %s got \"%s\""
                            .formatted(issuer.algorithms(), token.algorithm()));
        }
        if (keys.known().filter(each -> each.verify(token, issuer.algorithms())).isPresent()) {
            return;
        }
        JsonWebKeys renewed = keys.renewed()
                .orElseThrow(() -> new TokenRejected(
                        "oidc: authenticator for issuer \"%s\" is not initialized".formatted(issuer.url())));
        if (!renewed.verify(token, issuer.algorithms())) {
            throw new TokenRejected(
                    "oidc: verify token: failed to verify signature: failed to verify id token signature");
        }
    }

    @Override
    public void close() {
        keys.close();
        calls.close();
    }
}
