package io.kvorum.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

class BridgeNetworkTest {
    /** Plugins before 1.0, as in Ubuntu 22.04, reject a later version. */
    @Test
    void configVersionIsSupportedByCniPluginsBeforeV1() {
        assertThat(BridgeNetwork.configuration(List.of("10.42.0.0/24"), "host-local", 1450, true))
                .contains("\"cniVersion\": \"0.4.0\"");
    }

    @Test
    void podsCanLimitBandwidthIfThePluginIsInstalled() {
        assertThat(pluginsOf(true)).containsExactly("bridge", "portmap", "bandwidth");
        assertThat(pluginsOf(false)).containsExactly("bridge", "portmap");
    }

    private static List<String> pluginsOf(boolean canLimit) {
        return new ObjectMapper()
                .readTree(BridgeNetwork.configuration(List.of("10.42.0.0/24"), "host-local", 1450, canLimit))
                .path("plugins")
                .valueStream()
                .map(plugin -> plugin.path("type").asString())
                .toList();
    }
}
