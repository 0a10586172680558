package io.kvorum.kubelet.registry;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * A key and its value in a YAML file. Scalars stay text, so that a numeric password does not become a number.
 *
 * @param path the keys from the root, for messages
 */
record YamlField(String path, Node key, Node value) {
    static YamlField root(Node document) {
        return new YamlField("", document, document);
    }

    String name() {
        return textOf(key);
    }

    /** Empty if the value is missing or not a scalar. */
    String text() {
        return textOf(value);
    }

    private static String textOf(Node node) {
        return node instanceof ScalarNode scalar && !isNothing(node) ? scalar.getValue() : "";
    }

    private static boolean isNothing(Node node) {
        return node.getTag().equals(Tag.NULL);
    }

    /** Formats a problem with the field's line and path. */
    String warning(String what) {
        int line = key.getStartMark().map(mark -> mark.getLine() + 1).orElse(0);
        return "line %d: %s%s%s".formatted(line, path, path.isEmpty() ? "" : " ", what);
    }

    /** The child fields, including those merged by {@code <<}. A later field overrides an earlier one of the same name. */
    List<YamlField> fields(Consumer<String> warnings) {
        if (isNothing(value)) {
            return List.of();
        }
        if (!(value instanceof MappingNode mapping)) {
            warnings.accept(warning("must be a mapping"));
            return List.of();
        }
        List<YamlField> fields = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (NodeTuple tuple : mapping.getValue()) {
            String name = textOf(tuple.getKeyNode());
            YamlField field =
                    new YamlField(path.isEmpty() ? name : path + "." + name, tuple.getKeyNode(), tuple.getValueNode());
            if (!names.add(name)) {
                warnings.accept(field.warning("appears twice; where the two differ, the later one applies"));
            }
            fields.add(field);
        }
        return fields;
    }

    /** The items of a list, or a single scalar as a list. */
    List<String> texts() {
        List<Node> items = value instanceof SequenceNode list ? list.getValue() : List.of(value);
        return isNothing(value)
                ? List.of()
                : items.stream().map(YamlField::textOf).toList();
    }
}
