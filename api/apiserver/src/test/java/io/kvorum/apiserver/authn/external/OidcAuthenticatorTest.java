package io.kvorum.apiserver.authn.external;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authn.TokenAuthenticator;
import io.kvorum.apiserver.authn.TokenResult;
import io.kvorum.model.OperatorError;
import io.kvorum.model.argument.ArgumentValues;
import io.kvorum.pki.InsecureTrustManager;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("slow")
class OidcAuthenticatorTest {
    @TempDir
    static Path directory;

    @AutoClose
    private static FakeOidcProvider issuer;

    private final List<TokenAuthenticator> opened = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        issuer = new FakeOidcProvider(directory);
    }

    @AfterEach
    void close() {
        opened.forEach(TokenAuthenticator::close);
    }

    /** @param arguments names and values in turn */
    private TokenAuthenticator byFlags(String... arguments) {
        Map<String, String> all = new TreeMap<>(Map.of(
                "oidc-issuer-url",
                issuer.url(),
                "oidc-client-id",
                "kube",
                "oidc-ca-file",
                issuer.authorities().toString()));
        for (int i = 0; i < arguments.length; i += 2) {
            all.put(arguments[i], arguments[i + 1]);
        }
        return open(all);
    }

    private TokenAuthenticator open(Map<String, String> arguments) {
        TokenAuthenticator tokens = new AuthenticationArguments(ArgumentValues.ofApiServer(arguments))
                .config(new InsecureTrustManager(), List.of("api"), InstantSource.system())
                .others()
                .getFirst();
        opened.add(tokens);
        return tokens;
    }

    private TokenAuthenticator byFile(String mappingsAndRules) throws Exception {
        return open(Map.of("authentication-config", file(mappingsAndRules).toString()));
    }

    private static Path file(String mappingsAndRules) throws Exception {
        return file(issuer, mappingsAndRules);
    }

    private static Path file(FakeOidcProvider named, String mappingsAndRules) throws Exception {
        return Files.writeString(
                Files.createTempFile(directory, "authentication", ".yaml"),
                """
                apiVersion: apiserver.config.k8s.io/v1
                kind: AuthenticationConfiguration
                jwt:
                - issuer:
                    url: %s
                    audiences: [kube]
                    certificateAuthority: |
                %s
                """.formatted(named.url(), Files.readString(named.authorities()).indent(6))
                        + mappingsAndRules.indent(2));
    }

    private static Caller known(TokenAuthenticator tokens, String token) {
        Optional<TokenResult> answer = tokens.check(token, List.of("api"));
        assertThat(answer).get().isInstanceOf(TokenResult.Known.class);
        return ((TokenResult.Known) answer.orElseThrow()).caller();
    }

    private static String rejection(TokenAuthenticator tokens, String token) {
        Optional<TokenResult> answer = tokens.check(token, List.of("api"));
        assertThat(answer).get().isInstanceOf(TokenResult.Rejected.class);
        return ((TokenResult.Rejected) answer.orElseThrow()).reason();
    }

    @Test
    void usernamePrefixDefaultsToTheIssuerUrl() throws Exception {
        String token = issuer.token("'sub':'jane','email':'jane@example.com','groups':['dev','ops'],'jti':'7'");
        assertThat(known(byFlags(), token))
                .isEqualTo(new Caller(
                        issuer.url() + "#jane",
                        "",
                        List.of(),
                        Map.of("authentication.kubernetes.io/credential-id", List.of("JTI=7"))));
        assertThat(known(byFlags("oidc-username-claim", "email"), token).user()).isEqualTo("jane@example.com");
        assertThat(known(byFlags("oidc-username-prefix", "-"), token).user()).isEqualTo("jane");
        Caller caller = known(
                byFlags("oidc-username-prefix", "u:", "oidc-groups-claim", "groups", "oidc-groups-prefix", "g:"),
                token);
        assertThat(caller.user()).isEqualTo("u:jane");
        assertThat(caller.groups()).containsExactly("g:dev", "g:ops");
    }

    @Test
    void foreignOrExpiredTokensAreRejectedWithUpstreamsMessages() throws Exception {
        TokenAuthenticator tokens = byFlags("oidc-required-claim", "hd=example.com\nlevel=high");
        assertThat(rejection(tokens, issuer.token("other", Instant.now().plusSeconds(60), "'sub':'jane'")))
                .contains("oidc: verify token: oidc: expected audience");
        assertThat(rejection(tokens, issuer.token("kube", Instant.now().minusSeconds(1), "'sub':'jane'")))
                .contains("oidc: verify token: oidc: token is expired");
        assertThat(rejection(tokens, issuer.token("")))
                .isEqualTo("oidc: parse username claims \"sub\": claim not present");
        assertThat(rejection(tokens, issuer.token("'sub':'jane','hd':'example.com'")))
                .isEqualTo("oidc: required claim level not present in ID token");
        assertThat(rejection(tokens, issuer.token("'sub':'jane','hd':'example.com','level':'low'")))
                .contains("oidc: required claim level value does not match");
        assertThat(rejection(
                        byFlags("oidc-username-claim", "email"),
                        issuer.token("'email':'jane@example.com','email_verified':false")))
                .isEqualTo("oidc: email not verified");
        assertThat(rejection(byFlags("oidc-signing-algs", "ES256,PS256"), issuer.token("'sub':'jane'")))
                .contains("unsupported algorithm");
    }

    @Test
    void tokensOfOtherIssuersAreLeftToOtherAuthenticators() throws Exception {
        TokenAuthenticator tokens = byFlags();
        assertThat(tokens.check("an-opaque-token", List.of("api"))).isEmpty();
        assertThat(tokens.check("e30.eyJpc3MiOiJodHRwczovL290aGVyIn0.AA", List.of("api")))
                .isEmpty();
    }

    @Test
    void rotatedKeyIsTrustedImmediatelyAndTheOldKeyIsNot() throws Exception {
        TokenAuthenticator tokens = byFlags();
        String old = issuer.token("'sub':'jane'");
        known(tokens, old);
        int fetched = issuer.fetched.get();
        known(tokens, old);
        assertThat(issuer.fetched).hasValue(fetched);
        issuer.changeKey();
        known(tokens, issuer.token("'sub':'jane'"));
        assertThat(rejection(tokens, old)).contains("failed to verify id token signature");
    }

    @Test
    void unknownKeyIdsCauseFewFetches() throws Exception {
        TokenAuthenticator tokens = byFlags();
        String good = issuer.token("'sub':'jane'");
        known(tokens, good);
        String wrong = good.substring(0, good.lastIndexOf('.')) + ".AAAA";
        int fetched = issuer.fetched.get();
        long start = System.nanoTime();
        List<Thread> callers = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            callers.add(Thread.startVirtualThread(() -> tokens.check(wrong, List.of("api"))));
        }
        for (Thread caller : callers) {
            assertThat(caller.join(Duration.ofSeconds(20))).isTrue();
        }
        long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
        assertThat(issuer.fetched.get() - fetched).isLessThanOrEqualTo((int) seconds + 2);
    }

    @Test
    void unavailableIssuerDelaysNoRequestAndIsTrustedAfterRecovery() throws Exception {
        String token;
        TokenAuthenticator tokens;
        try (var other = new FakeOidcProvider(Files.createDirectory(directory.resolve("down")))) {
            token = other.token("'sub':'jane'");
            other.stop();
            long start = System.nanoTime();
            tokens = byFlags(
                    "oidc-issuer-url",
                    other.url(),
                    "oidc-ca-file",
                    other.authorities().toString());
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(3));
            assertThat(rejection(tokens, token)).contains("is not initialized");
            other.restart();
            known(tokens, token);
        }
        known(tokens, token);
    }

    @Test
    void configFileMapsClaimsWithExpressions() throws Exception {
        TokenAuthenticator tokens = byFile("""
                claimValidationRules:
                - expression: 'claims.exp - claims.iat <= 86400'
                  message: tokens may live for a day
                claimMappings:
                  username: {expression: 'claims.username + ":external"'}
                  groups: {expression: 'claims.roles.split(",")'}
                  uid: {claim: sub}
                  extra:
                  - {key: example.com/shop/id, valueExpression: claims.tenant}
                  - {key: example.com/none, valueExpression: '"missing" in claims ? claims.missing : ""'}
                userValidationRules:
                - expression: "!user.username.startsWith('system:')"
                  message: no system users
                - expression: "user.groups.all(group, !group.startsWith('system:'))"
                """);
        long now = Instant.now().getEpochSecond();
        String who = "'iat':%d,'username':'%s','sub':'17','roles':'dev,ops','tenant':'%s'";
        assertThat(known(tokens, issuer.token(who.formatted(now, "jane", "t1"))))
                .isEqualTo(new Caller(
                        "jane:external", "17", List.of("dev", "ops"), Map.of("example.com/shop/id", List.of("t1"))));
        assertThat(rejection(tokens, issuer.token(who.formatted(now, "system:admin", "t1"))))
                .contains("no system users");
        assertThat(rejection(tokens, issuer.token(who.formatted(now - 100_000, "jane", "t1"))))
                .contains("tokens may live for a day");
        assertThat(rejection(tokens, issuer.token("'iat':%d,'sub':'17'".formatted(now))))
                .contains("no such key: username");
    }

    private static void awaitUser(TokenAuthenticator tokens, String token, String user) throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (!known(tokens, token).user().equals(user)) {
            assertThat(System.nanoTime()).as("no user " + user + " in time").isLessThan(deadline);
        }
    }

    @Test
    void changedFileIsReloadedUnlessInvalid() throws Exception {
        Path file = file("claimMappings: {username: {claim: sub, prefix: 'a:'}}");
        String first = Files.readString(file);
        TokenAuthenticator tokens = ConfigFileAuthenticator.follow(
                file, AuthenticationFile.read(file).issuers(), InstantSource.system(), Duration.ofMillis(20));
        opened.add(tokens);
        String token = issuer.token("'sub':'jane'");
        awaitUser(tokens, token, "a:jane");
        Files.writeString(file, first.replace("a:", "b:"));
        awaitUser(tokens, token, "b:jane");
        Files.writeString(file, "nonsense");
        Files.writeString(file, first.replace("a:", "c:"));
        awaitUser(tokens, token, "c:jane");
    }

    @Test
    void reloadDuringIssuerOutageKeepsItsKeys() throws Exception {
        try (var other = new FakeOidcProvider(Files.createDirectory(directory.resolve("cut-off")))) {
            Path file = file(other, "claimMappings: {username: {claim: sub, prefix: 'a:'}}");
            TokenAuthenticator tokens = ConfigFileAuthenticator.follow(
                    file, AuthenticationFile.read(file).issuers(), InstantSource.system(), Duration.ofMillis(20));
            opened.add(tokens);
            String token = other.token("'sub':'jane'");
            awaitUser(tokens, token, "a:jane");
            other.stop();
            Files.writeString(file, Files.readString(file).replace("a:", "b:"));
            awaitUser(tokens, token, "b:jane");
        }
    }

    @Test
    void invalidFileIsRejectedWithAllFieldErrors() {
        assertThatThrownBy(() -> byFile("""
                claimMappings:
                  username: {claim: sub}
                  groups: {expression: 'claims.'}
                  extra: [{key: kubernetes.io/x, valueExpression: claims.x}]
                userRules: []
                """))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("jwt[0].claimMappings.username.prefix: Required value")
                .hasMessageContaining("jwt[0].claimMappings.groups.expression: Invalid value")
                .hasMessageContaining("jwt[0].claimMappings.extra[0].key: Invalid value")
                .hasMessageContaining("jwt[0].userRules: Forbidden: unknown field");
        assertThatThrownBy(() -> byFile("claimMappings: {username: {expression: claims.email}}"))
                .hasMessageContaining("claims.email_verified must be used");
    }

    @Test
    void emptyFlagsAreIgnored() {
        Map<String, String> empty = Map.of("oidc-issuer-url", "", "oidc-client-id", "", "authentication-config", "");
        assertThat(new AuthenticationArguments(ArgumentValues.ofApiServer(empty))
                        .config(new InsecureTrustManager(), List.of("api"), InstantSource.system())
                        .others())
                .isEmpty();
    }

    @Test
    void conflictingFlagsAreRejected() throws Exception {
        String file =
                file("claimMappings: {username: {claim: sub, prefix: ''}}").toString();
        assertThatThrownBy(() -> byFlags("authentication-config", file)).hasMessageContaining("mutually exclusive");
        assertThatThrownBy(() -> open(Map.of("oidc-issuer-url", issuer.url())))
                .hasMessageContaining("oidc-issuer-url and oidc-client-id must be specified together");
        assertThatThrownBy(() -> byFlags("oidc-issuer-url", "http://127.0.0.1")).hasMessageContaining("an https URL");
        assertThatThrownBy(() -> byFlags("oidc-signing-algs", "none")).hasMessageContaining("RS256");
    }
}
