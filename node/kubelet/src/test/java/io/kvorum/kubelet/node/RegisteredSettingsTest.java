package io.kvorum.kubelet.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.ObjectApi;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.model.health.NodeProblem;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RegisteredSettingsTest {
    private static final RegisteredSettings NONE = new RegisteredSettings(Map.of(), List.of(), "");
    private static final RegisteredSettings TAINTED =
            new RegisteredSettings(Map.of(), List.of(new KubeletConfig.Taint("gpu", "", "NoSchedule")), "");

    @AutoClose
    private final KubernetesClient client =
            Clients.inProcess(exchange -> exchange.respond(404, "text/plain", new byte[0]), List.of());

    /** @param registered the settings with which the Node was created */
    private List<String> problems(RegisteredSettings registered, RegisteredSettings present, Taint... taints)
            throws IOException {
        Node node = new NodeBuilder()
                .withNewMetadata()
                .withName("h1")
                .addToAnnotations(RegisteredSettings.ANNOTATION, registered.annotation())
                .endMetadata()
                .withNewSpec()
                .withTaints(taints)
                .endSpec()
                .build();
        return present.check(node, new ObjectApi(client)).stream()
                .map(NodeProblem::detail)
                .toList();
    }

    @Test
    void addedTaintIsReportedUntilTheNodeHasIt() throws IOException {
        assertThat(problems(NONE, TAINTED)).singleElement().asString().startsWith("--node-taint gpu:NoSchedule is set");
        assertThat(problems(NONE, TAINTED, new Taint("NoSchedule", "gpu", null, null)))
                .isEmpty();
    }

    @Test
    void removedTaintIsReportedWhileTheNodeHasIt() throws IOException {
        assertThat(problems(TAINTED, NONE, new Taint("NoSchedule", "gpu", null, null)))
                .singleElement()
                .asString()
                .contains("is no longer set");
        assertThat(problems(TAINTED, NONE)).isEmpty();
    }

    @Test
    void taintsThatOthersAddOrRemoveAreNotReported() throws IOException {
        assertThat(problems(TAINTED, TAINTED, new Taint("NoSchedule", "maintenance", null, null)))
                .isEmpty();
    }
}
