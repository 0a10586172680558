package io.kvorum.kinds;

import io.kvorum.apimachinery.selector.LabelSelector;
import io.kvorum.apimachinery.tree.Tree;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The field paths of the values that an object's {@code scale} subresource exposes.
 *
 * @param selector the path of the label selector, which is an object or a string; empty for none
 */
public record ScalePaths(List<String> wanted, List<String> present, List<String> selector) {
    public static final ScalePaths STANDARD =
            new ScalePaths(List.of("spec", "replicas"), List.of("status", "replicas"), List.of("spec", "selector"));

    public ScalePaths {
        wanted = List.copyOf(wanted);
        present = List.copyOf(present);
        selector = List.copyOf(selector);
    }

    /** Returns the Scale of an object. */
    public ObjectNode scale(ObjectNode object) {
        ObjectNode scale = Tree.object();
        scale.put("kind", "Scale").put("apiVersion", "autoscaling/v1");
        ObjectNode metadata = scale.putObject("metadata");
        for (String field : List.of("name", "namespace", "uid", "resourceVersion", "creationTimestamp")) {
            metadata.put(field, Tree.text(object, "metadata", field));
        }
        scale.putObject("spec").put("replicas", (int) Tree.number(object, fields(wanted)));
        ObjectNode status = scale.putObject("status");
        status.put("replicas", (int) Tree.number(object, fields(present)));
        status.put("selector", text(selector.isEmpty() ? Tree.at(object, "") : Tree.at(object, fields(selector))));
        return scale;
    }

    private static String[] fields(List<String> path) {
        return path.toArray(String[]::new);
    }

    /** Returns the selector as a string. A ReplicationController's selector is a label map; a custom resource's is a string. */
    private static String text(JsonNode selector) {
        if (selector.isMissingNode() || selector.isString()) {
            return selector.asString("");
        }
        boolean isStructured = selector.has("matchLabels") || selector.has("matchExpressions");
        return isStructured
                ? LabelSelector.of(selector).toString()
                : LabelSelector.ofLabels(Tree.textMap(selector)).toString();
    }

    /** Sets the desired number of replicas. */
    public void put(ObjectNode object, JsonNode replicas) {
        ObjectNode holder = object;
        for (String field : wanted.subList(0, wanted.size() - 1)) {
            holder = Tree.ensureObject(holder, field);
        }
        holder.set(wanted.getLast(), replicas);
    }
}
