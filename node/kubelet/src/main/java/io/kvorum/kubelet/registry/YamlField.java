package io.kvorum.kubelet.registry;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * A key and its value in a YAML file. Scalars stay text, so that a numeric password does not become a number.
 *
 * @param path the keys from the root, for messages
 */
record YamlField(String path, Node key, Node value) {
    private static final Set<String> NOTHING = Set.of("", "~", "null", "Null", "NULL");
    private static final int DEEPEST_MERGE = 8;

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
        return node instanceof ScalarNode scalar
                && scalar.getScalarStyle() == ScalarStyle.PLAIN
                && NOTHING.contains(scalar.getValue());
    }

    /** Formats a problem with the field's line and path. */
    String warning(String what) {
        int line = key.getStartMark().map(mark -> mark.getLine() + 1).orElse(0);
        return "line %d: %s%s%s".formatted(line, path, path.isEmpty() ? "" : " ", what);
    }

    /** The child fields, those merged by {@code <<} first. A later field overrides an earlier one of the same name. */
    List<YamlField> fields(Consumer<String> warnings) {
        if (isNothing(value)) {
            return List.of();
        }
        if (!(value instanceof MappingNode)) {
            warnings.accept(warning("must be a mapping"));
            return List.of();
        }
        List<YamlField> fields = new ArrayList<>();
        collect(value, fields, warnings, 0);
        return fields;
    }

    private void collect(Node node, List<YamlField> fields, Consumer<String> warnings, int depth) {
        if (!(node instanceof MappingNode mapping) || depth > DEEPEST_MERGE) {
            return;
        }
        List<YamlField> own = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (NodeTuple tuple : mapping.getValue()) {
            String name = textOf(tuple.getKeyNode());
            if (name.equals("<<")) {
                items(tuple.getValueNode()).reversed().forEach(source -> collect(source, fields, warnings, depth + 1));
                continue;
            }
            YamlField field =
                    new YamlField(path.isEmpty() ? name : path + "." + name, tuple.getKeyNode(), tuple.getValueNode());
            if (!names.add(name)) {
                warnings.accept(field.warning("appears twice; where the two differ, the later one applies"));
            }
            own.add(field);
        }
        fields.addAll(own);
    }

    /** The items of a list, or a single scalar as a list. */
    List<String> texts() {
        return isNothing(value)
                ? List.of()
                : items(value).stream().map(YamlField::textOf).toList();
    }

    private static List<Node> items(Node node) {
        return node instanceof SequenceNode list ? list.getValue() : List.of(node);
    }
}
