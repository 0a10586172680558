package io.kvorum.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TopologyHintsTest {
    private static Endpoint inZone(String node, String zone) {
        return new EndpointBuilder()
                .withAddresses(node)
                .withNodeName(node)
                .withNewHints()
                .addNewForZone(zone)
                .endHints()
                .build();
    }

    private static Endpoint onNode(String node, String zone) {
        return new EndpointBuilder(inZone(node, zone))
                .editHints()
                .addNewForNode(node)
                .endHints()
                .build();
    }

    private static List<String> near(String node, String zone, Endpoint... ready) {
        return new TopologyHints(node, Optional.of(zone))
                .of(List.of(ready)).stream().map(Endpoint::getNodeName).toList();
    }

    @Test
    void trafficStaysInTheClientsZone() {
        assertThat(near("a2", "a", inZone("a1", "a"), inZone("b1", "b"))).containsExactly("a1");
    }

    @Test
    void allEndpointsAreUsedIfNoHintMatchesTheClient() {
        assertThat(near("c1", "c", inZone("a1", "a"), inZone("b1", "b"))).containsExactly("a1", "b1");
        assertThat(new TopologyHints("a2", Optional.empty()).of(List.of(inZone("a1", "a"), inZone("b1", "b"))))
                .hasSize(2);
    }

    @Test
    void hintsApplyOnlyIfAllEndpointsHaveOne() {
        Endpoint without = new EndpointBuilder().withNodeName("b1").build();

        assertThat(near("a2", "a", inZone("a1", "a"), without)).containsExactly("a1", "b1");
    }

    @Test
    void theSameNodeIsPreferredToTheZoneIfTheServiceRequestsIt() {
        Endpoint[] all = {onNode("a1", "a"), onNode("a2", "a"), onNode("b1", "b")};

        assertThat(near("a1", "a", all)).containsExactly("a1");
        assertThat(near("a3", "a", all)).containsExactly("a1", "a2");
    }
}
