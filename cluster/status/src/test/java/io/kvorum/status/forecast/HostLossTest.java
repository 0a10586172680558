package io.kvorum.status.forecast;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Taint;
import io.kvorum.client.Json;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostLossTest {
    private static final List<String> IMAGES = List.of("web", "other", "third", "filler");
    private static final String AFFINITY =
            "'affinity': {'%s': {'requiredDuringSchedulingIgnoredDuringExecution': [{'topologyKey': '%s', 'labelSelector': {'matchLabels': {'app': '%s'}}}]}}";
    private static final String HOST = "kubernetes.io/hostname";

    private final TestSite site = new TestSite();

    @BeforeEach
    void createThreeNodes() {
        addNodes("a", "b", "c");
    }

    @Test
    void aSingleReplicaMoves() {
        deploy("web", 100, "", "a");

        assertThat(site.risks()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            StatefulSet | ""                                                              | stays with that host
            DaemonSet   | ""                                                              | stays with that host
            Cluster     | ""                                                              | only its operator knows
            ReplicaSet  | "'tolerations': [{'operator': 'Exists'}]"                       | stays with that host
            ReplicaSet  | "'nodeSelector': {'kubernetes.io/hostname': 'a'}"               | allows no other node
            """)
    void aPodThatCannotMoveIsAtRiskUnlessAnotherReplicaRemains(String kind, String spec, String reason) {
        site.workload(kind, "web", 100, spec, "a");
        site.workload(kind, "other", 100, spec, "a", "b");

        assertThat(site.risks()).containsOnlyKeys("web");
        assertThat(risk("web").reason()).contains(reason);
        assertThat(risk("web").host()).isEqualTo("a");
        assertThat(risk("web").fix()).isNotEmpty();
    }

    @Test
    void aLocalVolumeKeepsItsPod() {
        site.others.add(Json.read("""
                {"metadata": {"namespace": "shop", "name": "data"}, "spec": {"volumeName": "v"}, "status": {"phase": "Bound"}}
                """, PersistentVolumeClaim.class));
        site.others.add(Json.read("""
                {"metadata": {"name": "v"}, "spec": {"local": {"path": "/v"}, "claimRef": {"namespace": "shop", "name": "data"}, "nodeAffinity":
                 {"required": {"nodeSelectorTerms": [{"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["a"]}]}]}}}}
                """, PersistentVolume.class));
        deploy("web", 100, "'volumes': [{'name': 'data', 'persistentVolumeClaim': {'claimName': 'data'}}]", "a");

        assertThat(risk("web").reason()).contains("stays with that host", "data");
    }

    @Test
    void withoutFastFailoverOnlyReplicasOnTwoHostsSurvive() {
        site.isFailoverFast = false;
        deploy("web", 100, "", "a");
        deploy("other", 100, "", "a", "b");

        assertThat(site.risks()).containsOnlyKeys("web");
        assertThat(risk("web").fix()).contains("edge-failover");
    }

    @Test
    void theImageMustBeOnANodeThatCanTakeOver() {
        deploy("web", 100, "", "a");
        site.images("b", false, List.of());
        assertThat(site.risks()).isEmpty();

        site.nodes.get("c").getSpec().setTaints(List.of(new Taint("NoSchedule", "full", null, null)));
        assertThat(risk("web").reason()).contains("images (web)");
        assertThat(risk("web").fix()).contains("disk space and the release of b");

        addNodes("d", "e", "f");
        List.of("d", "e", "f").forEach(node -> site.images(node, false, List.of()));
        assertThat(site.risks())
                .as("in a large cluster, a node copies the image from c")
                .isEmpty();
    }

    @Test
    void alwaysPullImagesNeedsTheRegistry() {
        deploy("web", 100, "", "a");
        site.nodes.keySet().forEach(node -> site.images(node, true, IMAGES));

        assertThat(risk("web").reason()).contains("AlwaysPullImages");
    }

    @Test
    void theOtherNodesNeedRoom() {
        deploy("web", 600, "", "a");
        deploy("filler", 500, "", "b", "c");

        assertThat(risk("web").reason()).isEqualTo("no other node can run its pod (2 Insufficient cpu)");
        assertThat(risk("web").fix()).contains("requests");
    }

    /** The nodes b and c have 500 millicores each. */
    @ParameterizedTest
    @CsvSource({"250, 250, 250, false", "400, 100, 100, false", "400, 200, 200, true"})
    void aPodMustFitWhereverTheOtherPodsOfItsHostGo(int web, int other, int third, boolean isAtRisk) {
        deploy("filler", 500, "", "b", "c");
        deploy("web", web, "", "a");
        deploy("other", other, "", "a");
        deploy("third", third, "", "a");

        assertThat(site.risks().keySet()).isEqualTo(isAtRisk ? Set.of("web") : Set.of());
    }

    @Test
    void manySmallPodsDoNotHideTheRivalsThatMatter() {
        for (int i = 0; i < 30; i++) {
            deploy("small" + i, 1, "", "a", "b");
        }
        String apart = AFFINITY.formatted("podAntiAffinity", HOST, "web");
        deploy("web", 0, "", "a");
        deploy("other", 0, apart, "a");
        assertThat(site.risks()).doesNotContainKey("web");

        deploy("third", 0, apart, "a");
        assertThat(risk("web").reason()).contains("can take the place");
    }

    @Test
    void aTerminatingPodStillOccupiesItsZone() {
        deploy("web", 100, AFFINITY.formatted("podAntiAffinity", "zone", "web"), "a");
        deploy("other", 100, AFFINITY.formatted("podAntiAffinity", HOST, "other"), "a");

        assertThat(site.risks()).containsOnlyKeys("web");
    }

    @ParameterizedTest
    @CsvSource({"100, false", "450, true"})
    void aPodFollowsThePodThatItHasAnAffinityTo(int millicores, boolean isAtRisk) {
        deploy("filler", 200, "", "b");
        deploy("web", millicores, AFFINITY.formatted("podAffinity", HOST, "other"), "a");
        deploy("other", millicores, "", "a");

        assertThat(site.risks().containsKey("web")).isEqualTo(isAtRisk);
    }

    @Test
    void aPreemptingPodSurvivesAtTheExpenseOfItsVictims() {
        deploy("web", 700, "'priority': 10", "a");
        deploy("other", 500, "", "b");
        deploy("filler", 100, "", "b", "c");
        deploy("third", 300, "'priority': 10", "c");

        assertThat(site.risks()).containsOnlyKeys("other");
        assertThat(risk("other").host()).isEqualTo("a");
        assertThat(risk("other").reason()).contains("shop/web-0 has a higher priority");
    }

    private void addNodes(String... names) {
        for (String name : names) {
            site.node(name);
            site.images(name, false, IMAGES);
        }
    }

    private void deploy(String name, int millicores, String spec, String... hosts) {
        site.workload("ReplicaSet", name, millicores, spec, hosts);
    }

    private Risk risk(String workload) {
        assertThat(site.risks()).containsKey(workload);
        return site.risks().get(workload);
    }
}
