package io.kvorum.kinds.custom;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.tree.Tree;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

class SchemaDefaultsTest {
    @Test
    void largeDefaultIsNotCopiedIntoManyItems() {
        ObjectNode schema = Tree.object();
        schema.putObject("items").putObject("properties").putObject("text").put("default", "x".repeat(100_000));
        ArrayNode items = Tree.array();
        IntStream.range(0, 10_000).forEach(_ -> items.addObject());

        assertThatThrownBy(() -> SchemaDefaults.fill(schema, items)).hasMessageContaining("expands to more than");
    }
}
