package io.kvorum.apiserver.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.http.RequestParser;
import io.kvorum.http.QueryParameters;
import io.kvorum.model.OperatorError;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyTest {
    private static final Caller JANE = new Caller("jane", "", List.of("dev", "system:authenticated"), Map.of());

    @TempDir
    private Path directory;

    private Policy policy(String rules) throws Exception {
        return Policy.read(Files.writeString(
                directory.resolve("policy.yaml"), "apiVersion: audit.k8s.io/v1\nkind: Policy\n" + rules));
    }

    private static RequestInfo request(String method, String path) {
        return RequestParser.parse(method, path, QueryParameters.parse(""));
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /api/v1/namespaces/web/pods/p, Request",
        "GET, /api/v1/namespaces/web/pods/p/log, Metadata",
        "GET, /api/v1/namespaces/web/pods/p/status, RequestResponse",
        "GET, /apis/apps/v1/namespaces/web/deployments/d/scale, Metadata",
        "GET, /apis/apps/v1/namespaces/web/deployments/d, None",
        "GET, /api/v1/namespaces/kube-system/configmaps/c, None",
        "GET, /api/v1/namespaces/web/configmaps/leader, Request",
        "GET, /api/v1/namespaces/web/configmaps/other, None",
        "GET, /healthz/ready, Metadata",
        "GET, /version, None",
        "GET, /api/v1/nodes/n, RequestResponse"
    })
    void theFirstRuleThatMatchesDecides(String method, String path, String level) throws Exception {
        Policy policy = policy("""
                rules:
                - {level: None, namespaces: [kube-system]}
                - {level: Request, resources: [{group: "", resources: [pods]}]}
                - {level: Metadata, resources: [{group: "", resources: [pods/log]}, {group: apps, resources: ["*/scale"]}]}
                - {level: RequestResponse, resources: [{group: "", resources: ["pods/*"]}]}
                - {level: Request, resources: [{group: "", resources: [configmaps], resourceNames: [leader]}]}
                - {level: Metadata, nonResourceURLs: ["/healthz*"]}
                - {level: RequestResponse, namespaces: [""], userGroups: [dev], verbs: [get]}
                """);
        assertThat(policy.of(request(method, path), JANE).level().text()).isEqualTo(level);
    }

    @Test
    void unauthenticatedRequestMatchesOnlyRulesWithoutUsers() throws Exception {
        Policy policy = policy("""
                omitStages: [RequestReceived]
                rules:
                - {level: Request, users: [jane], omitStages: [ResponseStarted]}
                - {level: Metadata}
                """);
        RequestInfo request = request("GET", "/version");
        assertThat(policy.of(request, null).level()).isEqualTo(Level.METADATA);
        assertThat(policy.of(request, JANE).level()).isEqualTo(Level.REQUEST);
        assertThat(policy.of(request, JANE).omitted())
                .containsExactlyInAnyOrder(Stage.REQUEST_RECEIVED, Stage.RESPONSE_STARTED);
    }

    @Test
    void unknownFieldsAreIgnored() throws Exception {
        Policy policy = policy("""
                rules:
                - {level: Metadata, verb: [get], resources: [{group: "", resource: [pods]}]}
                """);
        assertThat(policy.of(request("DELETE", "/api/v1/nodes/n"), JANE).level())
                .isEqualTo(Level.METADATA);
    }

    @Test
    void errorsNameTheFileAndField() {
        assertThatThrownBy(() -> policy("""
                omitStages: [Received]
                rules:
                - level: Everything
                - {level: Metadata, users: jane}
                - {level: Metadata, nonResourceURLs: ["healthz", "/a*b"], resources: [{group: ""}]}
                - {level: Metadata, verbs: get, resources: [{group: apps/v1, resourceNames: [x]}]}
                """))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("policy.yaml is not a valid Policy: ")
                .hasMessageContaining("omitStages[0]: Unsupported value: \"Received\"")
                .hasMessageContaining("rules[0].level: Unsupported value: \"Everything\"")
                .hasMessageContaining("rules[1].users: Invalid value")
                .hasMessageContaining("rules[2].nonResourceURLs: Forbidden")
                .hasMessageContaining("rules[2].nonResourceURLs[0]: Invalid value: \"healthz\"")
                .hasMessageContaining("rules[2].nonResourceURLs[1]: Invalid value: \"/a*b\"")
                .hasMessageContaining("rules[3].verbs: Invalid value")
                .hasMessageContaining("rules[3].resources[0].group: Invalid value: \"apps/v1\"")
                .hasMessageContaining("rules[3].resources[0].resources: Required value");
        assertThatThrownBy(() -> policy("rules: []")).hasMessageContaining("rules: Required value");
        assertThatThrownBy(() -> policy("rules: [\n- }"))
                .hasMessageContaining("is not valid YAML")
                .hasMessageContaining("line");
        assertThatThrownBy(() -> Policy.read(directory.resolve("none.yaml"))).hasMessageContaining("none.yaml");
        assertThatThrownBy(() -> Policy.read(Files.writeString(directory.resolve("old.yaml"), "kind: Policy")))
                .hasMessageContaining("must contain a Policy of audit.k8s.io/v1");
    }

    @Test
    void subresourceWildcardAlsoMatchesTheResourceAsInUpstream() throws Exception {
        Policy policy = policy("rules: [{level: Request, resources: [{resources: ['pods/*', '*/scale']}]}]");

        assertThat(policy.of(request("GET", "/api/v1/pods"), JANE).level()).isEqualTo(Level.REQUEST);
        assertThat(policy.of(request("GET", "/api/v1/services"), JANE).level()).isEqualTo(Level.NONE);
    }
}
