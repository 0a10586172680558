package io.kvorum.kubelet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class ImageMirrorTest {
    private static Node node(String address, String isReady) {
        return new NodeBuilder()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus(isReady)
                .endCondition()
                .addNewAddress("till", "Hostname")
                .addNewAddress(address, "InternalIP")
                .endStatus()
                .build();
    }

    @Test
    void otherNodesAreQueriedUnlessTheyAreDown() {
        List<Node> nodes =
                List.of(node("10.0.0.1", "True"), node("10.0.0.2", "True"), node("10.0.0.3", "Unknown"), new Node());

        assertThat(ImageMirror.others(nodes, "10.0.0.1")).containsExactly("10.0.0.2");
    }
}
