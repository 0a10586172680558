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
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuthenticatorTest {
    /** Such as the legacy Secret tokens that K3s issued. */
    @Test
    void tokenWithoutAudienceIsValidOnlyForTheApiServer() throws GeneralSecurityException {
        KeyPair keys = CertificateAuthority.newKeys();
        ServiceAccountTokens tokens =
                new ServiceAccountTokens(keys, List.of(), "issuer", InstantSource.system(), () -> "id");
        String token = legacyToken(keys, "robot", "1", "robot-token");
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

    /** Signs the non-expiring token of a Secret in the namespace web. */
    private static String legacyToken(KeyPair keys, String account, String uid, String secret)
            throws GeneralSecurityException {
        String claims = """
            {"iss": "kubernetes/serviceaccount",
             "kubernetes.io/serviceaccount/namespace": "web",
             "kubernetes.io/serviceaccount/service-account.name": "%s",
             "kubernetes.io/serviceaccount/service-account.uid": "%s",
             "kubernetes.io/serviceaccount/secret.name": "%s"}""".formatted(account, uid, secret);
        Base64.Encoder encoder = Base64.getUrlEncoder().withoutPadding();
        String input = encoder.encodeToString("{\"alg\":\"ES256\"}".getBytes(StandardCharsets.UTF_8)) + "."
                + encoder.encodeToString(claims.getBytes(StandardCharsets.UTF_8));
        Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
        signature.initSign(keys.getPrivate());
        signature.update(input.getBytes(StandardCharsets.UTF_8));
        return input + "." + encoder.encodeToString(signature.sign());
    }
}
