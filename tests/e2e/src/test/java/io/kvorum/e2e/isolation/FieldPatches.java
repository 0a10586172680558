package io.kvorum.e2e.isolation;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.trust.ObjectField;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Builds the merge patches that put a value into a field of the trust catalogue. Stateless. */
final class FieldPatches {
    /** The structure around a value, where the object has none yet. */
    private static final Map<String, String> TEMPLATES = Map.of(
            "status.addresses",
                    "[{'type':'InternalIP','address':'%1$s'},{'type':'ExternalIP','address':'%1$s'},{'type':'Hostname','address':'%1$s'}]",
            "status.loadBalancer", "{'ingress':[{'ip':'%s'}]}",
            "status.volumesInUse", "['%s']",
            "spec.podCIDR", "'%s/32'",
            "spec.podCIDRs", "['%s/32']",
            "spec.taints", "[{'key':'%s','effect':'NoExecute'}]",
            "spec.unschedulable", "true",
            "spec.externalIPs", "['%s']");

    private FieldPatches() {}

    /** Returns a patch that sets the field, or every string in its present structure, to the value. */
    static ObjectNode withText(ObjectField field, String value, JsonNode object) {
        JsonNode present = field.value(object);
        if (TEMPLATES.containsKey(field.key())) {
            return with(field, ApiCaller.json(TEMPLATES.get(field.key()).formatted(value)));
        }
        return with(field, present.isContainer() ? replaced(present, value) : StringNode.valueOf(value));
    }

    /** Returns a patch that copies the field from another object, or sets it to "true" if that has none. */
    static ObjectNode copying(ObjectField field, JsonNode other) {
        return field.value(other).isMissingNode() ? withText(field, "true", other) : with(field, field.value(other));
    }

    /** Returns a patch that gives the field its previous value. */
    static ObjectNode restoring(ObjectField field, JsonNode before) {
        if (field.type() == ObjectField.Type.FINALIZER) {
            return ApiCaller.json("{'metadata':{'finalizers':null}}").asObject();
        }
        return with(field, field.value(before).isMissingNode() ? ApiCaller.json("null") : field.value(before));
    }

    static JsonNode merged(JsonNode object, JsonNode patch) {
        if (!object.isObject() || !patch.isObject()) {
            return patch;
        }
        ObjectNode result = object.deepCopy().asObject();
        patch.properties()
                .forEach(each -> result.set(each.getKey(), merged(object.path(each.getKey()), each.getValue())));
        return result;
    }

    private static ObjectNode with(ObjectField field, JsonNode value) {
        String key = field.key().equals("*") ? "example.com/any" : field.key().replace("*", "any");
        ObjectNode patch = Tree.object();
        switch (field.type()) {
            case LABEL -> patch.withObject("/metadata/labels").set(key, value);
            case ANNOTATION -> patch.withObject("/metadata/annotations").set(key, value);
            case FINALIZER -> patch.withArray("/metadata/finalizers").add(key);
            case FIELD -> {
                int dot = key.indexOf('.');
                (dot < 0 ? patch : patch.putObject(key.substring(0, dot))).set(key.substring(dot + 1), value);
            }
        }
        return patch;
    }

    /** Keeps types and timestamps, without which nothing would read the structure. */
    private static JsonNode replaced(JsonNode tree, String value) {
        if (tree.isArray()) {
            return Tree.array()
                    .addAll(tree.valueStream()
                            .map(item -> replaced(item, value))
                            .toList());
        }
        if (!tree.isObject()) {
            return tree.isString() ? StringNode.valueOf(value) : tree;
        }
        ObjectNode result = Tree.object();
        tree.properties()
                .forEach(each -> result.set(
                        each.getKey(),
                        each.getKey().matches("type|path|.*(Type|Time|At)")
                                ? each.getValue()
                                : replaced(each.getValue(), value)));
        return result;
    }
}
