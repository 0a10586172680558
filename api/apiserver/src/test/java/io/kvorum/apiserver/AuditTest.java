package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.RunningServer.Client;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests that the audit log has upstream's events for various requests. */
@Timeout(120)
class AuditTest {
    @TempDir
    static Path directory;

    private static Path log;

    @AutoClose
    private static RunningServer server;

    @BeforeAll
    static void start() throws Exception {
        Path policy = Files.writeString(directory.resolve("policy.yaml"), """
                apiVersion: audit.k8s.io/v1
                kind: Policy
                omitStages: [RequestReceived]
                omitManagedFields: true
                rules:
                - level: None
                  users: ["system:quiet"]
                - level: Request
                  resources: [{group: "", resources: [secrets], resourceNames: [till]}]
                - level: Metadata
                  resources: [{group: "", resources: [secrets]}]
                - level: RequestResponse
                  resources: [{group: "", resources: [configmaps]}]
                - level: Request
                  verbs: [create]
                  namespaces: [web]
                - level: Metadata
                  omitStages: []
                """);
        log = directory.resolve("logs/audit.log");
        server = new RunningServer(
                directory,
                Map.of(
                        "audit-policy-file",
                        policy.toString(),
                        "audit-log-path",
                        log.toString(),
                        "anonymous-auth",
                        "true"));
        server.makeWeb();
    }

    private static List<JsonNode> events(String user) throws Exception {
        String written = Files.readString(log);
        // The last line may be incomplete.
        return written.substring(0, written.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> JsonMapper.shared().readTree(line))
                .filter(event -> Tree.text(event, "user", "username").equals(user))
                .toList();
    }

    /** Waits for the final events of completed requests. */
    private static List<JsonNode> events(String user, int count) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (events(user).size() < count) {
            assertThat(System.nanoTime()).as("%s", events(user)).isLessThan(deadline);
        }
        return events(user);
    }

    @Test
    void createIsRecordedWithUserObjectAndDecision() throws Exception {
        Client jane = server.client("jane", "system:masters");
        jane.post(
                "/api/v1/namespaces/web/configmaps?fieldManager=hand",
                "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'c'},'data':{'a':'b'}}");

        JsonNode event = events("jane", 1).getFirst();
        assertThat(event.propertyNames())
                .containsExactly(
                        "kind",
                        "apiVersion",
                        "level",
                        "auditID",
                        "stage",
                        "requestURI",
                        "verb",
                        "user",
                        "sourceIPs",
                        "userAgent",
                        "objectRef",
                        "responseStatus",
                        "requestObject",
                        "responseObject",
                        "requestReceivedTimestamp",
                        "stageTimestamp",
                        "annotations");
        assertThat(Tree.text(event, "apiVersion")).isEqualTo("audit.k8s.io/v1");
        assertThat(Tree.text(event, "stage")).isEqualTo("ResponseComplete");
        assertThat(Tree.text(event, "requestURI")).isEqualTo("/api/v1/namespaces/web/configmaps?fieldManager=hand");
        assertThat(Tree.texts(event, "user", "groups")).containsExactly("system:masters", "system:authenticated");
        assertThat(Tree.texts(event, "sourceIPs")).containsExactly("127.0.0.1");
        assertThat(event.at("/objectRef").toString())
                .isEqualTo("{\"resource\":\"configmaps\",\"namespace\":\"web\",\"name\":\"c\",\"apiVersion\":\"v1\"}");
        assertThat(event.at("/responseStatus").toString()).isEqualTo("{\"metadata\":{},\"code\":201}");
        assertThat(event.at("/requestObject/data/a").asString()).isEqualTo("b");
        assertThat(event.at("/responseObject/metadata/uid").asString()).isNotEmpty();
        assertThat(event.at("/responseObject/metadata").has("managedFields")).isFalse();
        assertThat(Tree.text(event, "requestReceivedTimestamp"))
                .matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{6}Z");
        assertThat(Tree.text(event, "annotations", "authorization.k8s.io/decision"))
                .isEqualTo("allow");
    }

    @Test
    void metadataLevelOmitsSecretData() throws Exception {
        Client user = server.client("keeper", "system:masters");
        user.post(
                "/api/v1/namespaces/web/secrets",
                "{'apiVersion':'v1','kind':'Secret','metadata':{'name':'s'},'stringData':{'a':'very-secret'}}");
        user.get("/api/v1/namespaces/web/secrets/s");
        assertThat(events("keeper", 2)).allSatisfy(event -> {
            assertThat(Tree.text(event, "level")).isEqualTo("Metadata");
            assertThat(Tree.text(event, "objectRef", "name")).isEqualTo("s");
            assertThat(event.has("requestObject") || event.has("responseObject"))
                    .isFalse();
        });
        assertThat(Files.readString(log)).doesNotContain("very-secret");
    }

    @Test
    void rejectionsAndUnauthenticatedRequestsAreRecorded() throws Exception {
        server.client("mallory").get("/api/v1/nodes");
        JsonNode rejected = events("mallory", 1).getFirst();
        assertThat(Tree.text(rejected, "annotations", "authorization.k8s.io/decision"))
                .isEqualTo("forbid");
        assertThat(Tree.text(rejected, "responseStatus", "reason")).isEqualTo("Forbidden");
        assertThat(Tree.text(rejected, "responseStatus", "message")).contains("User \"mallory\" cannot list");
        assertThat(Tree.number(rejected, "responseStatus", "code")).isEqualTo(403);

        server.withToken("wrong").get("/api/v1/nodes");
        JsonNode unknown = events("", 1).getFirst();
        assertThat(Tree.text(unknown, "stage")).isEqualTo("ResponseStarted");
        assertThat(unknown.at("/responseStatus").toString())
                .contains("Authentication failed, attempted: bearer")
                .contains("401");
    }

    @Test
    void requestsWithoutCredentialsAreAnonymousIfAllowed() throws Exception {
        Client nobody = server.withToken("");
        assertThat(nobody.get("/version").code()).isEqualTo(200);
        assertThat(nobody.get("/api/v1/nodes").text()).contains("User \\\"system:anonymous\\\" cannot list");
        assertThat(events("system:anonymous", 2).getFirst().at("/user/groups").toString())
                .isEqualTo("[\"system:unauthenticated\"]");
    }

    @Test
    void impersonationIsRecordedAndExcludedUsersAreNot() throws Exception {
        server.client("boss", "system:masters").get("/api/v1/nodes", "Impersonate-User", "worker");
        JsonNode event = events("boss", 1).getFirst();
        assertThat(Tree.text(event, "impersonatedUser", "username")).isEqualTo("worker");
        assertThat(Tree.texts(event, "impersonatedUser", "groups")).containsExactly("system:authenticated");

        server.client("system:quiet", "system:masters").get("/api/v1/nodes");
        server.client("loud", "system:masters").get("/api/v1/nodes");
        events("loud", 1);
        assertThat(events("system:quiet")).isEmpty();
    }

    @Test
    void watchIsRecordedAtStartAndCompletion() throws Exception {
        Client watcher = server.client("watcher", "system:masters");
        try (InputStream watch =
                watcher.stream("/api/v1/nodes?watch=true&timeoutSeconds=1").body()) {
            assertThat(events("watcher", 1))
                    .extracting(event -> Tree.text(event, "stage"))
                    .first()
                    .isEqualTo("ResponseStarted");
            watch.readAllBytes();
        }
        assertThat(events("watcher", 2))
                .extracting(event -> Tree.text(event, "stage"))
                .containsExactly("ResponseStarted", "ResponseComplete");
    }

    @Test
    void admissionAddsAuditAnnotations() throws Exception {
        server.admin()
                .post(
                        "/api/v1/namespaces",
                        "{'apiVersion':'v1','kind':'Namespace','metadata':{'name':'strict','labels':"
                                + "{'pod-security.kubernetes.io/audit':'baseline'}}}");
        server.admin()
                .post(
                        "/api/v1/namespaces/strict/serviceaccounts",
                        "{'apiVersion':'v1','kind':'ServiceAccount','metadata':{'name':'default'}}");
        server.client("deployer", "system:masters")
                .post(
                        "/api/v1/namespaces/strict/pods",
                        "{'apiVersion':'v1','kind':'Pod','metadata':{'name':'p'},'spec':{'hostNetwork':true,'containers':[{'name':'c','image':'i'}]}}");
        JsonNode event = events("deployer", 1).getFirst();
        assertThat(Tree.text(event, "annotations", "pod-security.kubernetes.io/enforce-policy"))
                .isEqualTo("privileged:latest");
        assertThat(Tree.text(event, "annotations", "pod-security.kubernetes.io/audit-violations"))
                .startsWith("would violate PodSecurity \"baseline:latest\": ");
    }

    @Test
    void issuedTokenIdIsRecorded() throws Exception {
        Client user = server.client("issuer", "system:masters");
        String token = user.post("/api/v1/namespaces/web/serviceaccounts/default/token", "{'spec':{}}")
                .at("/status/token")
                .asString();
        JsonNode event = events("issuer", 1).getFirst();
        assertThat(Tree.text(event, "objectRef", "subresource")).isEqualTo("token");
        String id = Tree.text(event, "annotations", "authentication.kubernetes.io/issued-credential-id");
        assertThat(id).startsWith("JTI=");
        server.withToken(token).get("/version");
        assertThat(events("system:serviceaccount:web:default", 1)
                        .getFirst()
                        .at("/user/extra/authentication.kubernetes.io~1credential-id/0")
                        .asString())
                .isEqualTo(id);
    }

    @Test
    void logIsReadableOnlyByItsOwner() throws Exception {
        server.client("anybody", "system:masters").get("/version");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(log)))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(log.getParent())))
                .isEqualTo("rwx------");
    }

    @ParameterizedTest
    @CsvSource({"498, true", "499, false", "510, false"})
    void deeplyNestedBodyIsRecordedOrMarkedAsTruncated(int depth, boolean isRecorded) throws Exception {
        String name = "nested-" + depth;
        String field = "'x':" + "[".repeat(depth) + "]".repeat(depth);
        Client user = server.client(name, "system:masters");

        user.post("/api/v1/namespaces/web/configmaps", "{'metadata':{'name':'%s'},%s}".formatted(name, field));
        user.send("DELETE", "/api/v1/namespaces/web/configmaps/" + name, "{" + field + "}");

        assertThat(events(name, 2)).allSatisfy(event -> {
            assertThat(Tree.number(event, "responseStatus", "code")).isLessThan(300);
            assertThat(event.has("responseObject")).isTrue();
            assertThat(event.has("requestObject")).isEqualTo(isRecorded);
            assertThat(Tree.has(event, "annotations", "audit.k8s.io/truncated")).isEqualTo(!isRecorded);
        });
    }

    @Test
    void bodyIsDecodedAsTheApiDecodesIt() throws Exception {
        Client user = server.client("encoder", "system:masters");
        String path = "/api/v1/namespaces/web/configmaps";

        user.send("POST", path, "metadata: {name: upper}", "Content-Type", "application/YAML");
        byte[] invalidUtf8 =
                "{\"metadata\":{\"name\":\"latin\"},\"data\":{\"a\":\"ÿ\"}}".getBytes(StandardCharsets.ISO_8859_1);
        user.bytes("POST", path, invalidUtf8, "Content-Type", "application/json");

        assertThat(events("encoder", 2))
                .extracting(event -> Tree.text(event, "requestObject", "metadata", "name"))
                .containsExactlyInAnyOrder("upper", "latin");
    }

    @Test
    void oversizedBodyIsMarkedAsTruncated() throws Exception {
        server.client("oversized", "system:masters").post("/api/v1/namespaces/web/configmaps", " ".repeat(4 << 20));

        JsonNode event = events("oversized", 1).getFirst();
        assertThat(Tree.number(event, "responseStatus", "code")).isEqualTo(413);
        assertThat(Tree.text(event, "annotations", "audit.k8s.io/truncated")).isEqualTo("true");
    }

    @ParameterizedTest
    @CsvSource({
        "bad-timeout, /api/v1/nodes?timeout=x",
        "bad-path, /api/v1/watch",
        "bad-selector, /api/v1/nodes?fieldSelector=x"
    })
    void malformedRequestIsRecordedWithItsUser(String user, String uri) throws Exception {
        assertThat(server.client(user, "system:masters").get(uri).code()).isEqualTo(400);

        JsonNode event = events(user, 1).getFirst();
        assertThat(Tree.text(event, "requestURI")).isEqualTo(uri);
        assertThat(Tree.number(event, "responseStatus", "code")).isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Impersonate-User", "Impersonate-Group", "Impersonate-Uid", "Impersonate-Extra-%zz"})
    void rejectedImpersonationIsRecorded(String header) throws Exception {
        int code = server.client(header).get("/api/v1/nodes", header, "other").code();

        assertThat(Tree.number(events(header, 1).getFirst(), "responseStatus", "code"))
                .isEqualTo(code)
                .isGreaterThanOrEqualTo(400);
    }

    @Test
    void nameInAFieldSelectorMatchesResourceNames() throws Exception {
        server.client("selector", "system:masters")
                .get("/api/v1/namespaces/web/secrets?fieldSelector=metadata.name=till");

        JsonNode event = events("selector", 1).getFirst();
        assertThat(Tree.text(event, "level")).isEqualTo("Request");
        assertThat(Tree.text(event, "objectRef", "name")).isEqualTo("till");
    }
}
