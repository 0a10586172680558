package io.kvorum.client.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorBuilder;
import org.junit.jupiter.api.Test;

class NodeSelectorsTest {
    private static final Node NODE = new NodeBuilder()
            .withNewMetadata()
            .withName("till")
            .addToLabels("disk", "ssd")
            .addToLabels("slots", "4")
            .endMetadata()
            .build();

    private static NodeSelector expression(String key, String operator, String... values) {
        return new NodeSelectorBuilder()
                .addNewNodeSelectorTerm()
                .addNewMatchExpression()
                .withKey(key)
                .withOperator(operator)
                .withValues(values)
                .endMatchExpression()
                .endNodeSelectorTerm()
                .build();
    }

    @Test
    void eachOperatorMatchesNodeLabels() {
        assertThat(NodeSelectors.matches(expression("disk", "In", "ssd", "nvme"), NODE))
                .isTrue();
        assertThat(NodeSelectors.matches(expression("disk", "NotIn", "ssd"), NODE))
                .isFalse();
        assertThat(NodeSelectors.matches(expression("disk", "Exists"), NODE)).isTrue();
        assertThat(NodeSelectors.matches(expression("disk", "DoesNotExist"), NODE))
                .isFalse();
        assertThat(NodeSelectors.matches(expression("slots", "Gt", "3"), NODE)).isTrue();
        assertThat(NodeSelectors.matches(expression("slots", "Lt", "4"), NODE)).isFalse();
        assertThat(NodeSelectors.matches(expression("disk", "Gt", "3"), NODE)).isFalse();
    }

    @Test
    void termCanMatchTheNodeName() {
        NodeSelector selector = new NodeSelectorBuilder()
                .addNewNodeSelectorTerm()
                .addNewMatchField()
                .withKey("metadata.name")
                .withOperator("In")
                .withValues("till")
                .endMatchField()
                .endNodeSelectorTerm()
                .build();

        assertThat(NodeSelectors.matches(selector, NODE)).isTrue();
    }

    @Test
    void anEmptyTermMatchesNoNode() {
        NodeSelector selector = new NodeSelectorBuilder()
                .addNewNodeSelectorTerm()
                .endNodeSelectorTerm()
                .build();

        assertThat(NodeSelectors.matches(selector, NODE)).isFalse();
    }
}
