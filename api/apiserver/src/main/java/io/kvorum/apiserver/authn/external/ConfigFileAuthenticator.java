package io.kvorum.apiserver.authn.external;

import io.kvorum.apiserver.authn.TokenAuthenticator;
import io.kvorum.apiserver.authn.TokenResult;
import io.kvorum.model.OperatorError;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.pki.token.JsonWebKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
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
    private final BackgroundTask task;
    private Optional<String> knownText;
    private volatile List<OidcAuthenticator> issuers;

    private ConfigFileAuthenticator(Path file, List<OpenIdIssuer> issuers, InstantSource clock, Duration every) {
        this.file = file;
        this.clock = clock;
        this.issuers =
                issuers.stream().map(each -> OidcAuthenticator.of(each, clock)).toList();
        this.knownText = text();
        this.task = BackgroundTask.named("authentication-config")
                .after(every)
                .every(every)
                .build(this::reloadIfChanged);
    }

    /** @param issuers the issuers currently in the file */
    static ConfigFileAuthenticator follow(Path file, List<OpenIdIssuer> issuers, InstantSource clock) {
        return follow(file, issuers, clock, EVERY);
    }

    static ConfigFileAuthenticator follow(Path file, List<OpenIdIssuer> issuers, InstantSource clock, Duration every) {
        ConfigFileAuthenticator following = new ConfigFileAuthenticator(file, issuers, clock, every);
        following.task.start();
        return following;
    }

    private void reloadIfChanged() {
        Optional<String> text = text();
        if (text.isPresent() && !text.equals(knownText)) {
            knownText = text;
            readAgain();
        }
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
        task.close();
        issuers.forEach(OidcAuthenticator::close);
    }
}
