package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.RunningServer.Answer;
import io.kvorum.apiserver.RunningServer.Client;
import io.kvorum.apiserver.authn.external.FakeOidcProvider;
import io.kvorum.apiserver.webhook.FakeWebhookServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests OIDC and webhook token authentication, configured with the flags that K3s users set. */
@Timeout(120)
class ExternalTokensTest {
    @TempDir
    static Path directory;

    private static FakeOidcProvider issuer;
    private static FakeWebhookServer webhook;
    private static RunningServer server;

    @BeforeAll
    static void start() throws Exception {
        issuer = new FakeOidcProvider(directory);
        webhook = new FakeWebhookServer(directory, List.of("127.0.0.1"), ExternalTokensTest::review);
        Path kubeconfig = Files.writeString(
                directory.resolve("webhook.yaml"), """
                apiVersion: v1
                kind: Config
                clusters:
                - name: webhook
                  cluster: {server: 'https://127.0.0.1:%d/authenticate', certificate-authority-data: %s}
                users: [{name: apiserver}]
                contexts: [{name: webhook, context: {cluster: webhook, user: apiserver}}]
                current-context: webhook
                """.formatted(webhook.port(), webhook.authorities()));
        server = new RunningServer(
                directory,
                Map.of(
                        "oidc-issuer-url",
                        issuer.url(),
                        "oidc-client-id",
                        "kube",
                        "oidc-ca-file",
                        issuer.authorities().toString(),
                        "oidc-groups-claim",
                        "groups",
                        "oidc-groups-prefix",
                        "oidc:",
                        "authentication-token-webhook-config-file",
                        kubeconfig.toString(),
                        "authentication-token-webhook-version",
                        "v1"));
    }

    @AfterAll
    static void stop() {
        server.close();
        webhook.close();
        issuer.close();
    }

    private static JsonNode review(JsonNode question) {
        boolean isKnown = Tree.text(question, "spec", "token").equals("opaque");
        return JsonMapper.shared().readTree(isKnown ? """
                                {"kind": "TokenReview", "apiVersion": "authentication.k8s.io/v1", "status": {
                                 "authenticated": true, "user": {"username": "hook", "uid": "9", "groups": ["crew"],
                                 "extra": {"example.com/scope": ["all"]}}}}
                                """ : """
                                {"kind": "TokenReview", "apiVersion": "authentication.k8s.io/v1", "status": {
                                 "authenticated": false, "error": "never seen"}}
                                """);
    }

    @Test
    void kubectlAuthenticatesWithAnOidcToken() throws Exception {
        server.admin()
                .post(
                        "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
                        "{'metadata':{'name':'devs'},'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'ClusterRole',"
                                + "'name':'view'},'subjects':[{'apiGroup':'rbac.authorization.k8s.io','kind':'Group','name':'oidc:dev'}]}");
        Kubectl jane =
                new Kubectl(directory, server.kubeconfig(directory, issuer.token("'sub':'jane','groups':['dev']")));
        assertThat(jane.run("auth", "whoami", "-o", "jsonpath={.status.userInfo.username} {.status.userInfo.groups}"))
                .isEqualTo(issuer.url() + "#jane [\"oidc:dev\",\"system:authenticated\"]");
        assertThat(jane.run("get", "configmaps", "-n", "kube-system", "-o", "name"))
                .contains("configmap/");
        assertThat(jane.run("create", "namespace", "mine"))
                .contains("Error from server (Forbidden)")
                .contains("User \"" + issuer.url() + "#jane\" cannot create resource \"namespaces\"");
        Kubectl late = new Kubectl(
                directory,
                server.kubeconfig(directory, issuer.token("kube", Instant.now().minusSeconds(1), "'sub':'jane'")));
        assertThat(late.run("get", "nodes")).contains("You must be logged in to the server (Unauthorized)");
    }

    private static Answer whoAmI(Client client) throws Exception {
        return client.post(
                "/apis/authentication.k8s.io/v1/selfsubjectreviews",
                "{'apiVersion':'authentication.k8s.io/v1','kind':'SelfSubjectReview'}");
    }

    @Test
    void webhookIsCalledOnceForAnUnknownToken() throws Exception {
        int before = webhook.asked.size();
        Client client = server.withToken("opaque");
        for (int i = 0; i < 3; i++) {
            JsonNode user = whoAmI(client).at("/status/userInfo");
            assertThat(Tree.text(user, "username")).isEqualTo("hook");
            assertThat(Tree.text(user, "uid")).isEqualTo("9");
            assertThat(Tree.texts(user, "groups")).containsExactly("crew", "system:authenticated");
            assertThat(Tree.texts(user, "extra", "example.com/scope")).containsExactly("all");
        }
        assertThat(webhook.asked.subList(before, webhook.asked.size()))
                .singleElement()
                .satisfies(question -> {
                    assertThat(Tree.text(question, "apiVersion")).isEqualTo("authentication.k8s.io/v1");
                    assertThat(Tree.texts(question, "spec", "audiences")).containsExactly(RunningServer.AUDIENCE);
                });
        assertThat(whoAmI(server.withToken("wrong")).code()).isEqualTo(401);
        assertThat(server.admin()
                        .post(
                                "/apis/authentication.k8s.io/v1/tokenreviews",
                                "{'apiVersion':'authentication.k8s.io/v1','kind':'TokenReview','spec':{'token':'wrong'}}")
                        .at("/status/error")
                        .asString())
                .isEqualTo("[invalid bearer token, never seen]");
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static void makeBootstrapToken(String id, String usage, String expiration) throws Exception {
        Answer made = server.admin()
                .post(
                        "/api/v1/namespaces/kube-system/secrets",
                        ("{'metadata':{'name':'bootstrap-token-%s'},'type':'bootstrap.kubernetes.io/token','data':{"
                                        + "'token-id':'%s','token-secret':'%s','usage-bootstrap-authentication':'%s',"
                                        + "'expiration':'%s','auth-extra-groups':'%s'}}")
                                .formatted(
                                        id,
                                        base64(id),
                                        base64("0123456789abcdef"),
                                        base64(usage),
                                        base64(expiration),
                                        base64("system:bootstrappers:edge")));
        assertThat(made.code()).as(made.text()).isEqualTo(201);
    }

    @Test
    void bootstrapTokenAuthenticatesUntilItExpires() throws Exception {
        String later = Instant.now().plusSeconds(600).toString();
        makeBootstrapToken("aaaaaa", "true", later);
        makeBootstrapToken("bbbbbb", "true", Instant.now().minusSeconds(1).toString());
        makeBootstrapToken("cccccc", "false", later);
        JsonNode user = whoAmI(server.withToken("aaaaaa.0123456789abcdef")).at("/status/userInfo");
        assertThat(Tree.text(user, "username")).isEqualTo("system:bootstrap:aaaaaa");
        assertThat(Tree.texts(user, "groups"))
                .containsExactly("system:bootstrappers", "system:bootstrappers:edge", "system:authenticated");
        for (String wrong : List.of(
                "aaaaaa.0123456789abcdee",
                "bbbbbb.0123456789abcdef",
                "cccccc.0123456789abcdef",
                "dddddd.0123456789abcdef")) {
            assertThat(whoAmI(server.withToken(wrong)).code()).as(wrong).isEqualTo(401);
        }
    }
}
