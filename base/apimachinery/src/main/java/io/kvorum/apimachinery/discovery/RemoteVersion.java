package io.kvorum.apimachinery.discovery;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersion;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A group version that an aggregated API server serves. Immutable; the node must not be modified.
 *
 * @param entry of the APIGroupDiscoveryList
 */
public record RemoteVersion(GroupVersion groupVersion, ObjectNode entry) {
    /**
     * @param list the server's APIResourceList; an empty object if it has never responded
     * @param isCurrent whether the latest discovery request succeeded
     */
    public static RemoteVersion of(GroupVersion groupVersion, JsonNode list, boolean isCurrent) {
        ObjectNode entry = Tree.object().put("version", groupVersion.version());
        ArrayNode resources = entry.putArray("resources");
        Map<String, ObjectNode> byName = new LinkedHashMap<>();
        for (ObjectNode each : Tree.objects(list, "resources")) {
            String[] name = Tree.text(each, "name").split("/", 2);
            ObjectNode resource = byName.computeIfAbsent(name[0], _ -> begin(resources.addObject(), name[0], each));
            if (name.length == 1) {
                describe(resource, each);
                resource.put("singularResource", Tree.text(each, "singularName"));
                copyWords(each, resource, "shortNames");
                copyWords(each, resource, "categories");
            } else {
                describe(resource.withArrayProperty("subresources").addObject().put("subresource", name[1]), each);
            }
        }
        entry.put("freshness", isCurrent ? "Current" : "Stale");
        return new RemoteVersion(groupVersion, entry);
    }

    /** A subresource may be listed before its resource, or without one. */
    private static ObjectNode begin(ObjectNode resource, String name, JsonNode described) {
        resource.put("resource", name);
        resource.putObject("responseKind").put("group", "").put("version", "").put("kind", "");
        return resource.put("scope", Tree.flag(described, "namespaced") ? "Namespaced" : "Cluster");
    }

    private static void describe(ObjectNode node, JsonNode described) {
        node.putObject("responseKind")
                .put("group", Tree.text(described, "group"))
                .put("version", Tree.text(described, "version"))
                .put("kind", Tree.text(described, "kind"));
        copyWords(described, node, "verbs");
    }

    private static void copyWords(JsonNode from, ObjectNode to, String field) {
        if (Tree.has(from, field)) {
            ResourceList.putWords(to, field, Tree.texts(from, field));
        }
    }
}
