package io.kvorum.apiserver.admission.dynamic;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.admission.request.AdmissionContext;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.cluster.FakeClusterObjects;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.kinds.builtin.BuiltInKinds;
import io.kvorum.kinds.custom.Definition;
import io.kvorum.kinds.custom.RegexCache;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** Tests a custom resource with a conversion webhook that counts its calls. */
class RequestVersionsTest {
    private static final String DEFINITION = """
            {'metadata':{'name':'widgets.example.com'},'spec':{'group':'example.com','scope':'Namespaced',
             'names':{'plural':'widgets','kind':'Widget'},'conversion':{'strategy':'Webhook'},'versions':[
              {'name':'v1','served':true,'storage':true,'schema':{'openAPIV3Schema':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}},
              {'name':'v2','served':true,'schema':{'openAPIV3Schema':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}},
              {'name':'v3','served':true,'schema':{'openAPIV3Schema':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}}]}}""";

    private final ServedKinds kinds = new ServedKinds(BuiltInKinds.load());
    private final List<String> conversions = new ArrayList<>();

    @BeforeEach
    void serve() {
        kinds.serve(new Definition(FakeClusterObjects.json(DEFINITION)).resources(new RegexCache(), this::converted));
    }

    private List<ObjectNode> converted(List<ObjectNode> objects, String apiVersion) {
        conversions.add(apiVersion);
        return objects.stream()
                .map(each -> each.deepCopy().put("apiVersion", apiVersion))
                .toList();
    }

    private ResourceType type(String version) {
        return kinds.resource(new GroupVersionResource("example.com", version, "widgets"))
                .orElseThrow();
    }

    private AdmissionRequest request() {
        return new AdmissionRequest(
                Operation.CREATE,
                type("v2"),
                "",
                "web",
                "front",
                FakeClusterObjects.json(
                        "{'apiVersion':'example.com/v2','kind':'Widget','metadata':{'name':'front'},'at':'a'}"),
                null,
                new Caller("ann", "", List.of(), Map.of()),
                new AdmissionContext(new AdmissionContext.Options(false, "", "", Tree.object()), true));
    }

    @Test
    void objectIsConvertedOncePerVersion() {
        AdmissionRequest request = request();
        for (int i = 0; i < 3; i++) {
            RequestVersions versions = new RequestVersions(request, kinds.now());
            assertThat(versions.seenAs(type("v1")).object()).asString().contains("example.com/v1");
            assertThat(versions.seenAs(type("v3")).object()).asString().contains("example.com/v3");
            assertThat(versions.seenAs(type("v2")).object()).isSameAs(request.object());
        }
        assertThat(conversions).containsExactly("example.com/v1", "example.com/v3");
    }

    @Test
    void deletedObjectIsConvertedOnlyOnDemand() {
        AdmissionRequest create = request();
        AdmissionRequest request = new AdmissionRequest(
                Operation.DELETE,
                create.type(),
                "",
                "web",
                "front",
                null,
                FakeClusterObjects.json("{'apiVersion':'example.com/v1','kind':'Widget','metadata':{'name':'front'}}"),
                create.caller(),
                create.context());
        RequestVersions versions = new RequestVersions(request, kinds.now());
        assertThat(versions.seenAs(type("v1")).old()).isSameAs(request.old());
        assertThat(conversions).isEmpty();

        assertThat(versions.seenAs(type("v2")).old()).asString().contains("example.com/v2");
    }

    @Test
    void changedObjectIsConvertedAgain() {
        AdmissionRequest request = request();
        RequestVersions versions = new RequestVersions(request, kinds.now());
        versions.seenAs(type("v1"));

        Objects.requireNonNull(request.object()).put("at", "b");

        assertThat(versions.seenAs(type("v1")).object()).asString().contains("\"at\":\"b\"");
        assertThat(conversions).containsExactly("example.com/v1", "example.com/v1");
    }

    @Test
    void mutationNeedsNoConversionInItsOwnVersion() {
        AdmissionRequest request = request();
        RequestVersions versions = new RequestVersions(request, kinds.now());
        ObjectNode changed =
                Objects.requireNonNull(versions.seenAs(type("v1")).object()).deepCopy();

        assertThat(versions.replace(changed.put("at", "c"), type("v1"))).isTrue();

        assertThat(request.object()).asString().contains("example.com/v2", "\"at\":\"c\"");
        assertThat(versions.seenAs(type("v1")).object()).asString().contains("\"at\":\"c\"");
        assertThat(conversions).containsExactly("example.com/v1", "example.com/v2");
    }
}
