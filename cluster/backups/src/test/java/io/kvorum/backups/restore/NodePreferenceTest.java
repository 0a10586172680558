package io.kvorum.backups.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.restic.job.NodeJob;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class NodePreferenceTest {
    private static final JsonNode POD = json("{'containers': [{'image': 'postgres:17'}], 'volumes': ["
            + "{'persistentVolumeClaim': {'claimName': 'db'}}, {'persistentVolumeClaim': {'claimName': 'wal'}}]}");
    private static final List<JsonNode> NODES =
            List.of(node("h2", "docker.io/library/postgres:17"), node("h3", "docker.io/library/notpostgres:17"));

    @Test
    void aNodeWithThePodsImageIsPreferred() {
        NodePreference preference = NodePreference.of(volume("db", "gone"), List.of(POD), NODES, List.of());

        assertThat(preference.applyAsInt("h2")).isGreaterThan(preference.applyAsInt("h3"));
    }

    @Test
    void thePodsOtherVolumeOutweighsItsImage() {
        NodePreference preference =
                NodePreference.of(volume("db", "gone"), List.of(POD), NODES, List.of(volume("wal", "h3")));

        assertThat(preference.applyAsInt("h3")).isGreaterThan(preference.applyAsInt("h2"));
    }

    @Test
    void aStatefulSetWithoutPodsCounts() {
        JsonNode set = json("{'volumeClaimTemplates': [{'metadata': {'name': 'data'}}],"
                + "'template': {'spec': {'containers': [{'image': 'postgres:17'}]}}}");

        assertThat(NodePreference.of(volume("data-db-0", "gone"), List.of(set), NODES, List.of())
                        .applyAsInt("h2"))
                .isPositive();
    }

    private static LocalVolume volume(String claim, String node) {
        return new LocalVolume(
                new NodeJob.Volume("pvc-" + claim, "shop", claim, "/storage/" + claim, false, 1, false),
                node,
                "{}",
                Map.of(),
                Map.of(),
                false,
                Instant.EPOCH);
    }

    private static JsonNode node(String name, String image) {
        return json("{'metadata': {'name': '%s'}, 'status': {'images': [{'names': ['%s']}]}}".formatted(name, image));
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text.replace('\'', '"'));
    }
}
