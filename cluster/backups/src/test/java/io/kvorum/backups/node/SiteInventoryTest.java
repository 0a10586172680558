package io.kvorum.backups.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.backups.node.SiteInventory.SiteNode;
import io.kvorum.client.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SiteInventoryTest {
    private static final SiteNode SERVER =
            node("server", true, Map.of("node-role.kubernetes.io/control-plane", "true"));
    private static final SiteNode AGENT = node("agent", true, Map.of("zone", "back"));
    private static final SiteNode LOST_AGENT = node("lost", false, Map.of());

    @Test
    void dataOfAServerOrAnUnknownNodeNeverGoesToAnAgent() {
        assertThat(SiteInventory.select(List.of(AGENT, SERVER), "deleted", List.of(), List.of("server"), _ -> 0))
                .contains("server");
        assertThat(SiteInventory.select(List.of(AGENT), "deleted", List.of(), List.of(), _ -> 0))
                .isEmpty();
    }

    @Test
    void dataOfAnAgentGoesToAnotherOnlyIfTheClassExcludesTheTrustedNodes() {
        List<SiteNode> nodes = List.of(AGENT, LOST_AGENT, SERVER);
        StorageClass back = Json.read(
                "allowedTopologies: [{matchLabelExpressions: [{key: zone, values: [back]}]}]", StorageClass.class);

        assertThat(SiteInventory.select(nodes, "lost", List.of(), List.of("server"), _ -> 0))
                .contains("server");
        assertThat(SiteInventory.select(nodes, "lost", List.of(back), List.of(), _ -> 0))
                .contains("agent");
        assertThat(SiteInventory.select(nodes, "deleted", List.of(back), List.of(), _ -> 0))
                .isEmpty();
    }

    @Test
    void aPreferredNodeWinsOverOneWithFewerVolumes() {
        List<SiteNode> nodes = List.of(node("other", true, SERVER.labels()), SERVER);

        assertThat(SiteInventory.select(
                        nodes, "deleted", List.of(), List.of("server"), name -> name.equals("server") ? 1 : 0))
                .contains("server");
    }

    private static SiteNode node(String name, boolean isReady, Map<String, String> labels) {
        return new SiteNode(name, name, isReady, true, labels);
    }
}
