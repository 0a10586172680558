package io.kvorum.apiserver.authn.external;

import io.kvorum.apiserver.authn.TokenAuthenticator;
import io.kvorum.apiserver.authn.TokenResult;
import io.kvorum.model.OperatorError;
import io.kvorum.pki.token.JsonWebKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates tokens of the issuers in an AuthenticationConfiguration file. Reloads the file when it changes, and ignores an invalid
 * version. Thread-safe; close it once.
 */
final class ConfigFileAuthenticator implements TokenAuthenticator {
    private static final Logger log = LoggerFactory.getLogger(ConfigFileAuthenticator.class);
    private static final Duration EVERY = Duration.ofMinutes(1);

    private final Path file;
    private final InstantSource clock;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile List<OidcAuthenticator> issuers;

    private ConfigFileAuthenticator(Path file, List<OpenIdIssuer> issuers, InstantSource clock) {
        this.file = file;
        this.clock = clock;
        this.issuers =
                issuers.stream().map(each -> OidcAuthenticator.of(each, clock)).toList();
    }

    /** @param issuers the issuers currently in the file */
    static ConfigFileAuthenticator follow(Path file, List<OpenIdIssuer> issuers, InstantSource clock) {
        return follow(file, issuers, clock, EVERY);
    }

    static ConfigFileAuthenticator follow(Path file, List<OpenIdIssuer> issuers, InstantSource clock, Duration every) {
        ConfigFileAuthenticator following = new ConfigFileAuthenticator(file, issuers, clock);
        Optional<String> text = following.text();
        Thread.ofVirtual().name("authentication-config").start(() -> following.run(text, every));
        return following;
    }

    private void run(Optional<String> first, Duration every) {
        Optional<String> known = first;
        try {
            while (!closed.await(every.toMillis(), TimeUnit.MILLISECONDS)) {
                Optional<String> now = text();
                if (now.isPresent() && !now.equals(known)) {
                    known = now;
                    readAgain();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        issuers.forEach(OidcAuthenticator::close);
    }

    private Optional<String> text() {
        try {
            return Optional.of(Files.readString(file));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private void readAgain() {
        try {
            List<OidcAuthenticator> before = issuers;
            issuers = AuthenticationFile.read(file).issuers().stream()
                    .map(each -> OidcAuthenticator.of(each, keys(each, before), clock))
                    .toList();
            before.forEach(OidcAuthenticator::close);
            log.atInfo()
                    .addKeyValue("file", file)
                    .log("reloaded the token issuers from the authentication configuration");
        } catch (OperatorError e) {
            log.atError()
                    .addKeyValue("reason", e.getMessage())
                    .log("the changed authentication configuration is invalid; keeping the previous one");
        }
    }

    /** Returns the keys that were already fetched for the issuer, so that a temporarily unreachable issuer keeps its keys. */
    private static Optional<JsonWebKeys> keys(OpenIdIssuer issuer, List<OidcAuthenticator> before) {
        return before.stream().flatMap(each -> each.keysOf(issuer).stream()).findFirst();
    }

    /** Authenticates the token with the issuer that it names. Issuer URLs are unique, so a token matches at most one issuer. */
    @Override
    public Optional<TokenResult> check(String token, List<String> audiences) {
        return issuers.stream()
                .flatMap(each -> each.check(token, audiences).stream())
                .findFirst();
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
