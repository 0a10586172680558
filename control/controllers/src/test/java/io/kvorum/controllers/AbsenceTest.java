package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static io.kvorum.controllers.TestCluster.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Secret;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.http.StaleReadWarning;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests that controllers follow a kind through its versions, and delete nothing for an absence that is not proved. */
class AbsenceTest {
    private static final List<String> VERBS = List.of("get", "list", "watch", "delete");
    private static final ApiResource BETA = new ApiResource("shop.example", "v1beta1", "tills", "Till", true, VERBS);
    private static final ApiResource STABLE = new ApiResource("shop.example", "v1", "tills", "Till", true, VERBS);
    private static final ApiResource MAPS = ApiResource.of(ConfigMap.class);
    private static final ApiResource CLAIMS = ApiResource.of(PersistentVolumeClaim.class);

    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void dependentsAreCollectedAfterTheWatchedVersionIsRetired() {
        watch(BETA);
        cluster.server.serve(STABLE);
        JsonNode old = create(STABLE, "old", "");
        create(MAPS, "of-old", ownedBy(old));
        cluster.server.retire(BETA);
        delete(STABLE, "old", "Background");
        create(MAPS, "of-new", ownedBy(create(STABLE, "new", "")));
        create(MAPS, "kept", ownedBy(create(STABLE, "kept", "")));

        delete(STABLE, "new", "Foreground");

        eventually(() -> assertThat(names(STABLE)).containsExactly("kept"));
        eventually(() -> assertThat(names(MAPS)).contains("kept").doesNotContain("of-old", "of-new"));
    }

    @Test
    void aReportedDeletionProvesTheAbsenceOfAnOwnerWhoseKindIsGone() {
        watch(STABLE);
        create(MAPS, "dependent", ownedBy(create(STABLE, "owner", "")));
        awaitGraph();
        cluster.server.intercept(exchange -> {
            if (exchange.method().equals("GET") && exchange.path().endsWith("/tills/owner")) {
                exchange.respond(404).close();
                return true;
            }
            return false;
        });

        delete(STABLE, "owner", "Background");

        eventually(() -> assertThat(names(MAPS)).doesNotContain("dependent"));
    }

    @Test
    void anOrphaningDeletionReleasesTheDependentsOfAKindThatWasJustAdded() {
        JsonNode owner = create(MAPS, "owner", "");
        awaitGraph();
        cluster.server.serve(STABLE);
        create(STABLE, "dependent", ownedBy(owner));

        delete(MAPS, "owner", "Orphan");

        eventually(() -> assertThat(names(MAPS)).doesNotContain("owner"));
        assertThat(api.findCurrent(STABLE, key("dependent")).orElseThrow().at("/metadata/ownerReferences"))
                .isEmpty();
    }

    @Test
    void aNamespaceIsEmptiedIfAVersionIsRetiredAfterTheDiscovery() {
        cluster.server.serve(BETA);
        cluster.namespace("team");
        api.createAt(BETA.pathIn("team"), Json.parse("{\"metadata\":{\"name\":\"one\"}}"));
        var isRetired = new AtomicBoolean();
        cluster.server.intercept(exchange -> {
            if (exchange.path().equals(BETA.pathIn("team")) && !isRetired.getAndSet(true)) {
                cluster.server.serve(STABLE);
                cluster.server.retire(BETA);
            }
            return false;
        });

        api.deleteAt("/api/v1/namespaces/team", Map.of());

        eventually(() -> assertThat(api.find(Namespace.class, ObjectKey.ofCluster("team")))
                .isEmpty());
        assertThat(cluster.server.count("tills.shop.example")).isZero();
    }

    @Test
    void aStaleReadOfAnOwnerDeletesNoDependent() {
        assertWaitsForCurrentRead(
                MAPS.path(key("gone")),
                () -> create(MAPS, "dependent", ownedBy("v1", "ConfigMap", "gone", "1")),
                () -> assertThat(names(MAPS)).doesNotContain("dependent"));
    }

    @Test
    void aStaleReadOfAServiceAccountDeletesNoToken() {
        ApiResource secrets = ApiResource.of(Secret.class);
        assertWaitsForCurrentRead(
                "/api/v1/namespaces/default/serviceaccounts/gone",
                () -> post(secrets.pathIn("default"), """
                        {'metadata':{'name':'token','annotations':{'kubernetes.io/service-account.name':'gone'}},
                         'type':'kubernetes.io/service-account-token'}"""),
                () -> assertThat(names(secrets)).doesNotContain("token"));
    }

    @Test
    void aStaleReadOfAClaimReleasesNoVolume() {
        ApiResource volumes = ApiResource.of(PersistentVolume.class);
        assertWaitsForCurrentRead(
                CLAIMS.path(key("gone")),
                () -> post(volumes.path(), """
                        {'metadata':{'name':'data'},'spec':{'claimRef':{'namespace':'default','name':'gone','uid':'1'}}}"""),
                () -> assertThat(api.findCurrent(volumes, ObjectKey.ofCluster("data"))
                                .orElseThrow()
                                .at("/status/phase")
                                .asString(""))
                        .isEqualTo("Released"));
    }

    @Test
    void aStaleListOfPodsDoesNotEndTheProtectionOfAClaim() {
        post(
                CLAIMS.pathIn("default"),
                "{'metadata':{'name':'data','finalizers':['kubernetes.io/pvc-protection']},'spec':{}}");
        assertWaitsForCurrentRead(
                "/api/v1/namespaces/default/pods",
                () -> delete(CLAIMS, "data", "Background"),
                () -> assertThat(names(CLAIMS)).isEmpty());
    }

    /** Asserts that a controller repeats its read of the path while the responses are stale, and acts only afterwards. */
    private void assertWaitsForCurrentRead(String path, Runnable cause, Runnable effect) {
        var reads = new AtomicInteger();
        cluster.server.intercept(exchange -> {
            if (exchange.path().equals(path)) {
                reads.incrementAndGet();
                exchange.responseHeaders().add("Warning", "299 - \"%s no quorum\"".formatted(StaleReadWarning.PREFIX));
            }
            return false;
        });
        cause.run();
        eventually(() -> assertThat(reads).hasValueGreaterThan(3));
        assertThatThrownBy(effect::run).isInstanceOf(AssertionError.class);

        cluster.server.intercept(_ -> false);
        eventually(effect::run);
    }

    /** Serves the resource, and waits until the garbage collector watches it. */
    private void watch(ApiResource resource) {
        cluster.server.serve(resource);
        create(MAPS, "wakes-discovery", ownedBy(resource.apiVersion(), "Till", "gone", "1"));
        create(resource, "probe", ownedBy("v1", "ConfigMap", "gone", "1"));
        eventually(() -> assertThat(names(resource)).isEmpty());
    }

    /** Waits until the garbage collector has seen all ConfigMaps. */
    private void awaitGraph() {
        create(MAPS, "probe", ownedBy("v1", "ConfigMap", "gone", "1"));
        eventually(() -> assertThat(names(MAPS)).doesNotContain("probe"));
    }

    private JsonNode create(ApiResource resource, String name, String owner) {
        post(resource.pathIn("default"), "{'metadata':{'name':'%s','ownerReferences':[%s]}}".formatted(name, owner));
        return api.findCurrent(resource, key(name)).orElseGet(Json::object);
    }

    private void post(String path, String object) {
        api.createAt(path, Json.parse(object.replace('\'', '"')));
    }

    private static String ownedBy(JsonNode owner) {
        return ownedBy(
                owner.path("apiVersion").asString(),
                owner.path("kind").asString(),
                owner.at("/metadata/name").asString(),
                owner.at("/metadata/uid").asString());
    }

    private static String ownedBy(String apiVersion, String kind, String name, String uid) {
        return "{'apiVersion':'%s','kind':'%s','name':'%s','uid':'%s'}".formatted(apiVersion, kind, name, uid);
    }

    private void delete(ApiResource resource, String name, String policy) {
        api.deleteAt(resource.path(key(name)), Map.of("propagationPolicy", policy));
    }

    private List<String> names(ApiResource resource) {
        return api.metadataAt(resource.pathIn("default")).stream()
                .map(object -> object.key().name())
                .toList();
    }
}
