package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.RunningServer.Answer;
import io.kvorum.apiserver.webhook.FakeWebhookServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Tests admission webhooks on a complete API server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class AdmissionWebhooksTest {
    private static final String CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1/";
    private static final String MAPS = "/api/v1/namespaces/web/configmaps";
    private static final String MAP = "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'%s'}}";

    @AutoClose
    private RunningServer server;

    private RunningServer.Client admin;
    private FakeWebhookServer program;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        server = new RunningServer(directory);
        admin = server.admin();
        server.makeWeb();
    }

    @BeforeEach
    void startProgram(@TempDir Path directory) {
        program = new FakeWebhookServer(directory, List.of("127.0.0.1"), question -> question);
    }

    @AfterEach
    void removeAll() throws Exception {
        program.close();
        for (String sort : List.of("mutating", "validating")) {
            assertThat(admin.delete(CONFIGURATIONS + sort + "webhookconfigurations")
                            .code())
                    .isEqualTo(200);
        }
        await("maps without webhooks", () -> admin.post(MAPS + "?dryRun=All", MAP.formatted("free")), 201);
        admin.delete(MAPS);
    }

    @FunctionalInterface
    private interface Act {
        Answer run() throws Exception;
    }

    private static Answer await(String what, Act act, int code) throws Exception {
        return await(what, act, answer -> answer.code() == code);
    }

    private static Answer await(String what, Act act, Predicate<Answer> wanted) throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        Answer answer = act.run();
        while (!wanted.test(answer) && System.nanoTime() < deadline) {
            answer = act.run();
        }
        assertThat(wanted.test(answer)).as("%s: %s", what, answer.text()).isTrue();
        return answer;
    }

    /** Registers a webhook for ConfigMaps of the namespace web, and waits until it is called. */
    private void register(String sort, String name, String further) throws Exception {
        program.answer(review(_ -> Tree.object().put("allowed", true)));
        configure(
                sort,
                name,
                "'rules':[{'operations':['*'],'apiGroups':[''],'apiVersions':['*']," + "'resources':['configmaps']}]"
                        + further);
        await(
                "the webhook is asked",
                () -> admin.post(MAPS + "?dryRun=All", MAP.formatted("probe")),
                _ -> program.asked.stream()
                        .anyMatch(asked -> Tree.text(asked, "request", "name").equals("probe")));
        program.asked.clear();
    }

    private void configure(String sort, String name, String fields) throws Exception {
        Answer made = admin.post(
                CONFIGURATIONS + sort + "webhookconfigurations",
                ("{'apiVersion':'admissionregistration.k8s.io/v1','metadata':{'name':'%1$s'},'webhooks':[{'name':'%1$s.example.com',"
                                + "'sideEffects':'None','admissionReviewVersions':['v1'],'clientConfig':"
                                + "{'url':'https://127.0.0.1:%2$d/%1$s','caBundle':'%3$s'},%4$s}]}")
                        .formatted(name, program.port(), program.authorities(), fields));
        assertThat(made.code()).as(made.text()).isEqualTo(201);
        assertThat(made.headers().allValues("Warning")).isEmpty();
    }

    /** Responds with the function's result for the request. */
    private static java.util.function.UnaryOperator<JsonNode> review(Function<JsonNode, ObjectNode> answer) {
        return question -> {
            JsonNode request = Tree.at(question, "request");
            ObjectNode response = answer.apply(request);
            response.set("uid", request.get("uid"));
            ObjectNode review = Tree.object();
            review.put("kind", "AdmissionReview").put("apiVersion", "admission.k8s.io/v1");
            review.set("response", response);
            return review;
        };
    }

    private static ObjectNode patch(String operations) {
        byte[] patch = operations.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return Tree.object()
                .put("allowed", true)
                .put("patchType", "JSONPatch")
                .put("patch", Base64.getEncoder().encodeToString(patch));
    }

    @Test
    void mutatingWebhookChangesTheStoredObjectAndIsCalledOnce() throws Exception {
        register("mutating", "labels", "");
        program.answer(review(_ -> patch("[{'op':'add','path':'/metadata/labels','value':{'by':'hook'}},"
                + "{'op':'add','path':'/data','value':{'n':'1'}},{'op':'add','path':'/ghost','value':1}]")));

        Answer made = admin.post(MAPS, MAP.formatted("changed"));

        assertThat(made.code()).as(made.text()).isEqualTo(201);
        Answer read = admin.get(MAPS + "/changed");
        assertThat(read.at("/metadata/labels/by").asString()).isEqualTo("hook");
        assertThat(read.at("/data/n").asString()).isEqualTo("1");
        assertThat(read.text()).doesNotContain("ghost");
        assertThat(program.asked).hasSize(1);
    }

    @Test
    void reviewContainsUserAndOperation() throws Exception {
        register("validating", "look", "");
        admin.post(MAPS, MAP.formatted("seen"));
        admin.patch(MAPS + "/seen?fieldManager=me", "merge", "{'data':{'n':'2'}}");
        admin.delete(MAPS + "/seen");

        assertThat(program.asked).hasSize(3);
        JsonNode created = program.asked.get(0);
        assertThat(created.at("/apiVersion").asString()).isEqualTo("admission.k8s.io/v1");
        assertThat(created.at("/request/operation").asString()).isEqualTo("CREATE");
        assertThat(created.at("/request/kind").toString())
                .isEqualTo("{\"group\":\"\",\"version\":\"v1\",\"kind\":\"ConfigMap\"}");
        assertThat(created.at("/request/requestResource/resource").asString()).isEqualTo("configmaps");
        assertThat(created.at("/request/namespace").asString()).isEqualTo("web");
        assertThat(created.at("/request/userInfo/username").asString()).isEqualTo("system:admin");
        assertThat(created.at("/request/userInfo/groups/0").asString()).isEqualTo("system:masters");
        assertThat(created.at("/request/object/metadata/uid").asString()).isNotEmpty();
        assertThat(created.at("/request/oldObject").isNull()).isTrue();
        assertThat(created.at("/request/dryRun").asBoolean(true)).isFalse();
        JsonNode updated = program.asked.get(1);
        assertThat(updated.at("/request/options").toString())
                .isEqualTo("{\"kind\":\"UpdateOptions\",\"apiVersion\":\"meta.k8s.io/v1\",\"fieldManager\":\"me\"}");
        assertThat(updated.at("/request/oldObject/metadata/name").asString()).isEqualTo("seen");
        assertThat(updated.at("/request/object/data/n").asString()).isEqualTo("2");
        JsonNode deleted = program.asked.get(2);
        assertThat(deleted.at("/request/operation").asString()).isEqualTo("DELETE");
        assertThat(deleted.at("/request/object").isNull()).isTrue();
        assertThat(deleted.at("/request/oldObject/data/n").asString()).isEqualTo("2");
    }

    @Test
    void validatingWebhookDeniesWithItsOwnMessage() throws Exception {
        register("validating", "strict", "");
        program.answer(review(_ -> {
            ObjectNode response = Tree.object().put("allowed", false);
            response.putObject("status").put("code", 403).put("message", "no maps today");
            response.putArray("warnings").add("think again");
            return response;
        }));

        Answer rejected = admin.post(MAPS, MAP.formatted("refused"));

        assertThat(rejected.code()).isEqualTo(403);
        assertThat(rejected.at("/message").asString())
                .isEqualTo("admission webhook \"strict.example.com\" denied the request: no maps today");
        assertThat(admin.get(MAPS + "/refused").code()).isEqualTo(404);
    }

    @Test
    void callsUseUpstreamMetricNamesAndUniqueIds() throws Exception {
        register("validating", "counted", "");
        admin.post(MAPS, MAP.formatted("one"));
        program.answer(review(_ -> Tree.object().put("allowed", false)));
        admin.post(MAPS, MAP.formatted("two"));
        program.answer(_ -> Tree.object());
        admin.post(MAPS, MAP.formatted("three"));

        assertThat(program.asked).hasSize(3);
        assertThat(program.asked)
                .extracting(each -> each.at("/request/uid").asString())
                .doesNotHaveDuplicates();
        String of = "\\{%sname=\"counted.example.com\",operation=\"CREATE\",%s";
        assertThat(admin.get("/metrics").text())
                .containsPattern("apiserver_admission_webhook_admission_duration_seconds_count"
                        + of.formatted("", "rejected=\"false\",type=\"validating\"} [1-9]"))
                .containsPattern("apiserver_admission_webhook_request_total"
                        + of.formatted("code=\"200\",", "rejected=\"false\",type=\"validating\"} [1-9]"))
                .containsPattern("apiserver_admission_webhook_rejection_count"
                        + of.formatted("error_type=\"no_error\",", "rejection_code=\"400\",type=\"validating\"} 1"))
                .containsPattern("apiserver_admission_webhook_rejection_count"
                        + of.formatted(
                                "error_type=\"calling_webhook_error\",",
                                "rejection_code=\"500\",type=\"validating\"} 1"));
        Scrape scrape = Scrape.of(server);
        assertThat(scrape.sum("apiserver_request_sli_duration_seconds_sum", "resource=configmaps", "verb=POST"))
                .as("the SLI excludes the time in webhooks")
                .isLessThan(scrape.sum(
                        "apiserver_request_duration_seconds_sum", "resource=configmaps", "verb=POST", "dry_run="));
    }

    @Test
    void warningsReachTheCaller() throws Exception {
        register("validating", "wary", "");
        program.answer(review(_ -> {
            ObjectNode response = Tree.object().put("allowed", true);
            response.putArray("warnings").add("this map is small");
            return response;
        }));

        assertThat(admin.post(MAPS, MAP.formatted("small")).headers().allValues("Warning"))
                .containsExactly("299 - \"this map is small\"");
    }

    @Test
    void unreachableWebhookErrorExplainsHowToRemoveIt() throws Exception {
        register("validating", "gone", "");
        program.close();

        Answer failed = admin.post(MAPS, MAP.formatted("late"));

        assertThat(failed.code()).isEqualTo(500);
        assertThat(failed.at("/message").asString())
                .startsWith(
                        "Internal error occurred: failed calling webhook \"gone.example.com\": failed to call webhook: "
                                + "Post \"https://127.0.0.1:%d/gone?timeout=10s\": ".formatted(program.port()))
                .endsWith("; to remove the webhook, run: kubectl delete validatingwebhookconfiguration gone");
        assertThat(admin.delete(CONFIGURATIONS + "validatingwebhookconfigurations/gone")
                        .code())
                .isEqualTo(200);
        await("writes go on", () -> admin.post(MAPS, MAP.formatted("late")), 201);
    }

    @Test
    void wildcardWebhookCannotBlockItsOwnDeletion() throws Exception {
        register("validating", "all", "");
        configure(
                "validating",
                "wall",
                "'rules':[{'operations':['*'],'apiGroups':['*'],'apiVersions':['*'],'resources':['*/*']}]");
        program.close();

        await(
                "all is refused",
                () -> admin.post("/api/v1/namespaces", MAP.formatted("n").replace("ConfigMap", "Namespace")),
                500);
        assertThat(admin.delete(CONFIGURATIONS + "validatingwebhookconfigurations/wall")
                        .code())
                .isEqualTo(200);
    }

    @Test
    void failurePolicyIgnoreAdmitsRequests() throws Exception {
        register("mutating", "optional", ",'failurePolicy':'Ignore'");
        program.answer(_ -> Tree.object().put("rub", "bish"));

        assertThat(admin.post(MAPS, MAP.formatted("one")).code()).isEqualTo(201);
        assertThat(program.asked).hasSize(1);
    }

    @Test
    void malformedResponseIsAFailure() throws Exception {
        register("mutating", "broken", "");
        program.answer(_ -> Tree.object().put("rub", "bish"));
        assertThat(admin.post(MAPS, MAP.formatted("one")).text())
                .contains("received invalid webhook response: the response field is missing");

        program.answer(review(_ -> patch("[{'op':'remove','path':'/not/there'}]")));
        assertThat(admin.post(MAPS, MAP.formatted("one")).text())
                .contains("the patch of admission webhook \\\"broken.example.com\\\" cannot be applied to the object");

        program.answer(review(_ -> patch("[{'op':'replace','path':'/metadata/namespace','value':'default'}]")));
        assertThat(admin.post(MAPS, MAP.formatted("one")).code()).isEqualTo(400);
        assertThat(admin.get(MAPS + "/one").code()).isEqualTo(404);
    }

    @Test
    void matchConditionErrorFollowsTheFailurePolicy() throws Exception {
        register("validating", "plain", "");
        configure(
                "validating",
                "conditional",
                "'rules':[{'operations':['*'],'apiGroups':[''],'apiVersions':['*'],'resources':['configmaps']}],"
                        + "'matchConditions':[{'name':'c','expression':'!request.dryRun && object.none == 1'}]");

        Answer rejected = await("it fails", () -> admin.post(MAPS, MAP.formatted("conditional")), 403);

        assertThat(rejected.at("/message").asString())
                .contains(
                        "webhook \"conditional.example.com\": expression '!request.dryRun && object.none == 1' resulted in error: no such key: none")
                .contains("kubectl delete validatingwebhookconfiguration conditional");
        assertThat(admin.post(MAPS + "?dryRun=All", MAP.formatted("conditional"))
                        .code())
                .as("a false one means that the webhook is not asked")
                .isEqualTo(201);
    }

    @Test
    void selectorsDecideWhichWebhooksAreCalled() throws Exception {
        register(
                "validating",
                "some",
                ",'objectSelector':{'matchExpressions':[{'key':'skip','operator':'DoesNotExist'}]}"
                        + ",'namespaceSelector':{'matchLabels':{'kubernetes.io/metadata.name':'web'}}");
        admin.post(MAPS, MAP.formatted("x").replace("'x'", "'x','labels':{'skip':'me'}"));
        admin.post("/api/v1/namespaces/default/configmaps", MAP.formatted("elsewhere"));
        assertThat(program.asked).isEmpty();
        admin.post(MAPS, MAP.formatted("y"));
        assertThat(program.asked).hasSize(1);
    }

    @Test
    void webhookIsReinvokedAfterALaterWebhookMutatesTheObject() throws Exception {
        register("mutating", "a-first", ",'reinvocationPolicy':'IfNeeded'");
        register("mutating", "b-second", "");
        program.answer(review(request -> {
            boolean isChanged = Tree.has(request, "object", "data", "n");
            return isChanged
                    ? Tree.object().put("allowed", true)
                    : patch("[{'op':'add','path':'/data','value':{'n':'%d'}}]".formatted(program.asked.size()));
        }));
        assertThat(admin.post(MAPS, MAP.formatted("once")).at("/data/n").asString())
                .isEqualTo("1");
        assertThat(program.asked).hasSize(2);

        program.asked.clear();
        program.answer(
                review(_ -> patch("[{'op':'add','path':'/data','value':{'n':'%d'}}]".formatted(program.asked.size()))));
        assertThat(admin.post(MAPS, MAP.formatted("twice")).at("/data/n").asString())
                .isEqualTo("3");
        assertThat(program.asked).hasSize(3);
    }

    @Test
    void webhookSkippedInTheFirstPassIsNotReinvoked() throws Exception {
        register("mutating", "b-second", "");
        configure(
                "mutating",
                "a-first",
                "'rules':[{'operations':['*'],'apiGroups':[''],'apiVersions':['*'],'resources':['configmaps']}],"
                        + "'reinvocationPolicy':'IfNeeded','matchConditions':[{'name':'c',"
                        + "'expression':'has(object.data) || object.metadata.name == \\\"probe\\\"'}]");
        Act probe = () -> {
            program.asked.clear();
            return admin.post(MAPS + "?dryRun=All", MAP.formatted("probe"));
        };
        await("both are asked", probe, _ -> program.asked.size() == 2);
        program.asked.clear();
        program.answer(review(_ -> patch("[{'op':'add','path':'/data','value':{'n':'1'}}]")));

        assertThat(admin.post(MAPS, MAP.formatted("late")).at("/data/n").asString())
                .isEqualTo("1");

        assertThat(program.asked).hasSize(1);
    }

    @Test
    void webhooksReceiveSubresourcesAsTheirOwnKind() throws Exception {
        String deployments = "/apis/apps/v1/namespaces/web/deployments";
        admin.post(deployments, """
            {'apiVersion':'apps/v1','kind':'Deployment','metadata':{'name':'d'},'spec':{'selector':{'matchLabels':{'a':'b'}},
             'template':{'metadata':{'labels':{'a':'b'}},'spec':{'containers':[{'name':'c','image':'i'}]}}}}""");
        server.createPod("p");
        program.answer(review(request -> Tree.text(request, "subResource").equals("scale")
                ? patch("[{'op':'replace','path':'/spec/replicas','value':3}]")
                : Tree.object().put("allowed", false)));
        configure(
                "mutating",
                "parts",
                "'rules':[{'operations':['*'],'apiGroups':['*'],'apiVersions':['*'],"
                        + "'resources':['deployments/scale','pods/eviction','pods/exec']}]");

        Answer scaled = await(
                "the webhook scales",
                () -> admin.patch(deployments + "/d/scale", "merge", "{'spec':{'replicas':2}}"),
                answer -> answer.at("/spec/replicas").asInt() == 3);
        assertThat(scaled.at("/kind").asString()).isEqualTo("Scale");
        assertThat(admin.get(deployments + "/d").at("/spec/replicas").asInt()).isEqualTo(3);
        JsonNode asked = program.asked.getLast();
        assertThat(asked.at("/request/kind/kind").asString()).isEqualTo("Scale");
        assertThat(asked.at("/request/object/kind").asString()).isEqualTo("Scale");

        Answer evicted = admin.post("/api/v1/namespaces/web/pods/p/eviction", "{'metadata':{'name':'p'}}");
        assertThat(evicted.text()).contains("denied the request");
        asked = program.asked.getLast();
        assertThat(asked.at("/request/operation").asString()).isEqualTo("CREATE");
        assertThat(asked.at("/request/kind/kind").asString()).isEqualTo("Eviction");
        assertThat(asked.at("/request/object/metadata/name").asString()).isEqualTo("p");

        Answer run = admin.post("/api/v1/namespaces/web/pods/p/exec?command=sh&command=-c&stdin=true", "");
        assertThat(run.text()).contains("denied the request");
        asked = program.asked.getLast();
        assertThat(asked.at("/request/operation").asString()).isEqualTo("CONNECT");
        assertThat(asked.at("/request/object").toString())
                .isEqualTo(
                        "{\"kind\":\"PodExecOptions\",\"apiVersion\":\"v1\",\"stdin\":true,\"command\":[\"sh\",\"-c\"]}");
    }
}
