package io.kvorum.controllers.podgc;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PodGcControllerTest {
    @Test
    void terminatingPodsOfAnOutOfServiceNodeAreForceDeleted() {
        Pod deleted = pod("deleted", "2026-01-01T00:00:00Z");
        List<Pod> pods = List.of(deleted, pod("running", null));
        assertThat(PodGcController.leftOnSwitchedOff(pods, List.of(node("Unknown", true))))
                .containsExactly(deleted);
        assertThat(PodGcController.leftOnSwitchedOff(pods, List.of(node("True", true))))
                .isEmpty();
        assertThat(PodGcController.leftOnSwitchedOff(pods, List.of(node("Unknown", false))))
                .isEmpty();
    }

    private static Pod pod(String name, @Nullable String deleted) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .withDeletionTimestamp(deleted)
                .endMetadata()
                .withNewSpec()
                .withNodeName("off")
                .endSpec()
                .build();
    }

    private static Node node(String ready, boolean isOutOfService) {
        String taint = isOutOfService ? "node.kubernetes.io/out-of-service" : "other";
        return new NodeBuilder()
                .withNewMetadata()
                .withName("off")
                .endMetadata()
                .withNewSpec()
                .addNewTaint("NoExecute", taint, null, "nodeshutdown")
                .endSpec()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus(ready)
                .endCondition()
                .endStatus()
                .build();
    }
}
