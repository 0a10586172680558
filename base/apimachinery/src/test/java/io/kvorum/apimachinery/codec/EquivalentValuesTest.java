package io.kvorum.apimachinery.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.tree.Tree;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class EquivalentValuesTest {
    @Test
    void anEqualQuantityKeepsItsStoredForm() {
        assertThat(updated("1Gi", "1073741824")).isEqualTo("1Gi");
    }

    @Test
    void anotherQuantityReplacesTheStoredOne() {
        assertThat(updated("1Gi", "1G")).isEqualTo("1G");
    }

    private static String updated(String stored, String sent) {
        ObjectNode next = limits(sent);
        EquivalentValues.keep("io.k8s.api.core.v1.ResourceRequirements", next, limits(stored));
        return Tree.text(next, "limits", "memory");
    }

    private static ObjectNode limits(String memory) {
        ObjectNode resources = Tree.object();
        resources.putObject("limits").put("memory", memory);
        return resources;
    }
}
