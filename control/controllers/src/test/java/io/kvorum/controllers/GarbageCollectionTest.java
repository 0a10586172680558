package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static io.kvorum.controllers.TestCluster.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.objects.PodState;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests which dependents are deleted with their owner. */
class GarbageCollectionTest {
    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void deletingADeploymentDeletesItsReplicaSetsAndPods() {
        api.create(cluster.deployment("web", 2, "image:1"));
        eventually(() -> assertThat(cluster.pods()).hasSize(2).allMatch(PodState::isReady));
        api.delete(api.find(Deployment.class, key("web")).orElseThrow(), ObjectApi.Dependents.BACKGROUND);
        eventually(() -> {
            assertThat(cluster.server.count("replicasets.apps")).isZero();
            assertThat(cluster.pods()).isEmpty();
        });
    }

    @Test
    void foregroundDeletionDeletesTheOwnerLast() {
        api.create(cluster.deployment("web", 2, "image:1"));
        eventually(() -> assertThat(cluster.pods()).hasSize(2).allMatch(PodState::isReady));
        api.delete(api.find(Deployment.class, key("web")).orElseThrow(), ObjectApi.Dependents.FOREGROUND);
        eventually(() -> assertThat(api.find(Deployment.class, key("web"))).isEmpty());
        assertThat(cluster.server.count("replicasets.apps")).isZero();
        assertThat(cluster.pods()).isEmpty();
    }

    @Test
    void orphanDeletionKeepsThePodsAndANewReplicaSetAdoptsThem() {
        ReplicaSet wanted = new ReplicaSetBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("web")
                .endMetadata()
                .withNewSpec()
                .withReplicas(2)
                .withNewSelector()
                .addToMatchLabels("app", "web")
                .endSelector()
                .withTemplate(cluster.template("web", "image:1"))
                .endSpec()
                .build();
        ReplicaSet first = api.create(wanted);
        eventually(() -> assertThat(cluster.pods()).hasSize(2).allMatch(PodState::isReady));
        List<String> before = names();
        api.delete(first, ObjectApi.Dependents.ORPHAN);
        eventually(() -> {
            assertThat(api.find(ReplicaSet.class, key("web"))).isEmpty();
            assertThat(cluster.pods())
                    .allMatch(pod -> pod.getMetadata().getOwnerReferences().isEmpty());
        });
        assertThat(names()).isEqualTo(before);
        ReplicaSet second = api.create(wanted);
        eventually(() -> assertThat(cluster.pods())
                .hasSize(2)
                .allMatch(pod -> pod.hasOwnerReferenceFor(second.getMetadata().getUid())));
        assertThat(names()).isEqualTo(before);
    }

    @Test
    void objectWithANonexistentOwnerIsCollected() {
        ConfigMap map = new ConfigMapBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("orphan")
                .addNewOwnerReference()
                .withApiVersion("v1")
                .withKind("ConfigMap")
                .withName("ghost")
                .withUid("0000")
                .endOwnerReference()
                .endMetadata()
                .build();
        api.create(map);
        eventually(() -> assertThat(api.find(ConfigMap.class, key("orphan"))).isEmpty());
    }

    /** For example, a HelmChart whose file also defines the kind. Discovery every 30 seconds would be too late. */
    @Test
    void dependentsOfANewKindAreCollectedPromptly() {
        api.create(owned("before", "ConfigMap"));
        eventually(() -> assertThat(api.find(ConfigMap.class, key("before"))).isEmpty());
        cluster.server.serve(new ApiResource(
                "shop.example", "v1", "tills", "Till", true, List.of("get", "list", "watch", "delete")));
        api.create(owned("after", "Till"));
        eventually(() -> assertThat(api.find(ConfigMap.class, key("after"))).isEmpty());
    }

    /** The rollback of an operator removes the version that the last discovery preferred. */
    @Test
    void dependentIsKeptIfThePreferredVersionOfItsOwnerIsNoLongerServed() {
        // without the verb watch, the owner is missing from the collector's graph
        var first = new ApiResource("shop.example", "v1", "tills", "Till", true, List.of("get"));
        var second = new ApiResource("shop.example", "v2", "tills", "Till", true, List.of("get"));
        cluster.server.serve(first);
        cluster.server.serve(second);
        api.create(owned("before", "Till"));
        eventually(() -> assertThat(api.find(ConfigMap.class, key("before"))).isEmpty());
        cluster.server.retire(second);
        String till = api.client()
                .raw(
                        "/apis/shop.example/v1/namespaces/default/tills",
                        "POST",
                        "{\"apiVersion\":\"shop.example/v1\",\"kind\":\"Till\",\"metadata\":{\"name\":\"one\"}}");

        api.create(new ConfigMapBuilder(owned("kept", "Till"))
                .editMetadata()
                .addNewOwnerReference()
                .withApiVersion("shop.example/v1")
                .withKind("Till")
                .withName("one")
                .withUid(Json.parse(till).at("/metadata/uid").asString())
                .endOwnerReference()
                .endMetadata()
                .build());

        eventually(() -> assertThat(api.find(ConfigMap.class, key("kept")))
                .hasValueSatisfying(map -> assertThat(map.getMetadata().getOwnerReferences())
                        .extracting(OwnerReference::getName)
                        .containsExactly("one")));
    }

    private static ConfigMap owned(String name, String ownersKind) {
        return new ConfigMapBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .addNewOwnerReference()
                .withApiVersion(ownersKind.equals("Till") ? "shop.example/v1" : "v1")
                .withKind(ownersKind)
                .withName("gone")
                .withUid("00000000-0000-0000-0000-000000000000")
                .endOwnerReference()
                .endMetadata()
                .build();
    }

    private List<String> names() {
        return cluster.pods().stream()
                .map(pod -> pod.getMetadata().getName())
                .sorted()
                .toList();
    }
}
