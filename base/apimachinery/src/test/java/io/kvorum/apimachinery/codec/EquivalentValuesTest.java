package io.kvorum.apimachinery.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.tree.Tree;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class EquivalentValuesTest {
    @Test
    void theSameCanonicalQuantityKeepsItsStoredForm() {
        assertThat(updated("PodSpec", "1.125", "1125m")).isEqualTo("1.125");
    }

    @Test
    void anEqualQuantityTakesTheSentFormat() {
        assertThat(updated("PodSpec", "1Gi", "1073741824")).isEqualTo("1073741824");
    }

    @Test
    void aReformattedObjectEqualsItsUpdate() {
        String schema = "io.k8s.api.core.v1.PodSpec";
        ObjectNode next = limits("1073741824");

        assertThat(EquivalentValues.keep(schema, next, limits("1Gi"))).isTrue();
        assertThat(EquivalentValues.reformatted(schema, limits("1Gi"), next)).isEqualTo(next);
        assertThat(EquivalentValues.reformatted(schema, limits("1G"), next)).isEqualTo(limits("1G"));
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
