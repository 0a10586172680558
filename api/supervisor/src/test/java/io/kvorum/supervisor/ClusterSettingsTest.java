package io.kvorum.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class ClusterSettingsTest {
    private static ObjectNode document(Map<String, String> critical) {
        return new ClusterSettings(
                        List.of("10.42.0.0/16"),
                        List.of("10.43.0.0/16"),
                        List.of("10.43.0.10"),
                        "cluster.local",
                        "vxlan",
                        true,
                        true,
                        false,
                        new TreeMap<>(critical))
                .document();
    }

    @Test
    void nodesLearnThatTheServiceProxyIsDisabled() {
        var settings = new ClusterSettings(
                List.of("10.42.0.0/16"),
                List.of("10.43.0.0/16"),
                List.of("10.43.0.10"),
                "cluster.local",
                "none",
                false,
                true,
                false,
                new TreeMap<>());

        assertThat(settings.document().path("DisableKubeProxy").asBoolean()).isTrue();
        assertThat(document(Map.of()).path("DisableKubeProxy").asBoolean()).isFalse();
    }

    @Test
    void nodesLearnWhetherToEnforceNetworkPolicies() {
        assertThat(document(Map.of()).path("DisableNPC").asBoolean()).isFalse();
        assertThat(document(Map.of("disable-network-policy", "true"))
                        .path("DisableNPC")
                        .asBoolean())
                .isTrue();
    }
}
