package io.kvorum.apiserver.watch;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.model.Revision;
import tools.jackson.databind.node.ObjectNode;

/** Builds the object of a BOOKMARK event in the watcher's format. */
final class Bookmark {
    private Bookmark() {}

    /** @param endsInitial whether it marks the end of the initial events */
    static ObjectNode of(ResourceType type, EventEncoding encoding, Revision at, boolean endsInitial) {
        ObjectNode object = Tree.object();
        object.put("kind", type.kind()).put("apiVersion", type.groupVersion().apiVersion());
        ObjectNode metadata = object.putObject("metadata").put("resourceVersion", at.toString());
        if (endsInitial) {
            metadata.putObject("annotations").put("k8s.io/initial-events-end", "true");
        }
        return switch (encoding) {
            case EventEncoding.Plain _ -> object;
            case EventEncoding.Transformed transformed -> transformed.form().of(object, false);
        };
    }
}
