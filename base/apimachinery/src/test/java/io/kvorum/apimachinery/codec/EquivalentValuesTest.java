package io.kvorum.apimachinery.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.tree.Tree;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class EquivalentValuesTest {
    @Test
    void anEqualQuantityKeepsItsStoredFormInAPod() {
        assertThat(updated("PodSpec", "1Gi", "1073741824")).isEqualTo("1Gi");
    }

    @Test
    void anEqualQuantityTakesTheSentFormatElsewhere() {
        assertThat(updated("PersistentVolumeClaimSpec", "1Gi", "1073741824")).isEqualTo("1073741824");
    }

    @Test
    void anotherQuantityReplacesTheStoredOne() {
        assertThat(updated("PodSpec", "1Gi", "1G")).isEqualTo("1G");
    }

    private static String updated(String type, String stored, String sent) {
        ObjectNode next = limits(sent);
        EquivalentValues.keep("io.k8s.api.core.v1." + type, next, limits(stored));
        return Tree.text(next, "resources", "limits", "memory");
    }

    private static ObjectNode limits(String memory) {
        ObjectNode spec = Tree.object();
        spec.putObject("resources").putObject("limits").put("memory", memory);
        return spec;
    }
}
