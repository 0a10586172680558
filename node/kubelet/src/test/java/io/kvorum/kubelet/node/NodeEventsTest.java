package io.kvorum.kubelet.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.NodeStatusBuilder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeEventsTest {
    private final List<String> told = new ArrayList<>();
    private final NodeEvents events =
            new NodeEvents("h1", (type, reason, message) -> told.add(type + " " + reason + ": " + message));

    private static NodeStatus status(String bootId, String ready) {
        return new NodeStatusBuilder()
                .withNewNodeInfo()
                .withBootID(bootId)
                .endNodeInfo()
                .addNewCondition()
                .withType("Ready")
                .withStatus(ready)
                .endCondition()
                .build();
    }

    @Test
    void aNodeRecordsStartAndRebootEvents() {
        events.started(status("old", "True"), "new");

        assertThat(told)
                .containsExactly(
                        "Normal Starting: Starting kubelet.",
                        "Warning Rebooted: Node h1 has been rebooted, boot id: new");
    }

    @Test
    void newNodeIsNotReportedAsRebooted() {
        events.started(status("", "False"), "new");

        assertThat(told).containsExactly("Normal Starting: Starting kubelet.");
    }

    @Test
    void onlyChangedConditionsAreRecorded() {
        events.changed(status("new", "True"), status("new", "True"));
        assertThat(told).isEmpty();

        events.changed(status("new", "True"), status("new", "False"));
        assertThat(told).containsExactly("Normal NodeNotReady: Node h1 status is now: NodeNotReady");
    }
}
