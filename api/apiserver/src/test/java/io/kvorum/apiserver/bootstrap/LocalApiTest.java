package io.kvorum.apiserver.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersion;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class LocalApiTest {
    private final LocalApi metrics = LocalApi.embedded(new GroupVersion("metrics.k8s.io", "v1beta1"));
    private final ObjectNode stored = metrics.writeTo(Tree.object());

    @Test
    void aWrittenApiServiceNeedsNoCorrection() {
        LocalApi core = LocalApi.served(new GroupVersion("", "v1"));

        assertThat(LocalApi.of(stored)).contains(metrics);
        assertThat(LocalApi.of(core.writeTo(Tree.object()))).contains(core);
    }

    /** {@code kubectl apply} of metrics-server's manifest keeps the label. */
    @Test
    void anApiServiceThatGainedAServiceBelongsToTheUser() {
        stored.withObjectProperty("spec").putObject("service").put("name", "metrics-server");

        assertThat(LocalApi.of(stored)).isEmpty();
    }

    @Test
    void anApiServiceWithoutTheLabelBelongsToTheUser() {
        stored.withObjectProperty("metadata").remove("labels");

        assertThat(LocalApi.of(stored)).isEmpty();
    }
}
