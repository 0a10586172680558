package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.RunningServer.Answer;
import io.kvorum.apiserver.webhook.FakeWebhookServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Tests conversion with a custom resource that has host and port fields in v1, and one combined field in v1beta1. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class ConversionWebhookTest {
    private static final String GROUP = "/apis/example.com/";
    private static final String DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final String OLD = GROUP + "v1beta1/namespaces/default/widgets";
    private static final String NEW = GROUP + "v1/namespaces/default/widgets";
    private static final String METADATA = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";
    private static final String DEFINITION = """
            {'apiVersion':'apiextensions.k8s.io/v1','kind':'CustomResourceDefinition','metadata':{'name':'widgets.example.com'},
             'spec':{'group':'example.com','scope':'Namespaced','names':{'plural':'widgets','kind':'Widget'},
              'conversion':{'strategy':'Webhook','webhook':{'conversionReviewVersions':['v1'],
               'clientConfig':{'url':'https://127.0.0.1:PORT/convert','caBundle':'BUNDLE'}}},
              'versions':[
               {'name':'v1','served':true,'storage':true,'schema':{'openAPIV3Schema':{'type':'object','properties':{
                'host':{'type':'string'},'port':{'type':'string'}}}}},
               {'name':'v1beta1','served':true,'storage':false,'schema':{'openAPIV3Schema':{'type':'object','properties':{
                'at':{'type':'string'}}}}}]}}""";

    private RunningServer server;
    private RunningServer.Client admin;
    private FakeWebhookServer program;

    @BeforeAll
    void start(@TempDir Path directory, @TempDir Path webhook) throws Exception {
        server = new RunningServer(directory);
        admin = server.admin();
        program = new FakeWebhookServer(webhook, List.of("127.0.0.1"), question -> question);
        Answer made = admin.post(DEFINITIONS, definition("widgets", "Widget"));
        assertThat(made.code()).as(made.text()).isEqualTo(201);
        assertThat(made.headers().allValues("Warning")).isEmpty();
        await(() -> admin.get(OLD), 200);
    }

    private String definition(String plural, String kind) {
        return DEFINITION
                .replace("widgets", plural)
                .replace("Widget", kind)
                .replace("PORT", Integer.toString(program.port()))
                .replace("BUNDLE", program.authorities());
    }

    private static void await(Callable<Answer> act, int code) throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        Answer answer = act.call();
        while (answer.code() != code && System.nanoTime() < deadline) {
            Thread.onSpinWait();
            answer = act.call();
        }
        assertThat(answer.code()).as(answer.text()).isEqualTo(code);
    }

    @AfterAll
    void stop() {
        server.close();
        program.close();
    }

    @BeforeEach
    void convertRightly() throws Exception {
        answer(object -> {});
        admin.delete(NEW);
        program.asked.clear();
    }

    /** @param further an additional change that the webhook makes to each object */
    private void answer(Consumer<ObjectNode> further) {
        program.answer(question -> {
            ObjectNode review = Tree.object();
            review.put("kind", "ConversionReview").put("apiVersion", "apiextensions.k8s.io/v1");
            ObjectNode response = review.putObject("response");
            response.set("uid", question.at("/request/uid"));
            response.putObject("result").put("status", "Success");
            ArrayNode converted = response.putArray("convertedObjects");
            String version = question.at("/request/desiredAPIVersion").asString();
            for (JsonNode each : question.at("/request/objects")) {
                ObjectNode object = converted(each, version);
                further.accept(object);
                converted.add(object);
            }
            return review;
        });
    }

    private static ObjectNode converted(JsonNode each, String version) {
        ObjectNode object = ((ObjectNode) each).deepCopy();
        object.put("apiVersion", version);
        if (version.endsWith("v1")) {
            String[] parts = Tree.text(object, "at").split(":", -1);
            object.remove("at");
            object.put("host", parts[0]).put("port", parts[1]);
        } else {
            object.put("at", Tree.text(object, "host") + ":" + Tree.text(object, "port"));
            object.remove(List.of("host", "port"));
        }
        return object;
    }

    private Answer create(String path, String name, String fields) throws Exception {
        String version = path.equals(OLD) ? "v1beta1" : "v1";
        return admin.post(
                path,
                "{'apiVersion':'example.com/%s','kind':'Widget','metadata':{'name':'%s'},%s}"
                        .formatted(version, name, fields));
    }

    @Test
    void eachVersionHasItsOwnFields() throws Exception {
        Answer made = create(OLD, "front", "'at':'shop:80'");
        assertThat(made.code()).as(made.text()).isEqualTo(201);
        assertThat(made.at("/at").asString()).isEqualTo("shop:80");
        assertThat(admin.get(NEW + "/front").at("/port").asString()).isEqualTo("80");

        Answer patched = admin.patch(OLD + "/front", "merge", "{'at':'shop:443'}");

        assertThat(patched.at("/at").asString()).isEqualTo("shop:443");
        assertThat(patched.at("/metadata/generation").asInt()).isEqualTo(2);
        assertThat(admin.get(NEW + "/front").at("/port").asString()).isEqualTo("443");
        assertThat(admin.delete(OLD + "/front").code()).isEqualTo(200);
    }

    @Test
    void storageVersionNeedsNoConversion() throws Exception {
        create(NEW, "back", "'host':'yard','port':'1'");
        admin.get(NEW + "/back");
        admin.get(NEW);
        assertThat(program.asked).isEmpty();
    }

    @Test
    void listIsConvertedInOneCallAndCached() throws Exception {
        for (int i = 0; i < 5; i++) {
            create(NEW, "d" + i, "'host':'h','port':'%d'".formatted(i));
        }
        for (int i = 0; i < 2; i++) {
            assertThat(admin.get(OLD).at("/items").findValuesAsString("at"))
                    .containsExactly("h:0", "h:1", "h:2", "h:3", "h:4");
        }
        assertThat(program.asked).hasSize(1);
        assertThat(program.asked.getFirst().at("/request/objects")).hasSize(5);
    }

    @Test
    void watchEventsAreConvertedToTheRequestedVersion() throws Exception {
        create(NEW, "early", "'host':'h','port':'1'");
        try (Stream<String> lines = admin.lines(OLD + "?watch=true&timeoutSeconds=60")) {
            Iterator<String> events = lines.iterator();
            assertThat(events.next()).contains("\"type\":\"ADDED\"", "\"at\":\"h:1\"", "example.com/v1beta1");
            admin.patch(NEW + "/early", "merge", "{'port':'2'}");
            assertThat(events.next()).contains("\"type\":\"MODIFIED\"", "\"at\":\"h:2\"");
            admin.delete(NEW + "/early");
            assertThat(events.next()).contains("\"type\":\"DELETED\"", "\"at\":\"h:2\"");
        }
    }

    @Test
    void webhookCannotChangeSystemMetadataOrTheName() throws Exception {
        create(NEW, "kept", "'host':'h','port':'1'");
        answer(object -> {
            ObjectNode metadata = (ObjectNode) object.get("metadata");
            metadata.put("creationTimestamp", "2001-01-01T00:00:00Z")
                    .putObject("labels")
                    .put("by", "program");
        });
        Answer seen = admin.get(OLD + "/kept");
        assertThat(seen.at("/metadata/labels/by").asString()).isEqualTo("program");
        assertThat(seen.at("/metadata/creationTimestamp").asString()).doesNotStartWith("2001");

        create(NEW, "renamed", "'host':'h','port':'1'");
        answer(object -> ((ObjectNode) object.get("metadata")).put("name", "other"));
        Answer rejected = admin.get(OLD + "/renamed");
        assertThat(rejected.code()).isEqualTo(500);
        assertThat(rejected.at("/message").asString())
                .contains("conversion webhook for example.com/v1beta1, Kind=Widget returned an invalid object: "
                        + "metadata.name must be \"renamed\", not \"other\"");
    }

    @Test
    void webhookFailureNamesItsDefinition() throws Exception {
        create(NEW, "lost", "'host':'h','port':'1'");
        program.answer(_ -> Tree.object());

        Answer failed = admin.get(OLD);

        assertThat(failed.code()).isEqualTo(500);
        assertThat(failed.at("/message").asString())
                .isEqualTo("Internal error occurred: conversion webhook for example.com/v1beta1, Kind=Widget failed: "
                        + "no response provided; it is configured in the CustomResourceDefinition widgets.example.com");
        assertThat(admin.get(NEW).code()).isEqualTo(200);
    }

    @Test
    void metadataAndDeletionNeedNoWebhook() throws Exception {
        create(NEW, "orphan", "'host':'h','port':'1'");
        admin.patch(NEW + "/orphan", "merge", "{'metadata':{'finalizers':['example.com/wait']}}");
        program.asked.clear();
        program.answer(_ -> Tree.object());

        Answer list = admin.get(OLD, "Accept", METADATA);

        assertThat(list.at("/items").findValuesAsString("name")).containsExactly("orphan");
        assertThat(program.asked).isEmpty();
        admin.delete(OLD + "/orphan");
        Answer marked = admin.get(NEW + "/orphan");
        assertThat(marked.at("/metadata/deletionTimestamp").asString()).isNotEmpty();
        assertThat(marked.at("/port").asString()).isEqualTo("1");
        admin.patch(NEW + "/orphan", "merge", "{'metadata':{'finalizers':null}}");
        assertThat(admin.get(NEW + "/orphan").code()).isEqualTo(404);
        create(NEW, "free", "'host':'h','port':'1'");
        assertThat(admin.delete(OLD + "/free").code()).isEqualTo(200);
    }

    @Test
    void deleteCollectionNeedsNoWebhook() throws Exception {
        create(NEW, "one", "'host':'h','port':'1'");
        create(NEW, "two", "'host':'h','port':'2'");
        program.asked.clear();

        Answer deleted = admin.send("DELETE", OLD, "", "Accept", METADATA);

        assertThat(deleted.code()).as(deleted.text()).isEqualTo(200);
        assertThat(deleted.at("/items").findValuesAsString("name")).containsExactly("one", "two");
        assertThat(admin.get(NEW).at("/items")).isEmpty();
        assertThat(program.asked).isEmpty();
    }

    @Test
    void definitionWithObjectsInAnotherVersionIsDeletedWithoutItsWebhook() throws Exception {
        String definition = DEFINITIONS + "/gates.example.com";
        String gates = GROUP + "v1/namespaces/default/gates";
        admin.post(DEFINITIONS, definition("gates", "Gate"));
        await(() -> admin.get(gates), 200);
        for (int i = 0; i < 3; i++) {
            Answer made = admin.post(
                    gates, "{'apiVersion':'example.com/v1','kind':'Gate','metadata':{'name':'g%d'}}".formatted(i));
            assertThat(made.code()).as(made.text()).isEqualTo(201);
        }
        Answer moved = admin.patch(
                definition,
                "json",
                "[{'op':'replace','path':'/spec/versions/0/storage','value':false},"
                        + "{'op':'replace','path':'/spec/versions/1/storage','value':true}]");
        assertThat(moved.code()).as(moved.text()).isEqualTo(200);
        program.asked.clear();

        assertThat(admin.delete(definition).code()).isEqualTo(200);

        await(() -> admin.get(definition), 404);
        assertThat(program.asked).isEmpty();
    }
}
