package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apiserver.RunningServer.Answer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests admission policies over HTTPS. Each test binds its policies to a separate namespace. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AdmissionPoliciesTest {
    private static final String GROUP = "/apis/admissionregistration.k8s.io/v1/";
    private static final String MAPS =
            "'matchConstraints':{'resourceRules':[{'apiGroups':[''],'apiVersions':['v1'],'operations':['CREATE','UPDATE'],"
                    + "'resources':['configmaps']}]}";

    @AutoClose
    private RunningServer server;

    private RunningServer.Client admin;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        server = new RunningServer(directory);
        admin = server.admin();
    }

    private void made(String path, String body) throws Exception {
        Answer answer = admin.post(path, body);
        assertThat(answer.code()).as(answer.text()).isEqualTo(201);
        assertThat(answer.headers().allValues("Warning")).isEmpty();
    }

    private void namespace(String name) throws Exception {
        made("/api/v1/namespaces", "{'metadata':{'name':'%s','labels':{'team':'%s'}}}".formatted(name, name));
    }

    private void policy(String name, String spec) throws Exception {
        made(
                GROUP + "validatingadmissionpolicies",
                "{'metadata':{'name':'%s'},'spec':{%s,%s}}".formatted(name, MAPS, spec));
    }

    /** Binds a policy to the namespace with the same name. */
    private void bind(String name, String action, String more) throws Exception {
        made(GROUP + "validatingadmissionpolicybindings", """
                {'metadata':{'name':'%s-binding'},'spec':{'policyName':'%s','validationActions':['%s'],
                 'matchResources':{'namespaceSelector':{'matchLabels':{'team':'%s'}}}%s}}""".formatted(name, name, action, name, more));
    }

    private Answer map(String namespace, String name, String data) throws Exception {
        return admin.post(
                "/api/v1/namespaces/%s/configmaps?dryRun=All".formatted(namespace),
                "{'metadata':{'name':'%s'},'data':{%s}}".formatted(name, data));
    }

    /** A policy takes effect shortly after its creation. */
    private Answer awaitMap(String namespace, String data, Predicate<Answer> wanted) throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
        Answer answer = map(namespace, "m", data);
        while (!wanted.test(answer) && System.nanoTime() < deadline) {
            Thread.onSpinWait();
            answer = map(namespace, "m", data);
        }
        assertThat(wanted.test(answer)).as(answer.text()).isTrue();
        return answer;
    }

    @Test
    void unknownFieldIsReportedByTypeChecking() throws Exception {
        policy("typo", "'validations':[{'expression':'has(object.data)'},{'expression':'object.dta.size() > 0'}]");

        long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
        Answer policy = admin.get(GROUP + "validatingadmissionpolicies/typo");
        while (!policy.text().contains("typeChecking") && System.nanoTime() < deadline) {
            policy = admin.get(GROUP + "validatingadmissionpolicies/typo");
        }

        assertThat(policy.at("/status/typeChecking/expressionWarnings"))
                .as(policy.text())
                .hasSize(1);
        assertThat(policy.at("/status/typeChecking/expressionWarnings/0/fieldRef")
                        .asString())
                .isEqualTo("spec.validations[1].expression");
        assertThat(policy.at("/status/typeChecking/expressionWarnings/0/warning")
                        .asString())
                .startsWith("v1, Kind=ConfigMap: ERROR: <input>:1:7: undefined field 'dta'");
    }

    @Test
    void policyDeniesWhatItsExpressionsReject() throws Exception {
        namespace("deny");
        policy("deny", """
                'matchConditions':[{'name':'not-mine','expression':'object.metadata.name != \\"free\\"'}],
                'variables':[{'name':'size','expression':'object.?data.orValue({}).size()'},{'name':'most','expression':'variables.size * 0 + 1'}],
                'validations':[{'expression':'variables.size <= variables.most','reason':'Forbidden',
                 'messageExpression':'string(variables.size) + \\" keys for \\" + request.userInfo.username + \\" in \\" + namespaceObject.metadata.name'},
                 {'expression':'authorizer.group(\\"\\").resource(\\"pods\\").namespace(\\"deny\\").check(\\"get\\").allowed()'}]""");
        bind("deny", "Deny", "");

        Answer rejected = awaitMap("deny", "'a':'1','b':'2'", answer -> answer.code() == 403);
        assertThat(rejected.at("/message").asString())
                .isEqualTo("configmaps \"m\" is forbidden: ValidatingAdmissionPolicy 'deny' with binding 'deny-binding'"
                        + " denied request: 2 keys for system:admin in deny");
        assertThat(admin.get("/metrics").text())
                .containsPattern("apiserver_validating_admission_policy_check_total\\{enforcement_action=\"deny\","
                        + "error_type=\"invalid_error\",policy=\"deny\",policy_binding=\"deny-binding\"} [1-9]");
        assertThat(map("deny", "m", "'a':'1'").code()).isEqualTo(201);
        assertThat(map("deny", "free", "'a':'1','b':'2'").code()).isEqualTo(201);
        assertThat(map("default", "m", "'a':'1','b':'2'").code()).isEqualTo(201);
        long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
        int observed;
        do {
            observed = admin.get(GROUP + "validatingadmissionpolicies/deny")
                    .at("/status/observedGeneration")
                    .asInt(0);
        } while (observed == 0 && System.nanoTime() < deadline);
        assertThat(observed).isEqualTo(1);
    }

    @Test
    void policySeesTokenRequestsBeforeIssuance() throws Exception {
        namespace("tokens");
        made("/api/v1/namespaces/tokens/serviceaccounts", "{'metadata':{'name':'robot'}}");
        made(GROUP + "validatingadmissionpolicies", """
                {'metadata':{'name':'tokens'},'spec':{'matchConstraints':{'resourceRules':[{'apiGroups':[''],'apiVersions':['v1'],
                 'operations':['CREATE'],'resources':['serviceaccounts/token']}]},
                 'validations':[{'expression':'object.kind == \\"TokenRequest\\" && object.spec.expirationSeconds <= 3600',
                 'message':'an hour at most'}]}}""");
        bind("tokens", "Deny", "");

        String path = "/api/v1/namespaces/tokens/serviceaccounts/robot/token";
        long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
        Answer rejected = admin.post(path, "{'spec':{'expirationSeconds':7200}}");
        while (rejected.code() == 201 && System.nanoTime() < deadline) {
            rejected = admin.post(path, "{'spec':{'expirationSeconds':7200}}");
        }
        assertThat(rejected.at("/message").asString())
                .contains("serviceaccounts \"robot\" is forbidden")
                .contains("an hour at most");
        assertThat(admin.post(path, "{'spec':{'expirationSeconds':3600}}")
                        .at("/status/token")
                        .asString())
                .isNotEmpty();
    }

    @Test
    void aBindingGivesItsPolicyParameters() throws Exception {
        namespace("params");
        made("/api/v1/namespaces/default/configmaps", "{'metadata':{'name':'limits'},'data':{'most':'1'}}");
        policy("params", """
                'paramKind':{'apiVersion':'v1','kind':'ConfigMap'},
                'validations':[{'expression':'size(object.data) <= int(params.data.most)','message':'too many keys'}]""");
        bind("params", "Deny", """
                ,'paramRef':{'name':'limits','namespace':'default','parameterNotFoundAction':'Deny'}""");

        Answer rejected = awaitMap("params", "'a':'1','b':'2'", answer -> answer.code() == 422);
        assertThat(rejected.at("/reason").asString()).isEqualTo("Invalid");
        assertThat(rejected.at("/details/causes/0/message").asString())
                .as("kubectl shows the causes of what is invalid, and not the message")
                .isEqualTo("ValidatingAdmissionPolicy 'params' with binding 'params-binding' denied request:"
                        + " too many keys");
        assertThat(map("params", "m", "'a':'1'").code()).isEqualTo(201);

        admin.delete("/api/v1/namespaces/default/configmaps/limits");
        awaitMap("params", "'a':'1'", answer -> answer.text().contains("no params found for policy binding"));
    }

    @Test
    void bindingCanWarnInsteadOfDenying() throws Exception {
        namespace("warn");
        policy("warn", "'validations':[{'expression':'false'}]");
        bind("warn", "Warn", "");

        Answer warned = awaitMap(
                "warn", "", answer -> !answer.headers().allValues("Warning").isEmpty());
        assertThat(warned.code()).isEqualTo(201);
        assertThat(warned.headers().allValues("Warning"))
                .singleElement()
                .asString()
                .contains(
                        "Validation failed for ValidatingAdmissionPolicy 'warn' with binding 'warn-binding': failed expression: false");
    }

    @Test
    void warnBindingAlsoWarnsOnEvaluationError() throws Exception {
        namespace("unclear");
        policy("unclear", """
                'matchConditions':[{'name':'c','expression':'object.data.none == 1 || size(object.data) == 2'}],
                'validations':[{'expression':'object.data.none == 1'}]""");
        bind("unclear", "Warn", "");

        Answer ofCondition = awaitMap(
                "unclear",
                "'a':'1'",
                answer -> !answer.headers().allValues("Warning").isEmpty());
        Answer ofValidation = map("unclear", "m", "'a':'1','b':'2'");

        assertThat(ofCondition.code()).isEqualTo(201);
        assertThat(ofCondition.headers().allValues("Warning"))
                .singleElement()
                .asString()
                .contains(
                        "with binding 'unclear-binding': expression 'object.data.none == 1 || size(object.data) == 2' resulted in error: no such key: none");
        assertThat(ofValidation.code()).isEqualTo(201);
        assertThat(ofValidation.headers().allValues("Warning"))
                .singleElement()
                .asString()
                .contains("resulted in error: no such key: none");
    }

    @Test
    void evaluationErrorFollowsTheFailurePolicy() throws Exception {
        namespace("fail");
        policy("fail", "'validations':[{'expression':'object.data.none == 1'}]");
        bind("fail", "Deny", "");
        awaitMap("fail", "'a':'1'", answer -> answer.text().contains("resulted in error: no such key: none"));

        Answer changed =
                admin.patch(GROUP + "validatingadmissionpolicies/fail", "merge", "{'spec':{'failurePolicy':'Ignore'}}");
        assertThat(changed.at("/metadata/generation").asInt()).isEqualTo(2);
        awaitMap("fail", "'a':'1'", answer -> answer.code() == 201);
    }

    @Test
    void aPolicyThatDoesNotCompileIsNotStored() throws Exception {
        Answer rejected = admin.post(
                GROUP + "validatingadmissionpolicies",
                "{'metadata':{'name':'wrong'},'spec':{%s,'validations':[{'expression':'params.a == 1'}]}}"
                        .formatted(MAPS));

        assertThat(rejected.code()).isEqualTo(422);
        assertThat(rejected.at("/details/causes/0/field").asString()).isEqualTo("spec.validations[0].expression");
        assertThat(rejected.text()).contains("undeclared reference to 'params'");
    }

    @Test
    void mutatingPolicyModifiesObjects() throws Exception {
        namespace("change");
        made(GROUP + "mutatingadmissionpolicies", """
                {'metadata':{'name':'change'},'spec':{%s,'mutations':[
                 {'patchType':'ApplyConfiguration','applyConfiguration':{'expression':
                  'Object{metadata: Object.metadata{labels: {\\"made-by\\": request.userInfo.username.replace(\\":\\", \\".\\")}}}'}},
                 {'patchType':'JSONPatch','jsonPatch':{'expression':
                  '[JSONPatch{op: \\"add\\", path: \\"/data/size\\", value: string(object.data.size())}]'}}]}}""".formatted(MAPS));
        made(GROUP + "mutatingadmissionpolicybindings", """
                {'metadata':{'name':'change'},'spec':{'policyName':'change',
                 'matchResources':{'namespaceSelector':{'matchLabels':{'team':'change'}}}}}""");

        Answer changed =
                awaitMap("change", "'a':'1'", answer -> answer.at("/data/size").isString());
        assertThat(changed.at("/data").toString()).isEqualTo("{\"a\":\"1\",\"size\":\"1\"}");
        assertThat(changed.at("/metadata/labels/made-by").asString()).isEqualTo("system.admin");
    }
}
