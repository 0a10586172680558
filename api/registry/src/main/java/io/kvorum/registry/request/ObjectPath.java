package io.kvorum.registry.request;

import io.kvorum.apimachinery.codec.JsonText;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import tools.jackson.databind.node.ObjectNode;

/**
 * The resource, namespace and name of an object.
 *
 * @param namespace empty for a cluster-scoped kind
 */
public record ObjectPath(ResourceType type, String namespace, String name) {
    public Key key() {
        return Key.of(type.storageKey(namespace, name));
    }

    /** Returns a placeholder for an object of which only the path is known. */
    public Bytes standIn() {
        ObjectNode object = Tree.object();
        object.put("kind", type.kind()).put("apiVersion", type.groupVersion().apiVersion());
        ObjectNode metadata = object.putObject("metadata").put("name", name);
        if (!namespace.isEmpty()) {
            metadata.put("namespace", namespace);
        }
        return JsonText.stored(object);
    }

    public ApiException notFound() {
        return ApiException.notFound(type.id(), name);
    }

    public ApiException conflict(String why) {
        return ApiException.conflict(type.id(), name, why);
    }
}
