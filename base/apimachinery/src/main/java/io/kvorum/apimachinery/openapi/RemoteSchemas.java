package io.kvorum.apimachinery.openapi;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersion;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The part of an aggregated API server's OpenAPI v2 document that describes one API. Immutable; the nodes must not be modified.
 *
 * @param hash identifies the content
 * @param paths path items by their paths
 * @param definitions schemas by name, including those of the server's other APIs
 */
public record RemoteSchemas(String hash, ObjectNode paths, ObjectNode definitions) {
    public static RemoteSchemas of(GroupVersion groupVersion, JsonNode document) {
        ObjectNode paths = Tree.object();
        Tree.at(document, "paths").forEachEntry((path, item) -> {
            if (path.startsWith(groupVersion.path() + "/")) {
                paths.set(path, item);
            }
        });
        ObjectNode definitions = Tree.objectAt(document, "definitions").orElseGet(Tree::object);
        return new RemoteSchemas(
                Integer.toHexString(31 * paths.hashCode() + definitions.hashCode()), paths, definitions);
    }
}
