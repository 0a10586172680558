package io.kvorum.apiserver.authn;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apiserver.authn.AuthenticationConfig.ServiceAccounts;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.apiserver.authz.ImpersonationAuthorizer;
import io.kvorum.apiserver.cluster.FakeClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.InsecureTrustManager;
import io.kvorum.pki.token.ServiceAccountTokens;
import io.kvorum.pki.token.TokenClaims.ObjectIdentity;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuthenticatorTest {
    /** Such as the legacy Secret tokens that K3s issued. */
    @Test
    void tokenWithoutAudienceIsValidOnlyForTheApiServer() {
        ServiceAccountTokens tokens = new ServiceAccountTokens(
                CertificateAuthority.newKeys(), List.of(), "issuer", InstantSource.system(), () -> "id");
        String token = tokens.issueLegacy("web", new ObjectIdentity("robot", "1"), "robot-token");
        FakeClusterObjects objects = new FakeClusterObjects()
                .put(KnownResources.SERVICE_ACCOUNTS, "{'metadata':{'name':'robot','namespace':'web','uid':'1'}}")
                .put(
                        KnownResources.SECRETS,
                        "{'metadata':{'name':'robot-token','namespace':'web','uid':'2'},'data':{'token':'%s'}}"
                                .formatted(Base64.getEncoder().encodeToString(token.getBytes(StandardCharsets.UTF_8))));
        try (Authenticator authenticator = new Authenticator(
                new AuthenticationConfig(
                        new InsecureTrustManager(),
                        new ServiceAccounts(List.of("api"), true),
                        AnonymousAccess.none(),
                        true,
                        List.of()),
                new ServiceAccountAuthenticator(tokens, objects, InstantSource.system(), _ -> {}),
                objects,
                new ImpersonationAuthorizer(new Authorizer(objects, List.of())),
                InstantSource.system())) {
            assertThat(authenticator.check(token, List.of()))
                    .isInstanceOfSatisfying(
                            TokenResult.Known.class,
                            known -> assertThat(known.audiences()).containsExactly("api"));
            assertThat(authenticator.check(token, List.of("vault"))).isInstanceOf(TokenResult.Rejected.class);
        }
    }
}
