package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apiserver.RunningServer.Answer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests custom resources over HTTPS, from the definition's creation to its deletion. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CustomResourcesTest {
    private static final String DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final String DEFINITION = """
            {'apiVersion':'apiextensions.k8s.io/v1','kind':'CustomResourceDefinition','metadata':{'name':'PLURAL.example.com'},
             'spec':{'group':'example.com','scope':'Namespaced','names':{'plural':'PLURAL','kind':'KIND'},
              'versions':[VERSION,{'name':'v1beta1','served':true,'storage':false,'schema':{'openAPIV3Schema':{'type':'object',
               'x-kubernetes-preserve-unknown-fields':true}}}]}}""";
    private static final String VERSION = """
            {'name':'v1','served':true,'storage':true,
             'subresources':{'status':{},'scale':{'specReplicasPath':'.spec.workers','statusReplicasPath':'.status.workers'}},
             'additionalPrinterColumns':[{'name':'Size','type':'string','jsonPath':'.spec.size'},
              {'name':'Ready','type':'string','jsonPath':'.status.conditions[?(@.type==\\"Ready\\")].status'}],
             'schema':{'openAPIV3Schema':{'type':'object','properties':{
              'spec':{'type':'object','required':['name'],'properties':{
               'name':{'type':'string','pattern':'^[a-z]+$'},
               'size':{'type':'string','enum':['small','large'],'default':'small'},
               'workers':{'type':'integer','minimum':1,'maximum':10},
               'tags':{'type':'array','items':{'type':'string'}},
               'options':{'type':'object','x-kubernetes-preserve-unknown-fields':true,'properties':{'fast':{'type':'boolean'}}},
               'extra':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}},
              'status':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}}}}""";

    @AutoClose
    private RunningServer server;

    private RunningServer.Client admin;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        server = new RunningServer(directory);
        admin = server.admin();
    }

    /** @return where its objects are */
    private String define(String plural, String kind) throws Exception {
        Answer made = admin.post(
                DEFINITIONS,
                DEFINITION.replace("VERSION", VERSION).replace("PLURAL", plural).replace("KIND", kind));
        assertThat(made.code()).as(made.text()).isEqualTo(201);
        await(
                DEFINITIONS + "/" + plural + ".example.com",
                answer -> answer.text().contains("\"Established\""));
        String objects = "/apis/example.com/v1/namespaces/default/" + plural;
        await(objects, answer -> answer.code() == 200);
        return objects;
    }

    private Answer await(String path, Predicate<Answer> wanted) throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
        Answer answer = admin.get(path);
        while (!wanted.test(answer) && System.nanoTime() < deadline) {
            Thread.onSpinWait();
            answer = admin.get(path);
        }
        assertThat(wanted.test(answer)).as(answer.text()).isTrue();
        return answer;
    }

    private static String object(String kind, String name, String spec) {
        return "{'apiVersion':'example.com/v1','kind':'%s','metadata':{'name':'%s'},'spec':{%s}}"
                .formatted(kind, name, spec);
    }

    @Test
    void definitionReportsAcceptedNamesAndIsDiscovered() throws Exception {
        define("engines", "Engine");

        Answer definition = admin.get(DEFINITIONS + "/engines.example.com");
        assertThat(definition.at("/status/conditions").findValuesAsString("type"))
                .containsExactly("NamesAccepted", "Established");
        assertThat(definition.at("/status/acceptedNames/singular").asString()).isEqualTo("engine");
        assertThat(definition.at("/status/storedVersions/0").asString()).isEqualTo("v1");
        JsonNode resources = admin.get("/apis/example.com/v1").at("/resources");
        assertThat(resources.findValuesAsString("name")).contains("engines", "engines/status", "engines/scale");
        assertThat(admin.get("/apis/example.com")
                        .at("/preferredVersion/version")
                        .asString())
                .isEqualTo("v1");
        Answer openApi = admin.get("/openapi/v3/apis/example.com/v1");
        JsonNode spec = openApi.at("/components/schemas/com.example.v1.Engine/properties/spec");
        assertThat(spec.at("/properties/size/default").asString()).isEqualTo("small");
        assertThat(spec.get("type").asString())
                .as("kubectl explain calls it an Object, and not by the name of a type of its own")
                .isEqualTo("object");
        assertThat(spec.at("/properties/options/x-kubernetes-preserve-unknown-fields")
                        .asBoolean())
                .as("clients that compare objects by their types take fields that are not described")
                .isTrue();
        assertThat(openApi.at("/paths/~1apis~1example.com~1v1~1namespaces~1{namespace}~1engines~1{name}"
                                + "/patch/requestBody/content")
                        .propertyNames())
                .as("by which kubectl apply chooses its patch")
                .containsExactlyInAnyOrder(
                        "application/json-patch+json", "application/merge-patch+json", "application/apply-patch+yaml");
    }

    @Test
    void kindIsServedOnceItsDefinitionIsEstablished() throws Exception {
        try (Stream<String> lines = admin.lines(DEFINITIONS + "?watch=true&timeoutSeconds=60")) {
            Iterator<String> events = lines.iterator();
            for (int i = 0; i < 20; i++) {
                String plural = "springs" + i;
                String definition = DEFINITION
                        .replace("VERSION", VERSION)
                        .replace("PLURAL", plural)
                        .replace("KIND", "Spring" + i);
                assertThat(admin.post(DEFINITIONS, definition).code()).isEqualTo(201);
                String event = events.next();
                while (!event.contains(plural + ".example.com") || !event.contains("\"type\":\"Established\"")) {
                    event = events.next();
                }
                assertThat(admin.get("/apis/example.com/v1/" + plural).code())
                        .as(plural)
                        .isEqualTo(200);
            }
        }
    }

    @Test
    void objectIsPrunedDefaultedAndValidated() throws Exception {
        String widgets = define("widgets", "Widget");

        Answer made = admin.post(
                widgets, object("Widget", "a", "'name':'abc','tags':[],'unknown':1,'extra':{'any':{'thing':1}}"));
        assertThat(made.code()).as(made.text()).isEqualTo(201);
        assertThat(made.at("/spec").toString())
                .isEqualTo("{\"name\":\"abc\",\"tags\":[],\"extra\":{\"any\":{\"thing\":1}},\"size\":\"small\"}");

        Answer rejected = admin.post(widgets, object("Widget", "b", "'name':'A','size':'huge','workers':11"));
        assertThat(rejected.code()).isEqualTo(422);
        assertThat(rejected.at("/details/causes").findValuesAsString("field"))
                .containsExactlyInAnyOrder("spec.name", "spec.size", "spec.workers");
        assertThat(rejected.text())
                .contains("spec.workers in body should be less than or equal to 10")
                .contains("spec.name in body should match '^[a-z]+$'");
        assertThat(admin.post(widgets, object("Widget", "c", "")).text()).contains("spec.name: Required value");
    }

    @Test
    void objectMustSatisfyTheValidationRulesOfItsCrd() throws Exception {
        String rules = """
                'spec':{'type':'object','x-kubernetes-validations':[
                 {'rule':'self.name != oldSelf.name || self.workers >= oldSelf.workers','message':'workers stay'},
                 {'rule':'!has(self.tags) || self.tags.size() < 3'}],""";
        String definition = DEFINITION
                .replace("VERSION", VERSION.replace("'spec':{'type':'object',", rules))
                .replace("PLURAL", "cranes")
                .replace("KIND", "Crane");
        Answer rejected = admin.post(DEFINITIONS, definition.replace("self.tags.size()", "self.tugs.size()"));
        assertThat(rejected.code()).as(rejected.text()).isEqualTo(422);
        assertThat(rejected.at("/details/causes/0/field").asString())
                .isEqualTo("spec.versions[0].schema.openAPIV3Schema.properties[spec].x-kubernetes-validations[1].rule");
        assertThat(rejected.text()).contains("undefined field 'tugs'");

        Answer made = admin.post(DEFINITIONS, definition);
        assertThat(made.code()).as(made.text()).isEqualTo(201);
        assertThat(made.headers().allValues("Warning")).isEmpty();
        String cranes = "/apis/example.com/v1/namespaces/default/cranes";
        await(cranes, answer -> answer.code() == 200);

        Answer broken = admin.post(cranes, object("Crane", "a", "'name':'abc','tags':['a','b','c']"));
        assertThat(broken.code()).as(broken.text()).isEqualTo(422);
        assertThat(broken.at("/message").asString())
                .isEqualTo("Crane.example.com \"a\" is invalid: spec: Invalid value: failed rule: "
                        + "!has(self.tags) || self.tags.size() < 3");
        assertThat(admin.post(cranes, object("Crane", "a", "'name':'abc','workers':3"))
                        .code())
                .isEqualTo(201);
        Answer changed = admin.patch(cranes + "/a", "merge", "{'spec':{'workers':2}}");
        assertThat(changed.at("/details/causes/0/message").asString()).isEqualTo("Invalid value: workers stay");
        assertThat(admin.patch(cranes + "/a", "merge", "{'spec':{'workers':4}}").code())
                .isEqualTo(200);
        assertThat(admin.post(cranes, object("Crane", "b", "'workers':3")).text())
                .contains("some validation rules were not checked because the object was invalid");
    }

    @Test
    void wrongTypeIsRejectedWithItsFieldPathInTheStatusToo() throws Exception {
        String pumps = define("pumps", "Pump");
        admin.post(pumps, object("Pump", "a", "'name':'abc'"));

        for (Answer rejected : List.of(
                admin.post(pumps, object("Pump", "b", "'name':'abc','workers':'two'")),
                admin.patch(pumps + "/a", "merge", "{'spec':{'workers':'two'}}"))) {
            assertThat(rejected.code()).as(rejected.text()).isEqualTo(422);
            assertThat(rejected.at("/details/causes/0/field").asString()).isEqualTo("spec.workers");
            assertThat(rejected.at("/details/causes/0/message").asString())
                    .endsWith("spec.workers in body must be of type integer: \"string\"");
        }
        Answer status = admin.patch(pumps + "/a/status", "merge", "{'status':'ready'}");
        assertThat(status.code()).as(status.text()).isEqualTo(422);
        assertThat(status.text()).contains("status in body must be of type object");
        assertThat(admin.post(pumps, "{'metadata':{'name':'c','labels':{'a':1}},'spec':{'name':'abc'}}")
                        .code())
                .isEqualTo(400);
    }

    @Test
    void updatedCrdAppliesToSubsequentObjects() throws Exception {
        String valves = define("valves", "Valve");
        String many = object("Valve", "a", "'name':'abc','workers':11");
        assertThat(admin.post(valves, many).code()).isEqualTo(422);

        String most = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/workers/maximum";
        Answer changed = admin.patch(
                DEFINITIONS + "/valves.example.com",
                "json",
                "[{'op':'replace','path':'%s','value':20}]".formatted(most));

        assertThat(changed.code()).as(changed.text()).isEqualTo(200);
        long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
        Answer made = admin.post(valves, many);
        while (made.code() == 422 && System.nanoTime() < deadline) {
            Thread.onSpinWait();
            made = admin.post(valves, many);
        }
        assertThat(made.code()).as(made.text()).isEqualTo(201);
    }

    @Test
    void subresourcesTablesPatchesAndVersionsWorkAsForBuiltInKinds() throws Exception {
        String gears = define("gears", "Gear");
        admin.post(gears, object("Gear", "a", "'name':'abc','workers':2"));

        Answer scaled = admin.patch(gears + "/a/scale", "merge", "{'spec':{'replicas':3}}");
        assertThat(scaled.at("/spec/replicas").asInt()).isEqualTo(3);
        admin.patch(gears + "/a/status", "merge", "{'status':{'conditions':[{'type':'Ready','status':'True'}]}}");
        Answer gear = admin.get(gears + "/a");
        assertThat(gear.at("/spec/workers").asInt()).isEqualTo(3);
        assertThat(gear.at("/metadata/generation").asInt()).isEqualTo(2);

        Answer list = admin.get(gears);
        assertThat(list.at("/items/0/kind").asString()).isEqualTo("Gear");
        assertThat(list.at("/items/0/apiVersion").asString()).isEqualTo("example.com/v1");

        Answer table = admin.get(gears, "Accept", "application/json;as=Table;v=v1;g=meta.k8s.io");
        assertThat(table.at("/columnDefinitions").findValuesAsString("name")).containsExactly("Name", "Size", "Ready");
        assertThat(table.at("/rows/0/cells").toString()).isEqualTo("[\"a\",\"small\",\"True\"]");

        assertThat(admin.patch(gears + "/a", "strategic", "{'spec':{}}").code()).isEqualTo(415);
        Answer applied = admin.patch(
                gears + "/b?fieldManager=me",
                "apply",
                object("Gear", "b", "'name':'applied'").replace('\'', '"'));
        assertThat(applied.code()).as(applied.text()).isEqualTo(201);
        assertThat(admin.get("/apis/example.com/v1beta1/namespaces/default/gears/a")
                        .at("/apiVersion")
                        .asString())
                .isEqualTo("example.com/v1beta1");
    }

    @Test
    void kubectlExplainsACrdThatIsNewerThanItsCache(@TempDir Path directory) throws Exception {
        var kubectl = new Kubectl(directory, server.kubeconfig(directory));
        assertThat(kubectl.run("get", "nodes")).contains("No resources found");

        Answer made = admin.post(DEFINITIONS, """
                {'apiVersion':'apiextensions.k8s.io/v1','kind':'CustomResourceDefinition','metadata':{'name':'lamps.light.test'},
                 'spec':{'group':'light.test','scope':'Namespaced','names':{'plural':'lamps','kind':'Lamp'},'versions':[
                  {'name':'v1','served':true,'storage':true,'subresources':{'status':{}},'schema':{'openAPIV3Schema':{
                   'type':'object','description':'Lights a room.','properties':{
                    'spec':{'type':'object','properties':{'watts':{'type':'integer','description':'Of the bulb.'}}},
                    'status':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}}}}]}}""");
        assertThat(made.code()).as(made.text()).isEqualTo(201);
        await("/apis/light.test/v1/lamps", answer -> answer.code() == 200);

        assertThat(kubectl.run("explain", "lamps")).contains("Lights a room.");
        assertThat(kubectl.run("explain", "lamp.spec.watts")).contains("Of the bulb.");
    }

    @Test
    void deletingADefinitionDeletesItsObjects() throws Exception {
        String bolts = define("bolts", "Bolt");
        admin.post(bolts, object("Bolt", "a", "'name':'abc'"));
        String unreadable = "/registry/example.com/bolts/default/b";
        server.damage(unreadable);

        admin.delete(DEFINITIONS + "/bolts.example.com");

        await(DEFINITIONS + "/bolts.example.com", answer -> answer.code() == 404);
        await(bolts, answer -> answer.code() == 404);
        assertThat(server.isStored(unreadable)).isFalse();
        assertThat(admin.get(define("bolts", "Bolt")).at("/items")).isEmpty();
    }

    @Test
    void nameUsedByAnotherCrdIsNotAccepted() throws Exception {
        define("nuts", "Nut");
        String rival = DEFINITION
                .replace("VERSION", VERSION)
                .replace("PLURAL", "nutties")
                .replace("KIND", "Nut");
        admin.post(DEFINITIONS, rival);

        Answer rejected = await(
                DEFINITIONS + "/nutties.example.com",
                answer -> !answer.at("/status/conditions").isEmpty());

        assertThat(rejected.at("/status/conditions/0/message").asString()).isEqualTo("\"NutList\" is already in use");
        assertThat(admin.get("/apis/example.com/v1/nutties").code()).isEqualTo(404);
    }
}
